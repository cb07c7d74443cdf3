// Tests the status page of a three-peer cluster in a real browser: browse.mjs PLAYWRIGHT NAME=CLIENT_PORT...
// The test kills all peers, using the pid files in CAIRN_DATA.

import assert from "node:assert/strict";
import { open, says, startChrome, whileHidden } from "./chrome.mjs";
import * as failures from "./failures.mjs";
import { pollFromAHundredPages } from "./hundred.mjs";
import * as keys from "./keys.mjs";
import * as logs from "./logs.mjs";
import { address, base64, call, kill, playwright, ports } from "./peers.mjs";
import * as users from "./users.mjs";

const step = (text) => console.log(`- ${text}`);

async function seesTheCluster(page) {
  await says(page, "#verdict", /^n[123] is the leader$/);
  await says(page, "#outlook", "3 of 3 peers respond. The cluster tolerates the failure of 1 voter.");
  await says(page, "#writes", /^[\d,]+$/);
  assert.equal(await page.locator("#findings li").count(), 0, await page.locator("#findings").innerText());
  assert.equal(await page.locator("#peers tr").count(), 3);
  return (await page.locator("#verdict").innerText()).split(" ")[0];
}

async function fitsAPhoneInTheDark(chrome) {
  const page = await open(chrome, address("n2"), { viewport: { width: 360, height: 740 }, colorScheme: "dark" });
  await says(page, "#verdict", / is the leader$/);
  const [width, ground] = await page.evaluate(() => [document.documentElement.scrollWidth, getComputedStyle(document.body).backgroundColor]);
  assert.ok(width <= 360, `the page is ${width} wide`);
  const brightness = Math.max(...ground.match(/\d+/g).map(Number));
  assert.ok(brightness < 64, `the background is ${ground}`);
  assert.deepEqual(page.complaints, []);
  await page.close();
}

/** Injects problems into the peer's response, because a new, healthy cluster has none to display. */
async function showsWhatNeedsAttention(chrome) {
  const page = await open(chrome, address("n3"));
  await page.route("**/cluster", async (route) => {
    const response = await route.fetch();
    const json = await response.json();
    const [one, two, three] = json.members.sort((a, b) => a.name.localeCompare(b.name));
    json.alarms = ["NOSPACE"];
    const backup = (hours) => ({ rule: "backup_overdue", problem: `the last good backup is ${hours}h old`, overdue_age_ms: `${hours * 3600e3}` });
    const archive = { rule: "archive_behind", problem: "the archive is 2m behind", overdue_age_ms: "120000" };
    one.overview.status.findings = [{ rule: "disk_low", problem: "has 1 GB left on its disk (level: low)" }, backup(20), archive];
    two.overview.status.findings = [backup(9), archive];
    three.overview.status.abstentions = ["backup_overdue"];
    Object.assign(two.overview.status, { raft_log_start_index: "11", snapshot_index: "20", applied: "30", commit: "40", index: "50" });
    two.overview.status.transfers = [{ index: "9000", sending: false, peer_id: three.id, peer_name: "n3", bytes: "37000000", total_bytes: "100000000", bytes_per_second: "7000000", eta_ms: "9000" }];
    three.overview.status.transfers = [{ ...two.overview.status.transfers[0], sending: true, peer_id: two.id, peer_name: "n2", bytes: "36000000" }];
    await route.fulfill({ response, json });
  });
  await says(page, "#findings", "Writes are rejected for lack of space (alarm NOSPACE)");
  await says(page, "#findings", "n1 has 1 GB left on its disk (level: low)");
  await says(page, "#findings", "The last good backup is 9h old");
  assert.equal(await page.locator("#findings li").count(), 3, "one peer knows that the archive is recent");
  await says(page, "#transfers", "n3 to n2: 37 MB of 100 MB, 7.0 MB/s, 9 s left");
  await says(page, "#raft-logs", "purged up to 10, in the snapshot up to 20, applied up to 30, committed up to 40, not yet committed up to 50, being received up to 9,000");
  assert.equal(await page.locator("#transfers li").count(), 1, "both ends tell of the same transfer");
  assert.deepEqual(page.complaints, []);
  await page.close();
}

async function showsTheFetchOfAPeerThatJoins(chrome) {
  const page = await open(chrome, address("n3"));
  await page.route("**/cluster", async (route) => {
    const response = await route.fetch();
    const json = await response.json();
    const [, two, three] = json.members.sort((a, b) => a.name.localeCompare(b.name));
    Object.assign(two, { overview: undefined, silence: "is reachable, but reports no status" });
    three.overview.status.transfers = [{ index: "9000", sending: true, peer_id: "0", peer_name: "n2", bytes: "1", total_bytes: "2", bytes_per_second: "1", eta_ms: "1000" }];
    await route.fulfill({ response, json });
  });
  await says(page, "#findings", "n2 is fetching a snapshot");
  await says(page, "#raft-logs", /n2being received up to 9,000/);
  assert.deepEqual(page.complaints, []);
  await page.close();
}

async function showsNoFetchForAReplacedMember(chrome) {
  const page = await open(chrome, address("n3"));
  await page.route("**/cluster", async (route) => {
    const response = await route.fetch();
    const json = await response.json();
    const [, two, three] = json.members.sort((a, b) => a.name.localeCompare(b.name));
    json.members.push({ ...two, id: "1", overview: undefined, silence: "is reachable, but reports no status" });
    three.overview.status.transfers = [{ index: "9000", sending: true, peer_id: two.id, peer_name: "n2", bytes: "1", total_bytes: "2", bytes_per_second: "1", eta_ms: "1000" }];
    await route.fulfill({ response, json });
  });
  await says(page, "#findings", "n2 is reachable, but reports no status");
  assert.deepEqual(page.complaints, []);
  await page.close();
}

