// Tests of the login. They leave authentication enabled.

import assert from "node:assert/strict";
import { follow, go, holdBack, says, search } from "./chrome.mjs";
import { base64, call } from "./peers.mjs";

export async function prepare() {
  await call("auth/role/add", { name: "app" });
  await call("auth/role/grant", { name: "app", perm: { permType: "READ", key: base64("/app/"), range_end: base64("/app0") } });
  for (const [name, role] of [["root", "root"], ["alice", "app"]]) {
    await call("auth/user/add", { name, password: "secret" });
    await call("auth/user/grant", { user: name, role });
  }
  await call("auth/enable", {});
}

async function callAsRoot(path, request) {
  const { token } = await call("auth/authenticate", { name: "root", password: "secret" });
  return call(path, request, token);
}

export async function logInAs(page, name, password = "secret") {
  await page.locator("input[name=user]").fill(name);
  await search(page, "password", password);
}

export async function shouldShowOnlyWhatTheUserMayRead(page) {
  await go(page, "#keys");
  await logInAs(page, "alice", "wrong");
  await says(page, "#notice", "The user name or the password is wrong.");
  await logInAs(page, "alice");
  await says(page, "#session", "alice");
  await says(page, "#allowed", "/app/…");
  await says(page, "#key-list", "/app/greeting");
  await search(page, "prefix", "/other/");
  await says(page, "#denied", "You do not have permission");
  await says(page, "#allowed", "/app/…");
  assert.equal(await page.locator("#key-list").count(), 0);
  await go(page, "#logs");
  await says(page, "#found", /^1 log\./);
}

export async function shouldLeaveNothingOfTheEarlierUser(page) {
  await go(page, "#keys");
  await logInAs(page, "root");
  await says(page, "#key-list", "/other/1");
  const slow = await holdBack(page, "kv/range", base64("/other/"));
  await search(page, "prefix", "/other/");
  await slow.first;
  await page.locator("#log-out").click();
  assert.equal(await page.locator("input[name=user]").inputValue(), "");
  await logInAs(page, "alice");
  await says(page, "#found", /^1 key$/);
  await slow.release();
  assert.equal(await page.locator("input[name=prefix]").inputValue(), "");
  assert.doesNotMatch(page.url() + (await page.locator("body").innerText()), /other/);
}

export async function shouldHideTheHistoryOfTheEarlierUser(page) {
  await go(page, "#keys");
  await logInAs(page, "root");
  await says(page, "#key-list", "/other/1");
  await search(page, "prefix", "/other/");
  await follow(page, "/other/1");
  await says(page, "h2:visible", "Key /other/1");
  await follow(page, "Logs");
  await page.locator("#log-out").click();
  await logInAs(page, "alice");
  await says(page, "#found", /^1 log\./);
  for (let i = 0; i < 2; i++) {
    await page.goBack();
    await says(page, "#found", /^1 key$/);
    assert.doesNotMatch([page.url(), await page.title(), await page.locator("body").innerText(), await page.locator("input[name=prefix]").inputValue()].join(), /other/);
  }
}

export async function shouldFollowAChangeOfPermissions(page) {
  await go(page, "#keys");
  await logInAs(page, "alice");
  await says(page, "#allowed", "/app/…");
  await callAsRoot("auth/role/grant", { name: "app", perm: { permType: "READ", key: base64("/other/7") } });
  await follow(page, "/other/7");
  await says(page, "#key-list", "/other/7");
  await callAsRoot("auth/role/revoke", { role: "app", key: base64("/other/7") });
}

export async function shouldDropTheFormWhileAuthenticationIsDisabled(page) {
  await go(page, "#keys?prefix=/app/");
  await says(page, "#login", "Authentication is enabled");
  await callAsRoot("auth/disable", {});
  await says(page, "#key-list", "/app/greeting");
  await call("auth/enable", {});
  await says(page, "#login", "Authentication is enabled");
}

export async function shouldReturnToThePlaceAfterTheTokenHasEnded(page) {
  await go(page, "#records?log=/app/events&at=7");
  await logInAs(page, "alice");
  await says(page, "#records", "<b>7</b>");
  await callAsRoot("auth/user/changepw", { name: "alice", password: "secret" });
  await says(page, "#notice", /^Your session has ended. Log in again.$/);
  assert.equal(await page.locator("#records").count(), 0);
  await logInAs(page, "alice");
  await says(page, "#records", "<b>7</b>");
}
