// What a hundred open pages ask, by plain requests.

import assert from "node:assert/strict";
import { Agent, get } from "node:http";

const PAGES = 100;
const LOOKS = 3;
const EVERY_MS = 1000;

function ask(agent, address) {
  return new Promise((answered, failed) => {
    get(`${address}cluster`, { agent, timeout: 10_000 }, async (answer) => {
      const parts = await answer.toArray();
      answered({ status: answer.statusCode, body: Buffer.concat(parts).toString() });
    }).on("error", failed).on("timeout", () => failed(new Error("no answer in 10 s")));
  });
}

async function look(address) {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const answers = [];
  for (let i = 0; i < LOOKS; i++) {
    answers.push(await ask(agent, address));
    await new Promise((passed) => setTimeout(passed, EVERY_MS));
  }
  agent.destroy();
  return answers;
}

/** All are answered, and the peers were asked once a second at most: whoever asked in the same second got the same. */
export async function lookAHundredTimes(address) {
  const began = performance.now();
  const answers = (await Promise.all(Array.from({ length: PAGES }, () => look(address)))).flat();
  const seconds = (performance.now() - began) / 1000;
  assert.deepEqual([...new Set(answers.map((answer) => answer.status))], [200]);
  const rounds = new Set(answers.map((answer) => answer.body)).size;
  assert.ok(rounds <= seconds + 1, `${rounds} rounds in ${seconds} s`);
}
