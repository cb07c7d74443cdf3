// Each peer's Raft log as a bar. All bars have the same scale, so a peer that lags has a shorter one.

import { byId, element, fill, number, setText } from "./elements.js";
import { nameOf } from "./health.js";

/** The fraction of a bar that represents the entries that every peer has purged, regardless of their number. */
const PURGED_SHARE = 0.15;

const EMPTY_LOG = { index: 0, raft_log_start_index: 0, snapshot_index: 0, applied: 0, commit: 0 };

const LABELS = { purged: "purged", snapshot: "in the snapshot", applied: "applied", committed: "committed", appended: "not yet committed", transfer: "being received" };

export function showRaftLogs(members) {
  const logs = members.filter((member) => member.overview || member.incoming).map((member) => ({ name: nameOf(member), parts: partsOf(member) }));
  const end = Math.max(1, ...logs.flatMap(({ parts }) => parts.map((part) => part.last)));
  const kept = Math.min(...logs.map(({ parts }) => parts[0].last));
  const start = Math.max(0, kept - (Math.max(1, end - kept) * PURGED_SHARE) / (1 - PURGED_SHARE));
  fill(byId("raft-logs"), logs, "li", (item, log) => showRaftLog(item, log, (index) => Math.max(0, index - start) / (end - start)));
}

/** Returns the segments of a bar in order, each with the index before its first entry and the index of its last. */
function partsOf(member) {
  const status = member.overview?.status ?? EMPTY_LOG;
  const index = Number(status.index);
  const incoming = member.incoming ?? status.transfers.find((transfer) => !transfer.sending);
  const ends = {
    purged: Number(status.raft_log_start_index) === 0 ? index : status.raft_log_start_index - 1,
    snapshot: Math.min(index, status.snapshot_index),
    applied: Math.min(index, status.applied),
    committed: Math.min(index, status.commit),
    appended: index,
    transfer: Number(incoming?.index ?? 0),
  };
  let last = 0;
  return Object.entries(ends).map(([kind, end]) => {
    const before = last;
    last = Math.max(last, end);
    return { kind, before, last, done: kind === "transfer" && incoming ? incoming.bytes / Math.max(1, incoming.total_bytes) : 1 };
  });
}

/** Draws one bar. `place` maps an index to its position on the bar, from 0 to 1. */
function showRaftLog(item, { name, parts }, place) {
  if (!item.firstElementChild) {
    item.append(element("b"), element("div", { className: "bar" }, ...parts.map(({ kind }) => element("span", { className: kind }))), element("small"));
  }
  const [label, bar, text] = item.children;
  setText(label, name);
  parts.forEach(({ before, last, done }, i) => {
    bar.children[i].style.setProperty("width", `${100 * (place(last) - place(before))}%`);
    bar.children[i].style.setProperty("--part", `${Math.round(100 * done)}%`);
  });
  const shown = parts.filter(({ before, last }) => last > before);
  setText(text, shown.map(({ kind, last }) => `${LABELS[kind]} up to ${number(last)}`).join(", ") || "empty");
}
