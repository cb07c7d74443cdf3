// The screen that shows the records of a log or of a prefix. Without a start, it shows the newest ones and follows them.

import { call, recordArrives } from "./api.js";
import { behind, listCursors } from "./consumers.js";
import { field, pager, searchForm } from "./controls.js";
import { repeat } from "./directives/repeat.js";
import { bytes, number, plural } from "./elements.js";
import { html, nothing } from "./lit-html.js";
import { retention } from "./logs.js";
import { readBackwards, readForwards, wasDeleted } from "./paging.js";
import { BadInput, href, wholeNumber } from "./place.js";
import { badge, oneLine, whole } from "./values.js";

const logsOf = ({ log, prefix = "" }) => (log ? { log } : { prefix });
const selectionOf = (params) => ({ ...logsOf(params), tag: params.tag, shard: params.shard });
const follows = ({ at, after, upto }) => !at && !after && !upto;

export const records = {
  tab: "logs",
  title: ({ log, prefix, shard }) => `${log ? `Log ${log}` : prefix ? `Logs ${prefix}*` : "All logs"}${shard ? `, shard ${shard.replace("/", " of ")}` : ""}`,

  form: (params) =>
    searchForm("records", { ...logsOf(params), shard: params.shard }, [
      field("Tag", "tag", params.tag),
      field(params.log ? "Start at a position or time (UTC)" : "Start at a time (UTC)", "at", params.at, `${params.log ? "1200 or " : ""}2030-12-31 23:59`),
    ]),

  async load(params, { signal, last }) {
    const source = sourceOf(params);
    const [page, cursors] = await Promise.all([readPage(source, params, signal), listCursors(logsOf(params), signal)]);
    const missing = params.log && !(await exists(params.log, page.log, signal));
    const deleted = params.log && last && (last.deleted || (!last.missing && (missing || (await wasDeleted(params.log, last.end, signal)))));
    return { ...page, cursors, source, missing, deleted, lost: last?.lost || hasLost(params, last?.records ?? [], page.records) };
  },

  // A stream of all shards is good enough to learn of a change.
  changes: ({ source: { shard, ...source }, end, newer }, signal) => (newer ? undefined : recordArrives(source, end, signal)),

  render(params, data) {
    const { records: page, log, older, newer, cursors, missing } = data;
    const to = (start) => href("records", { ...selectionOf(params), ...start });
    const following = follows(params);
    // Opening a record stops following, so that it stays where it is.
    const here = following ? { upto: page.at(-1)?.sequence } : { at: params.at, after: params.after, upto: params.upto };
    return html`${behind(cursors, params.log ?? params.prefix)}
      <p id="found">${missing ? "This log does not exist. " : log ? `${summary(log)} ` : ""}${following ? badge("following") : nothing}</p>
      ${removal(params, data)}
      ${pager({ Oldest: older && to({ after: "0" }), Older: older && to({ upto: older }), Newer: newer && to({ after: newer }), [following ? "Pause" : "Follow"]: following ? page.length > 0 && to(here) : to({}) })}
      ${page.length === 0 && !missing ? html`<p id="none">No records${params.tag ? " with this tag" : ""}${following && !older ? "" : " on this page"}.</p>` : nothing}
      <ol id="records" class=${params.log ? "" : "of-prefix"}>${repeat(page, (record) => record.sequence, (record) => row(record, params, (open) => to({ ...here, open })))}</ol>`;
  },
};

function sourceOf(params) {
  const [index, count] = params.shard?.split("/").map((part) => wholeNumber(part, "shard")) ?? [];
  return { ...logsOf(params), ...(params.tag && { tag: params.tag }), ...(count && { shard: { index, count } }) };
}

function readPage(source, params, signal) {
  if (params.at) {
    return readForwards(source, startAt(params.at, params.log), signal);
  }
  if (params.after) {
    return readForwards(source, { after: wholeNumber(params.after, "sequence number") }, signal);
  }
  return readBackwards(source, params.upto && wholeNumber(params.upto, "sequence number"), signal);
}

