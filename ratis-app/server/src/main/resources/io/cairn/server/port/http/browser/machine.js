// The state machine's active code and its calls, in the Cluster view.

import { byId, duration, fill, number, setText } from "./elements.js";

const ALL = (a, b) => a + b;

/** Every peer runs each command and timer, so the highest count stands for the cluster. A query runs on one peer. */
function combined(machines) {
  const byName = Map.groupBy(machines.flatMap(({ calls }) => calls), ({ kind, name }) => `${kind} ${name}`);
  return [...byName.keys()].sort().map((key) => {
    const rows = byName.get(key);
    return rows[0].kind === "query" ? rows : [rows.reduce((most, row) => (Number(row.calls) > Number(most.calls) ? row : most))];
  });
}

function cellsOf(rows) {
  const sum = (field) => rows.map((row) => Number(row[field])).reduce(ALL);
  const codes = Map.groupBy(rows.flatMap(({ rejections }) => Object.entries(rejections)), ([code]) => code);
  const rejections = [...codes].sort().map(([code, counts]) => `${number(counts.map(([, count]) => Number(count)).reduce(ALL))} ${code}`.trim());
  const mean = duration(sum("total_micros") / Math.max(1, sum("calls")));
  return [rows[0].name || "without a name", rows[0].kind, number(sum("calls")), mean, rejections.join(", ") || "none", number(sum("failures"))];
}

function showCells(row, texts) {
  const labels = [...byId("machine-calls").previousElementSibling.querySelectorAll("th")];
  fill(row, [...texts.entries()], "td", (cell, [i, text]) => {
    cell.dataset.label = labels[i].textContent;
    setText(cell, text);
  });
}

export function showMachine(members, leader) {
  const machines = members.map(({ overview }) => overview?.machine).filter(Boolean);
  byId("machine-part").hidden = machines.length === 0;
  if (machines.length > 0) {
    const { name, version, checksum, counters } = leader?.overview?.machine ?? machines[0];
    setText(byId("machine-code"), `${name}, version ${version}, ${checksum ? `code ${checksum}` : "embedded"}. Calls since the peers started:`);
    fill(byId("machine-calls"), combined(machines).map(cellsOf), "tr", showCells);
    fill(byId("machine-counters"), Object.entries(counters).sort(), "li", (item, [counter, count]) => setText(item, `${counter}: ${number(count)}`));
  }
}
