// The peers under test, from the arguments PLAYWRIGHT NAME=CLIENT_PORT...

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

const [directory, ...peers] = process.argv.slice(2);

export const playwright = directory;
export const ports = new Map(peers.map((peer) => peer.split("=")));
export const address = (name) => `http://127.0.0.1:${ports.get(name)}/`;
export const base64 = (value) => Buffer.from(value).toString("base64");
export const times = (count, make) => Array.from({ length: count }, (_, i) => make(i + 1));

/** Calls the JSON API of n1 directly, without the browser. */
export async function call(path, request, token) {
  const response = await fetch(`${address("n1")}v3/${path}`, { method: "POST", body: JSON.stringify(request), headers: token ? { Authorization: token } : {} });
  const text = await response.text();
  assert.equal(response.status, 200, `${path}: ${text}`);
  return JSON.parse(text);
}

export const put = (key, value) => call("kv/put", { key: base64(key), value: base64(value) });

export const append = (log, ...values) => call("log/append", { log, records: values.map(base64) });

export const kill = (name, signal = "SIGKILL") => process.kill(Number(readFileSync(`${process.env.CAIRN_DATA}/${name}.pid`, "utf8")), signal);
