// Sends the requests of a hundred open pages, without a browser.

import assert from "node:assert/strict";
import { Agent, get } from "node:http";

const PAGES = 100;
const POLLS = 3;
const POLL_INTERVAL_MS = 1000;

function request(agent, address) {
  return new Promise((resolve, reject) => {
    get(`${address}cluster`, { agent, timeout: 10_000 }, async (response) => {
      const parts = await response.toArray();
      resolve({ status: response.statusCode, body: Buffer.concat(parts).toString() });
    }).on("error", reject).on("timeout", () => reject(new Error("no response in 10 s")));
  });
}

async function poll(address) {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const responses = [];
  for (let i = 0; i < POLLS; i++) {
    responses.push(await request(agent, address));
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
  }
  agent.destroy();
  return responses;
}

/**
 * Checks that all requests succeed, and that they share responses so that peers are queried at most once per second.
 */
export async function pollFromAHundredPages(address) {
  const began = performance.now();
  const responses = (await Promise.all(Array.from({ length: PAGES }, () => poll(address)))).flat();
  const seconds = (performance.now() - began) / 1000;
  assert.deepEqual([...new Set(responses.map((response) => response.status))], [200]);
  const rounds = new Set(responses.map((response) => response.body)).size;
  assert.ok(rounds <= seconds + 1, `${rounds} rounds in ${seconds} s`);
}
