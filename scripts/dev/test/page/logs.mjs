// Tests of the screens for logs and their consumers.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { follow, go, says, search, tabTo, whileHidden } from "./chrome.mjs";
import { append, base64, call, times } from "./peers.mjs";

const showsFrom = (page, position) => says(page, "#records li:first-child .position", new RegExp(`^${position}$`));
const endsAt = (page, position) => says(page, "#records li:last-child .position", new RegExp(`^${position}$`));
const openRecord = (page, position) => page.locator(".record").nth(position - 1).click();

export async function prepare() {
  await append("/app/events", ...times(5000, (i) => `<b>${i}</b>`));
  await Promise.all(times(300, (i) => append(`/other/${String(i).padStart(3, "0")}`, "")));
}

export async function shouldPageToAnyRecord(page) {
  await go(page, "#records?log=/app/events");
  await says(page, "#found", "5,000 records, positions 1 to 5,000");
  await endsAt(page, 5000);
  await follow(page, "Older");
  await endsAt(page, 4980);
  await search(page, "at", "2,500");
  await showsFrom(page, 2500);
  await follow(page, "Newer");
  await showsFrom(page, 2520);
  await tabTo(page, ".record");
  await page.keyboard.press("Enter");
  await says(page, "pre", "<b>2520</b>");
  await page.reload();
  await says(page, "pre", "<b>2520</b>");
  await follow(page, "Older");
  await endsAt(page, 2519);
  await follow(page, "Oldest");
  await showsFrom(page, 1);
  await search(page, "at", "6000");
  await says(page, "#notice", "5001");
  assert.equal(await page.locator(".record").count(), 0);
}

export async function shouldStayUsableWhenItsPositionIsTrimmed(page) {
  await append("short", "a", "b", "c");
  await go(page, "#records?log=short&at=1");
  await showsFrom(page, 1);
  await call("log/trim", { log: "short", before: 3 });
  await says(page, "#removed", "Records at the start of this page were trimmed");
  await showsFrom(page, 3);
}

export async function shouldSayThatTheOpenRecordWasTrimmed(page) {
  await append("opened", "a", "b", "c");
  await go(page, "#records?log=opened");
  await openRecord(page, 1);
  await says(page, "pre", "a");
  assert.equal(await page.locator("#removed").count(), 0);
  await call("log/trim", { log: "opened", before: 3 });
  await says(page, "#removed", "Records of this page were trimmed");
  await page.reload();
  await says(page, "#removed", "Records of this page were trimmed");
}

export async function shouldTellAMissingLogFromAnEmptyOne(page) {
  await go(page, "#records?log=brief");
  await says(page, "#found", "This log does not exist");
  await call("log/retain", { log: "brief", retention: { age_ms: 47 * 3600e3 + 90e3 } });
  await says(page, "#found", "0 records, 0 B. Retention: at most 1 d 23 h 1 min 30 s.");
  await append("brief", "first");
  await says(page, "#records", "first");
  assert.equal(await page.locator("#removed").count(), 0);
  await call("log/delete", { log: "brief" });
  await says(page, "#removed", "It was deleted");
  await says(page, "#found", "This log does not exist");
}

export async function shouldNoticeALogThatWasReplacedBetweenTwoLoads(page) {
  await append("replaced", "former");
  await go(page, "#records?log=replaced");
  await says(page, "#records", "former");
  await whileHidden(page, async () => {
    await call("log/delete", { log: "replaced" });
    await append("replaced", "new");
  });
  await says(page, "#removed", "This log was deleted. A new log has the same name.");
}

export async function shouldOpenTheRecordThatHasTheFocus(page) {
  await append("moving", ...times(30, (i) => `record ${i}`));
  await go(page, "#records?log=moving");
  await page.locator(".record", { hasText: "record 25" }).focus();
  await append("moving", "a", "b", "c");
  await endsAt(page, 33);
  await page.keyboard.press("Enter");
  await says(page, "pre", /^record 25$/);
}

export async function shouldLinkAShardToItsOwnRecords(page) {
  await call("log/cursor/acquire", { cursor: { prefix: "part/", name: "split" } });
  // The JSON API cannot split a cursor.
  await page.route("**/log/cursor/describe", (route) => route.fulfill({ json: { shards: [{}, {}] } }));
  await Promise.all(times(8, (i) => append(`part/${i}`, "")));
  const shown = [];
  for (const index of [0, 1]) {
    await go(page, "#consumer?name=split&prefix=part/");
    await page.locator("#shards a").nth(index).click();
    await says(page, "h2:visible", `shard ${index} of 2`);
    await says(page, "#records", "part/");
    shown.push(...(await page.locator(".position bdi").allInnerTexts()));
  }
  assert.deepEqual(shown.sort(), times(8, (i) => `part/${i}`));
}

