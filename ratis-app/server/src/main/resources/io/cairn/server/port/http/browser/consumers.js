// The screens that show the cursors of consumers and work queues.

import { call } from "./api.js";
import { field, pager, searchForm, table } from "./controls.js";
import { number, plural, span } from "./elements.js";
import { html, nothing } from "./lit-html.js";
import { href, wholeNumber } from "./place.js";
import { badge } from "./values.js";

const PAGE_CURSORS = 100;
const NAMED_IN_SUMMARY = 3;

const TROUBLES = { NEEDS_RESET: "needs a reset", BLOCKED: "blocked", NO_WORKERS: "without workers" };

const urgency = ({ state }) => (state in TROUBLES ? 2 : state === "BEHIND" ? 1 : 0);

const waitsSince = ({ oldest_time_ms: oldest = Number.MAX_SAFE_INTEGER }) => Number(oldest);

/** Returns the cursors that read from the logs, those that need attention first, and among them those that are furthest behind. */
export async function listCursors(logs, signal) {
  const { cursors = [] } = await call("log/cursor/list", logs, signal);
  return cursors.sort((a, b) => urgency(b) - urgency(a) || (urgency(a) && waitsSince(a) - waitsSince(b)));
}

/** Names the cursors that have stopped or are behind, for the screens of their logs. */
export function behind(cursors, prefix) {
  const late = cursors.filter(urgency);
  const others = late.length - NAMED_IN_SUMMARY;
  return late.length === 0
    ? nothing
    : html`<ul id="behind">
        ${late.slice(0, NAMED_IN_SUMMARY).map((summary) => html`<li>${nameLink(summary)}: ${progress(summary)}</li>`)}
        ${others > 0 ? html`<li><a href=${href("consumers", { prefix })}>and ${number(others)} more</a></li>` : nothing}
      </ul>`;
}

export const consumers = {
  tab: "consumers",
  title: () => "Consumers and queues",
  form: (params) => searchForm("consumers", {}, field("Log name prefix", "prefix", params.prefix)),
  load: async ({ prefix = "", skip = "0" }, { signal }) => ({ skip: Number(wholeNumber(skip, "start of the page")), cursors: await listCursors({ prefix }, signal) }),

  render({ prefix }, { skip, cursors }) {
    const at = (start) => href("consumers", { prefix, skip: start > 0 ? start : undefined });
    const end = skip + PAGE_CURSORS;
    return html`<p id="found">${cursors.length === 0 ? "No consumers or queues." : plural(cursors.length, "cursor")}</p>
      ${skip > 0 || end < cursors.length ? pager({ Previous: skip > 0 && at(skip - PAGE_CURSORS), Next: end < cursors.length && at(end) }) : nothing}
      ${cursorTable(cursors.slice(skip, end))}`;
  },
};

export const consumer = {
  tab: "consumers",
  title: ({ name = "" }) => `Cursor ${name}`,

  async load({ name, log, prefix = "" }, { signal }) {
    const logs = log ? { log } : { prefix };
    const [cursors, { shards = [] }] = await Promise.all([listCursors(logs, signal), call("log/cursor/describe", { ...logs, name }, signal)]);
    return { shards, summary: cursors.find(({ cursor }) => cursor.name === name && cursor.log === log && (log || (cursor.prefix ?? "") === prefix)) };
  },

  render(_, { summary, shards }) {
    if (!summary) {
      return html`<p>This cursor does not exist.</p>`;
    }
    const recordsOf = (index, after) => href("records", { ...sourceOf(summary), shard: shards.length > 1 ? `${index}/${shards.length}` : undefined, after });
    const shardCells = ({ after = "0", holder, failures = 0 }, i) => [i, html`<a href=${recordsOf(i, after)}>${number(after)}</a>`, holder ? `lease ${BigInt(holder).toString(16)}` : "none", number(failures)];
    return html`${cursorTable([summary])}
      <p><a href=${href("records", { ...sourceOf(summary), after: summary.after ?? "0" })}>Read the records from the first one that is not done</a></p>
      ${summary.queue ? nothing : html`<h3>Shards</h3>${table("shards", ["Shard", "Done up to sequence", "Holder", "Failed attempts"], shards, (_, i) => i, shardCells)}`}`;
  },
};

const sourceOf = ({ cursor: { log, prefix, tag } }) => ({ log, prefix, tag });

const nameLink = ({ cursor: { name, log, prefix } }) => html`<a class="name" href=${href("consumer", { name, log, prefix })}>${name}</a>`;

const cursorTable = (cursors) => table("cursors", ["Name", "Logs", "Lag", "Shards or jobs", "Dead letters"], cursors, ({ cursor }) => href("", cursor), cells);

function cells(summary) {
  const { cursor, queue, shards = 1, dead_letters: deadLetters } = summary;
  return [
    nameLink(summary),
    html`<a class="name" href=${href("records", sourceOf(summary))}>${cursor.log ?? `${cursor.prefix ?? ""}*`}</a> ${cursor.tag ? badge(cursor.tag) : nothing}`,
    html`<span class=${["", "late", "stopped"][urgency(summary)]}>${progress(summary)}</span>`,
    queue ? `queue: ${number(queue.in_flight ?? 0)} in flight, ${number(queue.waiting ?? 0)} to retry` : plural(shards, "shard"),
    deadLetters ? html`<a href=${href("records", { log: `dead-letter/${cursor.name}` })} title="Opens the default dead-letter log">${number(deadLetters)}</a>` : "none",
  ];
}

function progress({ state, state_cause: cause, lag = 0, lag_incomplete: incomplete, oldest_time_ms: oldest, failures }) {
  if (state === "CAUGHT_UP") {
    return "caught up";
  }
  const backlog = `${incomplete ? "at least " : ""}${plural(lag, "record")} behind${oldest ? `, for ${span(Date.now() - oldest)}` : ""}`;
  return state in TROUBLES ? `${TROUBLES[state]}, because ${cause}; ${backlog}` : `${backlog}${failures ? `, ${plural(failures, "failed attempt")}` : ""}`;
}
