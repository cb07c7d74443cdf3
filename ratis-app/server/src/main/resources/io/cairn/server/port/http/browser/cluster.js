// The Cluster view. It polls the peer once per second while it is visible.

import { byId, bytes, duration, element, fill, number, plural, setText, span } from "./elements.js";
import { findings, leaderOf, nameOf, verdict, effectOfFailure } from "./health.js";
import { showMachine } from "./machine.js";
import { showRaftLogs } from "./raftlogs.js";
import { Trend } from "./trends.js";

const POLL_INTERVAL_MS = 1000;

/** The peer waits one second for the others, and answers within three in any case. */
const REQUEST_TIMEOUT_MS = 5000;

const trends = [new Trend("writes"), new Trend("reads")];
let polling = false;
let timer;
let lastResponseAt;

/** Starts or stops polling. */
export function setPolling(begin) {
  if (begin !== polling) {
    polling = begin;
    clearTimeout(timer);
    if (begin) {
      document.title = "Cairn";
      byId("cluster-view").classList.add("stale");
      poll();
    }
  }
}

async function poll() {
  try {
    const response = await fetch("cluster", { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
    if (!response.ok) {
      throw new Error(await response.text());
    }
    show(await response.json());
    lastResponseAt = Date.now();
    byId("cluster-view").classList.remove("stale");
  } catch {
    showUnreachable();
  }
  // If the view was hidden and shown again during the request, a second poll has started. Keep only one timer.
  clearTimeout(timer);
  if (polling) {
    timer = setTimeout(poll, POLL_INTERVAL_MS);
  }
}

function showUnreachable() {
  byId("cluster-view").classList.add("stale");
  showHeadline("This peer does not respond");
  const seen = lastResponseAt ? `The data below is ${span(Date.now() - lastResponseAt)} old. ` : "";
  setText(byId("outlook"), `${seen}This page retries every second. You can also open the status page of another peer.`);
}

function show(cluster) {
  const members = cluster.members.sort((a, b) => nameOf(a).localeCompare(nameOf(b), "en", { numeric: true }));
  noteFetches(members);
  const [headline, outlook] = verdict(members);
  showHeadline(headline);
  setText(byId("outlook"), outlook);
  fill(byId("findings"), findings(cluster), "li", setText);
  showFigures(members, members.find((member) => member.id === cluster.asked_id));
  fill(byId("peers"), members, "tr", (row, member) => showPeer(row, member, members));
  showRaftLogs(members);
  showTransfers(members);
}

/** A response may arrive after the user has gone to a screen that has its own title. */
function showHeadline(headline) {
  setText(byId("verdict"), headline);
  if (polling) {
    document.title = `${headline} – Cairn`;
  }
}

/** A peer that joins reports no status until it has a snapshot, so only the sender reports that transfer. */
function noteFetches(members) {
  const sent = members.flatMap((member) => member.overview?.status.transfers ?? []).filter((transfer) => transfer.sending);
  // A wiped peer shares its name with the member that it replaces, which must not appear to fetch the snapshot too.
  const unreported = sent.filter((transfer) => !members.some(({ id, overview }) => overview && id === transfer.peer_id));
  for (const member of members.filter(({ overview }) => !overview)) {
    member.incoming = unreported.find((transfer) => transfer.peer_name === member.name);
    if (member.incoming) {
      member.silence = "is fetching a snapshot";
    }
  }
}

function showFigures(members, asked) {
  showMachine(members, leaderOf(members));
  for (const trend of trends) {
    const now = trend.add(members);
    if (now) {
      setText(byId(trend.kind), number(now.rate));
      const most = now.most ? `, p99 ≤ ${duration(now.most)}` : "";
      setText(byId(`${trend.kind}-took`), now.mean === undefined ? "no requests" : `mean ${duration(now.mean)}${most}`);
      byId(`${trend.kind}-trend`).firstElementChild.setAttribute("points", trend.line());
    }
  }
  const status = (leaderOf(members) ?? asked).overview?.status;
  if (status) {
    setText(byId("revision"), number(status.revision));
    setText(byId("compacted"), status.compact_revision > 0 ? `compacted at ${number(status.compact_revision)}` : "not compacted");
    setText(byId("term"), number(status.term));
    setText(byId("commit"), `${number(status.commit)} Raft log entries committed`);
    showUserData(status.user_data ?? {});
    showChecks(status.checks);
  }
}

function showChecks(checks) {
  byId("check-figure").hidden = !checks;
  if (checks) {
    setText(byId("check-age"), checks.age_ms < 0 ? "none yet" : `${span(checks.age_ms)} ago`);
    setText(byId("check-schedule"), checks.interval_ms > 0 ? `runs every ${span(checks.interval_ms)}` : "not scheduled");
  }
}

function showUserData({ logs = 0, records = 0, record_bytes = 0, machine_keys = 0, timers = 0, machine_bytes = 0 }) {
  byId("logs-figure").hidden = Number(logs) === 0;
  setText(byId("log-count"), number(logs));
  setText(byId("log-records"), `${plural(records, "record")}, ${bytes(record_bytes)}`);
  byId("machine-figure").hidden = Number(machine_bytes) === 0;
  setText(byId("machine-bytes"), bytes(machine_bytes));
  setText(byId("machine-rows"), `${plural(machine_keys, "key")}, ${plural(timers, "timer")}`);
}

function showPeer(row, member, members) {
  const overview = member.overview;
  row.className = overview ? (member === leaderOf(members) ? "leader" : "") : "silent";
  const cells = overview ? cellsOf(overview, member) : [["Role", member.silence]];
  cells.push(["If it fails", effectOfFailure(member, members)]);
  if (row.firstElementChild?.tagName !== "TH") {
    row.append(element("th", { scope: "row" }, element("span"), element("small")));
  }
  const [name, about] = row.firstElementChild.children;
  setText(name, nameOf(member));
  setText(about, overview ? `${overview.status.cairn_version}, up ${span(overview.uptime_ms)}` : "");
  while (row.children.length > cells.length + 1) {
    row.lastElementChild.remove();
  }
  while (row.children.length < cells.length + 1) {
    row.append(element("td"));
  }
  cells.forEach((cell, i) => showCell(row.children[i + 1], cell, overview ? 1 : 8));
}

function showCell(cell, [label, text, part], columns) {
  setText(cell, text);
  cell.dataset.label = label;
  cell.colSpan = label === "Role" ? columns : 1;
  if (part === undefined) {
    delete cell.dataset.part;
  } else {
    cell.dataset.part = "";
    cell.style.setProperty("--part", `${Math.round(100 * Math.min(1, part))}%`);
  }
}

/**
 * Returns the cells of a peer's row. Each has a label, a text and, if there is a limit, the used fraction from 0 to 1.
 */
function cellsOf(overview, member) {
  const status = overview.status;
  const role = status.role === "LISTENER" ? (member.voter ? "joining" : "learner") : status.role.toLowerCase();
  const used = (some, all) => (Number(all) > 0 ? Number(some) / Number(all) : 0);
  const disk = status.disk;
  const certificates = Object.values(overview.certificate_days_left);
  return [
    ["Role", status.ready ? role : `${role}, not ready`],
    ["Lag", status.lag === "0" ? "none" : `${number(status.lag)} ${status.lag === "1" ? "entry" : "entries"}`],
    ["Revision", number(status.revision)],
    ["Snapshot", status.snapshot_index === "0" ? "none yet" : `${span(status.snapshot_age_ms)} ago`],
    ["Raft log", `${bytes(status.raft_log_bytes)} of ${bytes(status.raft_log_max_bytes)}`, used(status.raft_log_bytes, status.raft_log_max_bytes)],
    ["Data", `${bytes(overview.db_in_use_bytes)} of ${bytes(overview.db_max_bytes)}`, used(overview.db_in_use_bytes, overview.db_max_bytes)],
    ["Disk", `${bytes(disk.free_bytes)} free`, 1 - used(disk.free_bytes, disk.total_bytes)],
    ["Certificates", certificates.length === 0 ? "no TLS" : `${Math.floor(Math.min(...certificates))} days left`],
  ];
}

/** Shows the snapshot transfers. Both ends report a transfer, and the receiver's figures are more accurate. */
function showTransfers(members) {
  const all = new Map();
  for (const member of members) {
    for (const transfer of member.overview?.status.transfers ?? []) {
      const [from, to] = transfer.sending ? [member.id, transfer.peer_id] : [transfer.peer_id, member.id];
      if (!transfer.sending || !all.has(`${from} ${to}`)) {
        const [sender, receiver] = transfer.sending ? [nameOf(member), transfer.peer_name] : [transfer.peer_name, nameOf(member)];
        all.set(`${from} ${to}`, { ...transfer, sender, receiver });
      }
    }
  }
  byId("transfers-part").hidden = all.size === 0;
  fill(byId("transfers"), [...all.values()], "li", showTransfer);
}

function showTransfer(item, transfer) {
  if (!item.firstElementChild) {
    item.append(element("progress"), element("span"));
  }
  const [bar, text] = item.children;
  bar.max = Math.max(1, transfer.total_bytes);
  bar.value = transfer.bytes;
  const left = transfer.eta_ms < 0 ? "" : `, ${span(transfer.eta_ms)} left`;
  setText(text, `${transfer.sender} to ${transfer.receiver}: ${bytes(transfer.bytes)} of ${bytes(transfer.total_bytes)}, ${bytes(transfer.bytes_per_second)}/s${left}`);
}
