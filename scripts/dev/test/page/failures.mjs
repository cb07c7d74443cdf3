// Tests of the page of a peer that is frozen, or cut off from the others.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { go, says } from "./chrome.mjs";
import { append, call, kill, ports } from "./peers.mjs";

/** page.sh runs n3 in this group. */
const GROUP = 4242;

const peerPort = (name) => Number(ports.get(name)) + 1;
const firewall = (input) => execFileSync("nft", ["-f", "-"], { input });

export async function shouldReportAFrozenPeer(page) {
  await go(page, "#key?key=/app/greeting");
  await says(page, "pre", "hello");
  kill("n3", "SIGSTOP");
  try {
    await says(page, "#notice", /This peer does not respond.*The data below is \d+ s old/);
  } finally {
    kill("n3", "SIGCONT");
  }
  await page.locator("#notice").waitFor({ state: "hidden" });
}

export async function shouldReportAPartitionAndRecover(page) {
  await append("split", "before");
  await go(page, "#records?log=split");
  await says(page, "#records", "before");
  firewall(`table inet partition { chain output {
    type filter hook output priority 0
    tcp dport ${peerPort("n3")} drop
    meta skgid ${GROUP} tcp dport { ${peerPort("n1")}, ${peerPort("n2")} } drop
  }; }`);
  await says(page, "#notice", /This peer cannot reach a quorum: 1 of 3 peers responds. The data below is \d+ s old/);
  // If n3 was the leader, this read waits for the election.
  await call("log/info", { log: "split" });
  await append("split", "meanwhile");
  firewall("delete table inet partition");
  await says(page, "#records", "meanwhile");
  assert.ok(await page.locator("#notice").isHidden());
}