async function sendsNothingWhileHidden(page, meanwhile) {
  const polled = () => page.waitForRequest(/cluster$/);
  await Promise.all([polled(), page.locator("nav a").first().click()]);
  let resumed;
  await whileHidden(page, async () => {
    let asked = 0;
    page.on("request", () => asked++);
    await meanwhile();
    assert.equal(asked, 0);
    resumed = polled();
  });
  await resumed;
}

async function countsOnlyThePeersThatRespond(chrome) {
  const page = await open(chrome, address("n3"));
  await page.route("**/cluster", async (route) => {
    const response = await route.fetch();
    const json = await response.json();
    json.members.filter((member) => member.overview.status.role !== "LEADER").forEach((member) => Object.assign(member, { overview: undefined, silence: "does not respond" }));
    await route.fulfill({ response, json });
  });
  await says(page, "#outlook", "1 of 3 peers responds. Writes require 2 of 3 voters.");
  await page.close();
}

/** The metrics port (the client port plus 2) is a different origin. Its page reports that it does not serve keys. */
async function cannotWriteFromAnotherOrigin(chrome) {
  const metrics = `http://127.0.0.1:${Number(ports.get("n1")) + 2}/`;
  const page = await open(chrome, `${metrics}#keys`);
  await says(page, "#no-api", "This port does not serve keys");
  await says(page, "#verdict", / is the leader$/);
  assert.equal(await page.locator("nav a:visible").count(), 0);
  await page.goto(`${metrics}version`);
  const request = { key: base64("/foreign") };
  await page.evaluate(([url, body]) => fetch(url, { method: "POST", mode: "no-cors", body }).then(() => {}), [`${address("n1")}v3/kv/put`, JSON.stringify(request)]);
  assert.equal((await call("kv/range", request)).kvs, undefined);
  await page.close();
}

async function showsTheOutage(page, cause) {
  await says(page, "#notice", new RegExp(`${cause} The data below is \\d+ s old`));
  assert.equal(await page.title(), "Unavailable: Logs – Cairn");
  await page.getByRole("link", { name: "Keys", exact: true }).click();
  await says(page, "h2:visible", "Keys");
  assert.equal(await page.locator("#log-list").count(), 0);
  await says(page, "#notice", cause);
}

/** Runs each function of the module whose name begins with "should", in a new page. */
async function run(module) {
  await module.prepare?.();
  for (const [name, test] of Object.entries(module).filter(([exported]) => exported.startsWith("should"))) {
    step(name);
    const page = await open(chrome, address("n3"));
    await test(page);
    // The browser logs every response with an error status, and these tests cause some.
    assert.deepEqual(page.complaints.filter((text) => !text.startsWith("Failed to load resource")), []);
    await page.close();
  }
}

const chrome = await startChrome(playwright);
try {
  step("the cluster at a glance, on a phone in the dark, too");
  const first = await open(chrome, address("n1"));
  const leader = await seesTheCluster(first);
  await fitsAPhoneInTheDark(chrome);
  await showsWhatNeedsAttention(chrome);
  await showsTheFetchOfAPeerThatJoins(chrome);
  await showsNoFetchForAReplacedMember(chrome);
  await countsOnlyThePeersThatRespond(chrome);

  step("a hundred pages cost the peers as much as one, and a hidden page costs nothing");
  await sendsNothingWhileHidden(first, () => pollFromAHundredPages(address(leader)));
  assert.deepEqual(first.complaints, []);
  await first.close();

  step("a page of another origin cannot write");
  await cannotWriteFromAnotherOrigin(chrome);

  await run(keys);
  await run(logs);
  await run(failures);
  await run(users);

  const probe = await open(chrome, address("n1"));
  await says(probe, "#outlook", "3 of 3 peers respond. The cluster tolerates");
  const doomed = (await probe.locator("#verdict").innerText()).split(" ")[0];
  await probe.close();
  const [next, last] = [...ports.keys()].filter((name) => name !== doomed);

  step("the leader is killed, and the page shows the new leader");
  const page = await open(chrome, address(last));
  await says(page, "#verdict", `${doomed} is the leader`);
  kill(doomed);
  await says(page, "#verdict", new RegExp(`^(${next}|${last}) is the leader$`));
  await says(page, "#outlook", "2 of 3 peers respond. The cluster loses its quorum if one more voter fails.");
  await says(page, "#findings", `${doomed} does not respond`);

  step("without a quorum, every screen says so");
  const browser = await open(chrome, `${address(last)}#logs`);
  await users.logInAs(browser, "root");
  await says(browser, "#log-list", "/app/events");
  kill(next);
  await showsTheOutage(browser, "This peer cannot reach a quorum: 1 of 3 peers responds.");
  await says(page, "#verdict", "No leader: writes are unavailable");
  const late = await open(chrome, address(last));
  await says(late, "#outlook", "1 of 3 peers responds. Electing a leader requires 2 of 3 voters.");
  assert.deepEqual(late.complaints, []);
  assert.deepEqual(page.complaints, []);

  step("the last peer is killed, and the page reports the lost connection");
  kill(last);
  await says(late, "#verdict", "This peer does not respond");
  assert.equal(await late.title(), "This peer does not respond – Cairn");
  await says(browser, "#notice", "This peer does not respond");
} finally {
  await chrome.close();
}
