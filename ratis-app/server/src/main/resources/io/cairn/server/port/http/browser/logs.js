// The Logs view. It is read-only, and the peer enforces the user's permissions.

import { call, fromBase64, readable } from "./api.js";
import { byId, bytes, element, number, plural, setText, span } from "./elements.js";

const SHOWN_LOGS = 100;
const SHOWN_RECORDS = 10;
const SHOWN_BYTES = 1024;

/** Lists the logs and their cursors. `showingErrors` runs an action, and shows the error if it fails. */
export async function showLogs(showingErrors) {
  byId("log-list").replaceChildren();
  byId("cursors-part").hidden = true;
  setText(byId("logs-found"), "");
  const prefix = byId("log-search").elements.start.value;
  const [{ logs = [], more }, { cursors = [] }] = await Promise.all([call("log/list", { prefix, limit: SHOWN_LOGS }), call("log/cursor/list", { prefix })]);
  setText(byId("logs-found"), more ? `The first ${SHOWN_LOGS} logs. Enter a prefix to see others.` : plural(logs.length, "log"));
  byId("log-list").replaceChildren(...logs.map((log) => entry(log, showingErrors)));
  byId("cursors").replaceChildren(...cursors.map((cursor) => element("li", { textContent: progress(cursor) })));
  byId("cursors-part").hidden = cursors.length === 0;
}

function progress({ cursor, lag = 0, lag_incomplete: incomplete, oldest_time_ms: oldest, error }) {
  const name = `${cursor.name} on ${cursor.log ?? `${cursor.prefix ?? ""}*`}`;
  if (error) {
    return `${name} needs a reset: ${error.slice(error.indexOf("; ") + 2)}`;
  }
  const behind = `${incomplete ? "at least " : ""}${plural(lag, "record")} behind`;
  return `${name}: ${oldest ? `${behind}, for ${span(Date.now() - oldest)}` : incomplete ? behind : "caught up"}`;
}

function entry(log, showingErrors) {
  const records = element("div");
  const summary = element("summary", { textContent: `${log.name}: ${plural(log.next - log.first, "record")}, ${bytes(log.bytes ?? 0)}` });
  const details = element("details", {}, summary, records);
  details.addEventListener("toggle", () => details.open && showingErrors(() => showRecords(log.name, records)));
  return element("li", {}, details);
}

async function showRecords(name, place) {
  const { log, records = [] } = await call("log/read", { log: name, last: SHOWN_RECORDS });
  place.replaceChildren(
    element("small", { textContent: `first position ${number(log.first)}, next ${number(log.next)}, retention: ${kept(log.retention ?? {})}` }),
    element("pre", { tabIndex: 0, textContent: records.map(line).join("\n") || "No records." }),
  );
}

function kept({ records, bytes: size, age_ms: age, waits_for_cursors: waits }) {
  const bounds = [records && plural(records, "record"), size && bytes(size), age && span(age)].filter(Boolean);
  return bounds.length === 0 ? "unlimited" : `at most ${bounds.join(", ")}${waits ? ", plus records that a cursor has not processed" : ""}`;
}

function line(record) {
  const value = fromBase64(record.value);
  const cutOff = value.length > SHOWN_BYTES;
  const time = new Date(Number(record.time_ms ?? 0)).toISOString();
  return `${record.position}  ${time}  ${readable(value.subarray(0, SHOWN_BYTES), cutOff)}${cutOff ? " …" : ""}`;
}
