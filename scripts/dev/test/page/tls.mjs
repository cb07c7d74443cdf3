// Tests a login over TLS, at a peer whose tokens expire within seconds: tls.mjs PLAYWRIGHT NAME=CLIENT_PORT

import assert from "node:assert/strict";
import { open, says, startChrome } from "./chrome.mjs";
import { playwright, ports } from "./peers.mjs";
import { logInAs } from "./users.mjs";

const chrome = await startChrome(playwright);
try {
  // Chromium has no option that trusts one more authority.
  const page = await open(chrome, `https://127.0.0.1:${ports.get("tls")}/#key?key=greeting`, { ignoreHTTPSErrors: true });
  for (let login = 0; login < 2; login++) {
    await logInAs(page, "root");
    await says(page, "pre", "hello");
    await says(page, "#notice", "Your session has ended. Log in again.");
    assert.equal(await page.locator("pre").count(), 0);
  }
  assert.deepEqual(page.complaints.filter((text) => !text.startsWith("Failed to load resource")), []);
} finally {
  await chrome.close();
}