export async function shouldJumpToATime(page) {
  await append("timed", "early");
  await go(page, "#records?log=timed");
  await endsAt(page, 1);
  const after = new Date(Date.parse((await page.locator("time").innerText()).replace(" ", "T")) + 1);
  await append("timed", "late");
  await search(page, "at", after.toISOString().replace("T", " ").replace("Z", ""));
  await showsFrom(page, 2);
  await search(page, "at", "2020-02-03 9:05 utc");
  await showsFrom(page, 1);
  await search(page, "at", "2020-02-30");
  await says(page, "#notice", "Enter a position, or a time such as");
}

export async function shouldReachTheEndOfLargeRecords(page) {
  for (const value of times(13, (i) => `${i}`.padEnd(100_000, "x"))) {
    await append("large", value);
  }
  await go(page, "#records?log=large");
  await endsAt(page, 13);
  await showsFrom(page, 1);
}

export async function shouldFollowATagOfAPrefix(page) {
  const tagged = (log, value, tag) => call("log/append", { log, entries: [{ value: base64(value), tags: [tag], headers: { type: "<i>Placed</i>" } }] });
  await go(page, "#records?prefix=order/");
  await search(page, "tag", "a&b");
  await says(page, "#none", "No records with this tag.");
  await page.waitForRequest(/log\/follow.*tag=/);
  await tagged("order/1", "other", "c");
  await tagged("order/2", "wanted", "a&b");
  await says(page, "#records", "wanted");
  assert.equal(await page.locator(".record").count(), 1);
  await openRecord(page, 1);
  await says(page, "#record dl", /type<i>Placed<\/i>/);
  await follow(page, "order/2");
  await says(page, "#found", "1 record,");
  await call("log/redact", { log: "order/2", position: 1 });
  await says(page, "#record", "were erased");
}

export async function shouldShowEachRecordWholeAndDistinguishable(page) {
  const long = `${"x".repeat(3000)}end`;
  await append("kinds", long, Buffer.from([0xff, 0]), "ff 00", "", "a\nb", '{"id":12345678901234567890,"a":["x, {y}\\"",{}]}');
  await go(page, "#records?log=kinds");
  await endsAt(page, 6);
  assert.deepEqual(await page.locator(".preview .badge").allInnerTexts(), ["binary", "empty", "\\n"]);
  await openRecord(page, 1);
  await says(page, "pre", long);
  await openRecord(page, 6);
  await says(page, "#record", "JSON");
  assert.equal(await page.locator("pre").innerText(), '{\n  "id": 12345678901234567890,\n  "a": [\n    "x, {y}\\"",\n    {}\n  ]\n}');
  await openRecord(page, 2);
  await says(page, "#record", "binary, in hexadecimal");
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Download" }).click()]);
  assert.deepEqual([...readFileSync(await download.path())], [0xff, 0]);
}

export async function shouldReachEveryLog(page) {
  await go(page, "#logs?prefix=/other/");
  for (const last of ["100", "200"]) {
    await says(page, "#log-list tr:last-child", `/other/${last}`);
    await follow(page, "Next");
  }
  await says(page, "#log-list tr:last-child", "/other/300");
  await follow(page, "Previous");
  await says(page, "#log-list tr:last-child", "/other/200");
}

export async function shouldShowACursorThatFallsBehind(page) {
  const cursor = { prefix: "bill/", name: "billing" };
  const { epoch } = await call("log/cursor/acquire", { cursor });
  await go(page, "#consumers?prefix=bill/");
  await says(page, "#cursors", "caught up");
  const { sequence } = await append("bill/1", "a", "b", "c");
  await says(page, "#cursors", /3 records behind, for \d+ s/);
  await call("log/cursor/move", { cursor, epoch, after: sequence - 2, dead_letter: true });
  await go(page, "#logs");
  await says(page, "#behind", "billing: 2 records behind");
  await follow(page, "billing");
  await says(page, "#shards", (sequence - 2).toLocaleString("en"));
  await says(page, "#cursors td[data-label='Dead letters']", /^1$/);
  await page.locator("#shards a").click();
  await showsFrom(page, "bill/1 2");
}

export async function shouldShowTheJobsOfAQueue(page) {
  await append("mails", "a", "b", "c");
  await call("log/queue/take", { queue: { log: "mails", name: "senders" }, count: 2 });
  await go(page, "#consumers?prefix=mails");
  await says(page, "#cursors", "queue: 2 in flight, 0 to retry");
}

export async function shouldFitAPhone(page) {
  await page.setViewportSize({ width: 360, height: 740 });
  const name = "n".repeat(255);
  const { sequence } = await call("log/append", { log: name, entries: [{ value: base64(name), tags: [name], headers: { [name]: name } }] });
  await call("log/cursor/acquire", { cursor: { log: name, name } });
  for (const place of ["#logs?prefix=n", `#records?prefix=n&open=${sequence}`, "#consumers", `#records?log=${name}`]) {
    await go(page, place);
    await says(page, "#content[aria-busy=false]", name);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360, place);
  }
}
