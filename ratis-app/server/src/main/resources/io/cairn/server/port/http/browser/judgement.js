// What follows from the status of all peers, in words: who leads, what needs attention, and what would happen without a peer.
// Each peer judges its own health, by the rules that `cairn doctor` and the alerts use too.

import { plural } from "./elements.js";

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
  const found = members.flatMap((member) => (member.overview ? findingsOf(member.overview.status, led) : [member.silence]).map((text) => `${nameOf(member)} ${text}`));
  const alarms = cluster.alarms.map((alarm) =>
    alarm === "CORRUPT" ? "Writes are refused because peers had different data and no majority agreed (alarm CORRUPT): start every peer, then see cairn doctor" : `Writes are refused for lack of space (alarm ${alarm}): see cairn doctor`,
  );
  const versions = new Set(members.map(statusOf).filter(Boolean).map((status) => status.cairn_version));
  return [...alarms, ...found, ...overdue(members.map(statusOf).filter(Boolean)), ...(versions.size > 1 ? [`Not all peers run the same version: ${[...versions].join(", ")}`] : [])];
}

const concernsCluster = (finding) => finding.overdue_age_ms !== undefined;

/** What all responding peers that do not abstain find overdue, in the words of the one that knows of the most recent. */
function overdue(statuses) {
  const all = statuses.flatMap((status) => status.findings.filter(concernsCluster)).sort((a, b) => a.overdue_age_ms - b.overdue_age_ms);
  return [...new Set(all.map((finding) => finding.rule))]
    .map((rule) => all.filter((finding) => finding.rule === rule))
    .filter((same) => same.length === statuses.filter((status) => !status.abstentions.includes(same[0].rule)).length)
    .map(([{ problem }]) => `${problem[0].toUpperCase()}${problem.slice(1)}: see cairn doctor`);
}

/** Without a leader nobody can be ready, and that is said already. */
function findingsOf(status, led) {
  const own = status.findings.filter((finding) => !concernsCluster(finding)).map((finding) => finding.problem);
  return !status.ready && led ? [`is not ready: ${status.reason}`, ...own] : own;
}
