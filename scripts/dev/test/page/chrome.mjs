// Starts a browser that connects only to the peers, and collects page errors so that they fail the test.

import assert from "node:assert/strict";
import { createRequire } from "node:module";

/** The timeout is long, because test machines may be busy. */
const TIMEOUT_MS = 30_000;

/** Disables Chromium's background network requests. */
const FLAGS = ["--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"];

export async function startChrome(playwright) {
  const { chromium } = createRequire(`${playwright}/`)("playwright-core");
  return chromium.launch({ executablePath: process.env.CHROME_BIN, args: FLAGS });
}

/** Opens a new page. Its errors, and its requests to other origins, are collected in `complaints`. */
export async function open(chrome, address, options = {}) {
  const page = await chrome.newPage(options);
  page.setDefaultTimeout(TIMEOUT_MS);
  page.complaints = [];
  page.on("pageerror", (error) => page.complaints.push(String(error)));
  page.on("console", (message) => message.type() === "error" && page.complaints.push(message.text()));
  page.on("request", (request) => new URL(request.url()).origin === new URL(address).origin || page.complaints.push(request.url()));
  await page.goto(address);
  return page;
}

/** Waits until an element that matches the selector has this text. */
export async function says(page, selector, text) {
  try {
    await page.locator(selector).filter({ hasText: text }).first().waitFor();
  } catch {
    assert.fail(`${selector} should say ${text}; the page says: ${await page.locator("body").innerText()}`);
  }
}

/** Moves the focus with the keyboard. */
export async function tabTo(page, selector) {
  for (let i = 0; i < 40; i++) {
    await page.keyboard.press("Tab");
    if (await page.evaluate((wanted) => document.activeElement.matches(wanted), selector)) {
      return;
    }
  }
  assert.fail(`${selector} cannot be reached with the Tab key`);
}

export const go = (page, hash) => page.goto(new URL(hash, page.url()).href);

export const follow = (page, name) => page.getByRole("link", { name, exact: true }).click();

export async function search(page, field, text) {
  await page.locator(`input[name=${field}]`).fill(text);
  await page.keyboard.press("Enter");
}

/** Holds back the responses to the matching requests. Returns a promise of the first, and a function that releases all. */
export async function holdBack(page, path, body) {
  let arrived, release;
  const first = new Promise((resolve) => (arrived = resolve));
  const released = new Promise((resolve) => (release = resolve));
  await page.route(`**/v3/${path}`, async (route) => {
    if (!route.request().postData().includes(body)) {
      return route.fallback();
    }
    const response = await route.fetch();
    arrived();
    await released;
    await route.fulfill({ response });
  });
  return { first, release: () => (release(), page.unrouteAll({ behavior: "wait" })) };
}

/** A hidden page sends no requests, so it sees the changes only as a whole. */
export async function whileHidden(page, meanwhile) {
  const hide = (hidden) =>
    page.evaluate((value) => {
      Object.defineProperty(document, "hidden", { value, configurable: true });
      document.dispatchEvent(new Event("visibilitychange"));
    }, hidden);
  await hide(true);
  await meanwhile();
  await hide(false);
}
