// Client for the peer's JSON API under /v3/. Every function takes the AbortSignal of the screen that needs its result.

/** A peer without a quorum holds a linearizable read until this deadline. */
const PEER_TIMEOUT = "4S";

/** A peer that has not begun its response by now is frozen or unreachable. */
const ANSWER_TIMEOUT_MS = 5000;

/** Leaves time to transfer a large response. */
const REQUEST_TIMEOUT_MS = 15000;

/** The token is kept only in memory, so closing or reloading the page logs the user out. */
let token = "";

export function setToken(value) {
  token = value;
}

/** An error that the peer returned. `code` is its gRPC status code, and `reason` names some of Cairn's own errors. */
export class ApiError extends Error {
  constructor({ code, message, reason }) {
    super(message);
    this.code = code;
    this.reason = reason;
  }
}

/** The peer did not respond. */
export class NoResponse extends Error {}

function send(path, request, signal) {
  const headers = { "Grpc-Timeout": PEER_TIMEOUT, ...(token && { Authorization: token }) };
  return fetch(path, { headers, signal, ...(request && { method: "POST", body: JSON.stringify(request) }) });
}

async function receive(path, request, signal) {
  let response, text;
  const silence = new AbortController();
  const timer = setTimeout(() => silence.abort(), ANSWER_TIMEOUT_MS);
  try {
    response = await send(path, request, AbortSignal.any([signal, silence.signal, AbortSignal.timeout(REQUEST_TIMEOUT_MS)]));
    clearTimeout(timer);
    text = await response.text();
  } catch (cause) {
    throw new NoResponse("no response", { cause });
  }
  if (response.ok) {
    return JSON.parse(text);
  }
  throw new ApiError(response.headers.get("Content-Type")?.includes("json") ? JSON.parse(text) : { message: text.trim() });
}

export const call = (path, request, signal) => receive(`v3/${path}`, request, signal);

export const get = (path, signal) => receive(path, undefined, signal);

/** Resolves once a stream contains the text, and rejects if the stream ends first. */
async function streams(text, path, request, signal) {
  const response = await send(`v3/${path}`, request, signal);
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let seen = ""; !seen.includes(text); ) {
    const { value, done } = await reader.read();
    if (done) {
      throw new NoResponse("the stream has ended");
    }
    seen = seen.slice(-text.length) + value;
  }
}

/** Resolves once a key of the range has changed after the revision. */
export const keysChange = (range, revision, signal) => streams('"events":', "watch", { create_request: { ...range, start_revision: `${BigInt(revision) + 1n}` } }, signal);

/** Resolves once the source has a record after the sequence number. */
export const recordArrives = (source, after, signal) => streams("data:", `log/follow?${new URLSearchParams({ ...source, after, checked: after })}`, undefined, signal);
