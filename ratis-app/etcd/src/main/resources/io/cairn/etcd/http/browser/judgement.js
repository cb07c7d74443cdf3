// What follows from the status of all peers, in words: who leads, what needs attention, and what would happen without a peer.
// `cairn doctor` says the same, with more advice.

import { bytes, number, plural, span } from "./elements.js";

/** Of a bound: high enough not to cry wolf, low enough to leave time. */
const ALMOST = 0.9;

/** Committed entries; a peer refuses writes of its own clients when it is so far behind. */
const LAG_MAX = 5000;

/** From then on the log of the peer warns, too. */
const CERTIFICATE_DAYS = 14;

/** A peer may be down for maintenance during one. */
const MISSED_CHECKS = 2;

export const nameOf = (member) => member.name || BigInt(member.id).toString(16);

const statusOf = (member) => member.overview?.status;

/** The peer that leads, if it responded; a deposed one may not know it yet, and has a lower term. */
export function leaderOf(members) {
  const leading = members.filter((member) => statusOf(member)?.role === "LEADER");
  return leading.sort((a, b) => statusOf(b).term - statusOf(a).term)[0];
}

/** Whether anybody knows a leader, and who that is: "0" for nobody. */
function leaderId(members) {
  const statuses = members.map(statusOf).filter((status) => status && status.leader_id !== "0");
  return statuses.sort((a, b) => b.term - a.term)[0]?.leader_id ?? "0";
}

/** In one sentence each: who leads, and what to expect. */
export function verdict(members) {
  const voters = members.filter((member) => member.voter).length;
  const responding = members.filter(statusOf).length;
  const summary = `${responding} of ${plural(members.length, "peer")} ${responding === 1 ? "responds" : "respond"}`;
  const id = leaderId(members);
  if (id === "0") {
    const majority = Math.floor(voters / 2) + 1;
    return ["No leader: writes are unavailable", `${summary}. ${voters === 0 ? "The cluster has not formed yet." : `A majority, ${majority} of ${voters}, must reach each other.`}`];
  }
  const leader = leaderOf(members);
  if (!leader || leader.id !== id) {
    const named = members.find((member) => member.id === id);
    return [`The leader${named ? ` ${nameOf(named)}` : ""} is unreachable from this peer`, `${summary}.`];
  }
  return [`${nameOf(leader)} leads`, `${summary}. ${outlook(statusOf(leader).tolerated_failures, voters)}`];
}

function outlook(tolerated, voters) {
  if (voters === 1) {
    return "There is no other peer to take over.";
  }
  return tolerated === 0 ? "Writes stop when one more peer fails." : `Writes go on if ${tolerated === 1 ? "any one peer fails" : `any ${tolerated} peers fail`}.`;
}

/** What would happen if this peer went away now. */
export function without(member, members) {
  const leader = leaderOf(members);
  if (!leader) {
    return "";
  }
  if (!member.voter) {
    return "writes go on";
  }
  if (!statusOf(member)) {
    return "as now";
  }
  if (statusOf(leader).tolerated_failures === 0) {
    return "writes stop";
  }
  return member === leader ? "another peer leads" : "writes go on";
}

/** Sentences about what somebody should look at. */
export function findings(cluster) {
  const members = cluster.members;
  const led = leaderId(members) !== "0";
  const found = members.flatMap((member) => (member.overview ? findingsOf(member.overview, led) : [member.silence]).map((text) => `${nameOf(member)} ${text}`));
  const alarms = cluster.alarms.map((alarm) =>
    alarm === "CORRUPT" ? "Writes are refused because peers had different data and no majority agreed (alarm CORRUPT): start every peer, then see cairn doctor" : `Writes are refused for lack of space (alarm ${alarm}): see cairn doctor`,
  );
  const versions = new Set(members.map(statusOf).filter(Boolean).map((status) => status.cairn_version));
  return [...alarms, ...found, ...overdueCheck(leaderOf(members)?.overview.status.checks), ...(versions.size > 1 ? [`Not all peers run the same version: ${[...versions].join(", ")}`] : [])];
}

function overdueCheck(checks) {
  const overdue = checks?.interval_ms > 0 && (checks.age_ms < 0 ? checks.incomplete > MISSED_CHECKS : checks.age_ms > MISSED_CHECKS * checks.interval_ms);
  return overdue ? ["The full check of the data is overdue: cairn check says why"] : [];
}

/** Without a leader nobody can be ready, and that is said already. */
function findingsOf(overview, led) {
  const { status, certificate_days_left: days } = overview;
  const found = [];
  if (!status.ready && led) {
    found.push(`is not ready: ${status.reason}`);
  }
  if (Number(status.lag) > LAG_MAX) {
    found.push(`is ${number(status.lag)} entries behind`);
  }
  if (status.repair_age_ms >= 0) {
    found.push(`repaired damaged data ${span(status.repair_age_ms)} ago: check its disk and memory`);
  }
  if (status.checks?.damage) {
    found.push("has damaged data, and no other member to repair it from: see cairn doctor");
  }
  if (status.disk.level !== "ok") {
    found.push(`has ${bytes(status.disk.free_bytes)} left on its disk (level: ${status.disk.level})`);
  }
  if (Number(status.log_bytes) > ALMOST * Number(status.log_max_bytes)) {
    found.push(`has a log of ${bytes(status.log_bytes)}, at most ${bytes(status.log_max_bytes)} are allowed`);
  }
  if (Number(overview.db_max_bytes) > 0 && Number(overview.db_in_use_bytes) > ALMOST * Number(overview.db_max_bytes)) {
    found.push(`has ${bytes(overview.db_in_use_bytes)} of data, its quota is ${bytes(overview.db_max_bytes)}`);
  }
  for (const [port, left] of Object.entries(days).filter(([, left]) => left < CERTIFICATE_DAYS)) {
    found.push(left < 0 ? `has a certificate that has expired, for its ${port} port` : `has a certificate that expires in ${span(left * 86400e3)}, for its ${port} port`);
  }
  return found;
}
