// Summarizes the status of all peers as text: the leader, the problems, and the effect of each peer's failure. Each
// peer evaluates its own health, with the same rules that `cairn doctor` and the alerts use.

import { plural } from "./elements.js";

export const nameOf = (member) => member.name || BigInt(member.id).toString(16);

const statusOf = (member) => member.overview?.status;

/** Returns the leader, if it responded. A deposed leader may still report that role, but has a lower term. */
export function leaderOf(members) {
  const leading = members.filter((member) => statusOf(member)?.role === "LEADER");
  return leading.sort((a, b) => statusOf(b).term - statusOf(a).term)[0];
}

/** Returns the ID of the leader with the highest term that any peer knows, or "0" if no peer knows a leader. */
function leaderId(members) {
  const statuses = members.map(statusOf).filter((status) => status && status.leader_id !== "0");
  return statuses.sort((a, b) => b.term - a.term)[0]?.leader_id ?? "0";
}

export function responders(members) {
  const responding = members.filter(statusOf).length;
  return `${responding} of ${plural(members.length, "peer")} ${responding === 1 ? "responds" : "respond"}`;
}

const majorityOf = (voters) => Math.floor(voters / 2) + 1;

/** Returns whether a majority of the voters responds. */
export function hasQuorum(members) {
  const voters = members.filter((member) => member.voter);
  return voters.filter(statusOf).length >= majorityOf(voters.length);
}

/** Returns the headline, which names the leader, and a line about the cluster's fault tolerance. */
export function verdict(members) {
  const voters = members.filter((member) => member.voter).length;
  const summary = responders(members);
  const id = leaderId(members);
  if (id === "0") {
    return ["No leader: writes are unavailable", `${summary}. ${voters === 0 ? "The cluster has not formed yet." : `Electing a leader requires ${majorityOf(voters)} of ${plural(voters, "voter")}.`}`];
  }
  const leader = leaderOf(members);
  if (!leader || leader.id !== id) {
    const named = members.find((member) => member.id === id);
    return [`The leader${named ? ` ${nameOf(named)}` : ""} is unreachable from this peer`, `${summary}.`];
  }
  return [`${nameOf(leader)} is the leader`, `${summary}. ${outlook(toleratedFailures(members, leader), voters)}`];
}

/** The leader may not have noticed yet that a voter is gone. The result is negative without a quorum. */
function toleratedFailures(members, leader) {
  const voters = members.filter((member) => member.voter);
  return Math.min(statusOf(leader).tolerated_failures, voters.filter(statusOf).length - majorityOf(voters.length));
}

function outlook(tolerated, voters) {
  if (tolerated < 0) {
    return `Writes require ${majorityOf(voters)} of ${plural(voters, "voter")}.`;
  }
  if (voters === 1) {
    return "There is no other peer to take over.";
  }
  return tolerated === 0 ? "The cluster loses its quorum if one more voter fails." : `The cluster tolerates the failure of ${plural(tolerated, "voter")}.`;
}

/** Describes what would happen if this peer failed now. */
export function effectOfFailure(member, members) {
  const leader = leaderOf(members);
  if (!leader) {
    return "";
  }
  if (!member.voter) {
    return "writes continue";
  }
  if (!statusOf(member)) {
    return "no change";
  }
  if (toleratedFailures(members, leader) <= 0) {
    return "writes stop";
  }
  return member === leader ? "new leader is elected" : "writes continue";
}

/** Returns one sentence for each problem that needs an operator's attention. */
export function findings(cluster) {
  const members = cluster.members;
  const led = leaderId(members) !== "0";
  const found = members.flatMap((member) => (member.overview ? findingsOf(member.overview.status, led) : [member.silence]).map((text) => `${nameOf(member)} ${text}`));
  const alarms = cluster.alarms.map((alarm) =>
    alarm === "CORRUPT" ? "Writes are rejected because the peers' data diverged and no majority agreed (alarm CORRUPT). Start every peer, then run cairn doctor" : `Writes are rejected for lack of space (alarm ${alarm}). Run cairn doctor`,
  );
  const versions = new Set(members.map(statusOf).filter(Boolean).map((status) => status.cairn_version));
  return [...alarms, ...found, ...overdue(members.map(statusOf).filter(Boolean)), ...(versions.size > 1 ? [`Not all peers run the same version: ${[...versions].join(", ")}`] : [])];
}

const concernsCluster = (finding) => finding.overdue_age_ms !== undefined;

/**
 * Returns the overdue tasks, such as backups, that all responding peers report, not counting peers that abstain. The
 * text comes from the peer with the most recent information.
 */
function overdue(statuses) {
  const all = statuses.flatMap((status) => status.findings.filter(concernsCluster)).sort((a, b) => a.overdue_age_ms - b.overdue_age_ms);
  return [...new Set(all.map((finding) => finding.rule))]
    .map((rule) => all.filter((finding) => finding.rule === rule))
    .filter((same) => same.length === statuses.filter((status) => !status.abstentions.includes(same[0].rule)).length)
    .map(([{ problem }]) => `${problem[0].toUpperCase()}${problem.slice(1)}. Run cairn doctor`);
}

/** Returns a peer's own problems. Without a leader no peer is ready, which the headline already explains. */
function findingsOf(status, led) {
  const own = status.findings.filter((finding) => !concernsCluster(finding)).map((finding) => finding.problem);
  return !status.ready && led ? [`is not ready: ${status.reason}`, ...own] : own;
}
