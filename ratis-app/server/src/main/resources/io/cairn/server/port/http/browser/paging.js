// Reads one page of records, in either direction. The peer limits each response by size and by the work that it took, so a
// page may need several requests.

import { call } from "./api.js";
import { decode } from "./values.js";

const PAGE_RECORDS = 20;
const PAGE_BYTES = 2 << 20;
const REQUESTS_MAX = 50;

/** As the value of `checked`, this accepts that records were trimmed or deleted. */
const ACCEPT_REMOVALS = "9223372036854775807";

const REMOVALS = ["TRIMMED", "DELETED", "FORGOTTEN"];

const before = (record) => (record.sequence === "1" ? undefined : `${BigInt(record.sequence) - 1n}`);

/** Calls `read` until the page is full, or until it returns no request to continue with. */
async function fill(source, start, following, signal) {
  const records = [];
  let response;
  let next = start;
  for (let size = 0, requests = 0; next && records.length < PAGE_RECORDS && size < PAGE_BYTES && requests < REQUESTS_MAX; requests++) {
    response = await call("log/read", { ...source, ...next, limit: PAGE_RECORDS - records.length }, signal);
    for (const record of response.records ?? []) {
      records.push({ ...record, value: decode(record.value) });
      size += records.at(-1).value.raw.length;
    }
    next = following(response);
  }
  return { records, next, log: response.log, end: response.end ?? "0" };
}

/** `older` and `newer` are the sequence numbers at which the neighboring pages end and after which they begin. */
function page({ records, log, end }, older, newer) {
  const isFirst = log && records[0]?.position === log.first;
  const isLast = log && Number(records.at(-1)?.position) === log.next - 1;
  return { records, log, end, older: isFirst ? undefined : older, newer: isLast ? undefined : newer };
}

/** Returns whether a read fails because the log was deleted after the sequence number. */
export const wasDeleted = (log, after, signal) =>
  call("log/read", { log, after, checked: after, limit: 1 }, signal).then(
    () => false,
    (failure) => failure.reason === "DELETED",
  );

/** Reads the records that follow the start, which has `from`, `after` or `since_ms`. `skipped` says whether some of them were removed. */
export async function readForwards(source, start, signal) {
  const checked = ACCEPT_REMOVALS;
  try {
    return await readFrom(source, start.after === "0" ? { ...start, checked } : { ...start, checked: start.after }, signal);
  } catch (failure) {
    if (!REMOVALS.includes(failure.reason)) {
      throw failure;
    }
    return { ...(await readFrom(source, { ...(start.from ? { after: "0" } : start), checked }, signal)), skipped: true };
  }
}

async function readFrom(source, start, signal) {
  const read = await fill(source, start, ({ after = "0", end = "0" }) => BigInt(after) < BigInt(end) && { after, checked: ACCEPT_REMOVALS }, signal);
  const older = read.records.length > 0 ? before(read.records[0]) : read.end;
  return page(read, start.after === "0" ? undefined : older, read.next?.after);
}

/** Reads the records up to a sequence number, or the newest ones if that is undefined. */
export async function readBackwards(source, upTo, signal) {
  const read = await fill(source, { backwards_from: upTo ?? "0" }, ({ backwards_from: from }) => from > 0 && { backwards_from: from }, signal);
  read.records.reverse();
  return page(read, read.next?.backwards_from, upTo);
}