/** The API describes a missing log like one that has only a retention. */
async function exists(name, info, signal) {
  return info.next > 1 || (await call("log/list", { prefix: name, limit: 1 }, signal)).logs?.[0].name === name;
}

/** Returns whether a page that stays in its place lacks a record that it had, or that its link opens. */
function hasLost(params, former, page) {
  const expected = [...former.map((record) => record.sequence), ...(params.open ? [params.open] : [])];
  return !follows(params) && expected.some((sequence) => !page.some((record) => record.sequence === sequence));
}

function removal(params, { missing, deleted, skipped, lost }) {
  const note = (text) => html`<p id="removed" role="status">${text}</p>`;
  if (deleted) {
    return note(missing ? "It was deleted." : "This log was deleted. A new log has the same name.");
  }
  if (missing || !(skipped || lost)) {
    return nothing;
  }
  return note(`Records ${skipped ? "at the start of this page" : "of this page"} were ${params.log ? "trimmed" : "trimmed or deleted"}${params.tag && !skipped ? ", or have lost their tag" : ""}. It shows the remaining ones.`);
}

/** Reads a position, or a time in the form of ISO 8601. A time without an offset is in UTC, like those on the page. */
function startAt(text, log) {
  if (log && /^[\d,\s]+$/.test(text)) {
    return { from: wholeNumber(text, "position") };
  }
  const [, day, time = "00:00", offset = "Z"] = text.trim().toUpperCase().match(/^(\d{4}-\d\d-\d\d)(?:[T ]+([\d:.]+) ?(?:Z|UTC|([+-]\d\d:\d\d))?)?$/) ?? [];
  const millis = Date.parse(`${day}T${time.replace(/^\d:/, "0$&")}${offset}`);
  if (Number.isNaN(millis) || !new Date(day).toISOString().startsWith(day)) {
    throw new BadInput(`Enter ${log ? "a position, or " : ""}a time such as 2030-12-31 23:59.`);
  }
  return { since_ms: Math.max(0, millis) };
}

function summary(log) {
  const count = log.next - log.first;
  const positions = count > 0 ? `, positions ${number(log.first)} to ${number(log.next - 1)}` : "";
  return `${plural(count, "record")}${positions}, ${bytes(log.bytes ?? 0)}. Retention: ${retention(log)}.`;
}

function row(record, params, opening) {
  const open = params.open === record.sequence;
  const time = new Date(Number(record.time_ms ?? 0)).toISOString().replace("T", " ");
  return html`<li>
    <a class="record" href=${opening(open ? undefined : record.sequence)} aria-expanded=${open}>
      <span class="position">${record.log ? html`<bdi>${record.log}</bdi> ` : nothing}${record.position}</span>
      <time>${time}</time>
      <span class="preview">${record.redacted ? badge("redacted") : oneLine(record.value)}</span>
      <span class="tags">${record.tags?.map(badge)}</span>
    </a>
    ${open ? details(record, params) : nothing}
  </li>`;
}

function details(record, params) {
  const { sequence, position, log, tags = [], headers = {} } = record;
  const entry = (name, value) => html`<dt>${name}</dt><dd>${value}</dd>`;
  const tagLinks = tags.map((tag) => html`<a href=${href("records", { ...logsOf(params), tag })}>${tag}</a> `);
  return html`<div id="record">
    <dl>
      ${log ? entry("Log", html`<a href=${href("records", { log, at: position, open: sequence })}>${log}</a>`) : nothing}
      ${entry("Sequence", sequence)} ${tags.length > 0 ? entry("Tags", tagLinks) : nothing}
      ${Object.entries(headers).map(([name, value]) => entry(html`<span class="name">${name}</span>`, value))}
    </dl>
    ${record.redacted ? html`<small>The value, headers and tags were erased.</small>` : whole(record.value, `record-${sequence}`)}
  </div>`;
}
