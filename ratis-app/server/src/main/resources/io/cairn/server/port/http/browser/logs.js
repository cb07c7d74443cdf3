// The view of logs: reads only, and only what the peer lets its user read.

import { call, fromBase64, readable } from "./api.js";
import { byId, bytes, element, number, plural, say, span } from "./elements.js";

const SHOWN_LOGS = 100;
const SHOWN_RECORDS = 10;
const SHOWN_BYTES = 1024;

/** `tried` runs an action, and tells why it failed. */
export async function showLogs(tried) {
  byId("log-list").replaceChildren();
  say(byId("logs-found"), "");
  const prefix = byId("log-search").elements.start.value;
  const { logs = [] } = await call("log/list", { prefix, limit: SHOWN_LOGS + 1 });
  say(byId("logs-found"), logs.length > SHOWN_LOGS ? `The first ${SHOWN_LOGS} logs. Name a prefix to see others.` : plural(logs.length, "log"));
  byId("log-list").replaceChildren(...logs.slice(0, SHOWN_LOGS).map((log) => entry(log, tried)));
}

function entry(log, tried) {
  const records = element("div");
  const summary = element("summary", { textContent: `${log.name}: ${plural(log.next - log.first, "record")}, ${bytes(log.bytes ?? 0)}` });
  const details = element("details", {}, summary, records);
  details.addEventListener("toggle", () => details.open && tried(() => showRecords(log.name, records)));
  return element("li", {}, details);
}

async function showRecords(name, place) {
  const log = await call("log/info", { log: name });
  // 0 is the oldest record, whatever has been trimmed meanwhile.
  const from = log.next - log.first > SHOWN_RECORDS ? log.next - SHOWN_RECORDS : 0;
  const { records = [] } = await call("log/read", { log: name, from, limit: SHOWN_RECORDS });
  place.replaceChildren(
    element("small", { textContent: `first position ${number(log.first)}, next ${number(log.next)}; keeps ${kept(log.retention ?? {})}` }),
    element("pre", { tabIndex: 0, textContent: records.map(line).join("\n") || "No records." }),
  );
}

function kept({ records, bytes: size, age_ms: age }) {
  const bounds = [records && plural(records, "record"), size && bytes(size), age && span(age)].filter(Boolean);
  return bounds.length === 0 ? "everything" : `at most ${bounds.join(", ")}`;
}

function line(record) {
  const value = fromBase64(record.value);
  const cutOff = value.length > SHOWN_BYTES;
  const time = new Date(Number(record.time_ms ?? 0)).toISOString();
  return `${record.position}  ${time}  ${readable(value.subarray(0, SHOWN_BYTES), cutOff)}${cutOff ? " …" : ""}`;
}
