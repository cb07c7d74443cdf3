// Tests of the screens for keys.

import assert from "node:assert/strict";
import { follow, go, holdBack, says, search, tabTo, whileHidden } from "./chrome.mjs";
import { base64, call, put, times } from "./peers.mjs";

export async function prepare() {
  await put("/app/greeting", "<b>hello</b>");
  await Promise.all(times(121, (i) => put(`/other/${i}`, "1")));
}

export async function shouldFindAKeyWithTheKeyboard(page) {
  await tabTo(page, "nav a[href='#keys']");
  await page.keyboard.press("Enter");
  await search(page, "prefix", "/other/");
  await says(page, "#found", "100 keys, and 21 more");
  await tabTo(page, ".pager a:last-child");
  await page.keyboard.press("Enter");
  await says(page, "#found", /^21 keys$/);
  await page.keyboard.press("Shift+Tab");
  await page.keyboard.press("Enter");
  await says(page, "#found", "100 keys, and 21 more");
  await search(page, "prefix", "/app/");
  await says(page, "#found", /^1 key$/);
  await tabTo(page, "#key-list a");
  await page.keyboard.press("Enter");
  await says(page, "pre", "<b>hello</b>");
}

export async function shouldKeepThePlaceThroughAReloadAndGoingBack(page) {
  await go(page, "#keys");
  await search(page, "prefix", "/app/");
  await says(page, "#found", /^1 key$/);
  await follow(page, "/app/greeting");
  await page.reload();
  await says(page, "pre", "<b>hello</b>");
  await page.goBack();
  await says(page, "#found", /^1 key$/);
  assert.equal(await page.locator("input[name=prefix]").inputValue(), "/app/");
}

export async function shouldShowOnlyTheLastSearch(page) {
  await go(page, "#keys");
  const slow = await holdBack(page, "kv/range", base64("/other/"));
  await search(page, "prefix", "/other/");
  await slow.first;
  await says(page, "#loading", "Loading");
  await page.locator("input[name=prefix]").fill("/app/");
  await page.getByRole("button", { name: "Show" }).dblclick();
  await says(page, "#found", /^1 key$/);
  await slow.release();
  assert.deepEqual(await page.locator("#key-list a").allInnerTexts(), ["/app/greeting"]);
}

export async function shouldFollowAKeyAndItsHistory(page) {
  const key = Buffer.from([0x7a, 0xff]);
  await go(page, "#keys?prefix=z");
  await says(page, "#found", "No keys");
  for (const value of times(12, (i) => `value ${i}`)) {
    await put(key, value);
  }
  await says(page, "#key-list", /binary7a ff\s*12/);
  await page.locator("#key-list a").click();
  await says(page, "#history li:first-child", "value 12");
  await put(key, "value 13");
  await says(page, "#history li:first-child", /Version 13.*value 13/s);
  await follow(page, "Older");
  await says(page, "#history li:last-child", /Version 1, created.*value 1\b/s);
  await follow(page, "Latest");
  await says(page, "#history li:first-child", "value 13");
  const { header } = await call("kv/deleterange", { key: base64(key) });
  await says(page, "#absent", "This key does not exist");
  await call("kv/compaction", { revision: header.revision - 2 });
  await search(page, "revision", `${header.revision - 1}`);
  await says(page, "#compacted-history", "compacted");
  assert.deepEqual(await page.locator("pre").allInnerTexts(), ["value 13", "value 12"]);
  await search(page, "revision", `${header.revision - 3}`);
  await page.locator("#history li").first().waitFor({ state: "detached" });
  await follow(page, "Latest");
  await says(page, "#absent", /enter a revision below [\d,]+/);
}

export async function shouldShowTheLastValueOfADeletedKey(page) {
  await put("/brief", "first");
  await go(page, "#key?key=/brief");
  await says(page, "pre", "first");
  await page.locator("input[name=revision]").fill("12");
  await whileHidden(page, async () => {
    await put("/brief", "second");
    await put("/brief", "last");
    await call("kv/deleterange", { key: base64("/brief") });
    await put("/zzz", "later");
    await call("kv/deleterange", { key: base64("/zzz") });
  });
  await says(page, "#absent", /until revision [\d,]+ deleted it/);
  assert.deepEqual(await page.locator("pre").allInnerTexts(), ["last", "second", "first"]);
  assert.equal(await page.locator("input[name=revision]").inputValue(), "12");
}
