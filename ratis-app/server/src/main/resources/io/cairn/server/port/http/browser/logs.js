// The screen that lists logs.

import { call } from "./api.js";
import { behind, listCursors } from "./consumers.js";
import { field, forwardPager, searchForm, table } from "./controls.js";
import { bytes, exactSpan, number, plural } from "./elements.js";
import { html } from "./lit-html.js";
import { href } from "./place.js";

const PAGE_LOGS = 100;

export const logs = {
  tab: "logs",
  title: () => "Logs",
  form: (params) => searchForm("logs", {}, field("Log name prefix", "prefix", params.prefix)),

  async load({ prefix = "", after }, { signal }) {
    const [page, cursors] = await Promise.all([call("log/list", { prefix, after, limit: PAGE_LOGS }, signal), listCursors({ prefix }, signal)]);
    return { logs: [], ...page, cursors };
  },

  render({ prefix, after }, { logs: page, more, cursors }) {
    const cells = (log) => [html`<a class="name" href=${href("records", { log: log.name })}>${log.name}</a>`, number(log.next - log.first), bytes(log.bytes ?? 0), retention(log)];
    const all = html`. <a href=${href("records", { prefix })}>Read the records of ${prefix ? "all logs with this prefix" : "all logs"}</a>`;
    return html`${behind(cursors, prefix)}
      <p id="found">${page.length === 0 ? "No logs." : html`${plural(page.length, "log")}${more ? ", and more on the next page" : ""}${all}`}</p>
      ${forwardPager(href("logs", { prefix }), href("logs", { prefix, after }), more && href("logs", { prefix, after: page.at(-1).name }))}
      ${table("log-list", ["Log", "Records", "Size", "Retention"], page, (log) => log.name, cells)}`;
  },
};

export function retention(log) {
  const { records, bytes: size, age_ms: age, waits_for_cursors: waits } = log.retention ?? {};
  const bounds = [records && plural(records, "record"), size && bytes(size), age && exactSpan(age)].filter(Boolean);
  return bounds.length === 0 ? "unlimited" : `at most ${bounds.join(", ")}${waits ? ", plus records that a cursor has not processed" : ""}`;
}
