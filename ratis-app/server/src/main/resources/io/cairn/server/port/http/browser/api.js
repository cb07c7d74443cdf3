// The peer's JSON API below /v3/, for keys and users. Keys and values are bytes there, in base64.

/** Reads fail on their own after some seconds when there is no leader. */
const REQUEST_TIMEOUT_MS = 15000;

/** In memory only: whoever closes or reloads the page is logged out. */
let token = "";

export class Refused extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** Throws Refused when the peer says no, and other errors when it says nothing. */
export async function call(path, request) {
  const headers = { "Content-Type": "application/json", ...(token && { Authorization: token }) };
  const response = await fetch(`v3/${path}`, { method: "POST", headers, body: JSON.stringify(request), signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
  const text = await response.text();
  if (!response.ok) {
    throw new Refused(response.status, messageOf(text));
  }
  return JSON.parse(text);
}

function messageOf(text) {
  try {
    return JSON.parse(text).message;
  } catch {
    return text.trim();
  }
}

export async function logIn(name, password) {
  token = "";
  token = (await call("auth/authenticate", { name, password })).token;
}

export function logOut() {
  token = "";
}

export const loggedIn = () => token !== "";

export const toBase64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));

export const fromBase64 = (text = "") => Uint8Array.from(atob(text), (char) => char.charCodeAt(0));

/** As the first key: there is none before it. As the end of a range: there is none. */
export const NUL = "AA==";

/** All keys that begin so. No byte of UTF-8 is 255, so the last one can be raised. */
export function rangeOf(prefix) {
  const key = new TextEncoder().encode(prefix);
  if (key.length === 0) {
    return { key: NUL, range_end: NUL };
  }
  const end = key.slice();
  end[end.length - 1]++;
  return { key: toBase64(key), range_end: toBase64(end) };
}

/** Text if it is, else its bytes in hexadecimal. What was cut off may end within a letter. */
export function readable(bytes, cutOff = false) {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes, { stream: cutOff });
    if (!/[\x00-\x08\x0e-\x1f]/.test(text)) {
      return text;
    }
  } catch {
    // Then it is no text.
  }
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");
}
