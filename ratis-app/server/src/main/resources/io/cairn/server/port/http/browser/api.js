// Client for the peer's JSON API under /v3/, which encodes keys and values in base64.

/** Longer than the peer's own timeout, so that a read without a leader fails with the peer's error. */
const REQUEST_TIMEOUT_MS = 15000;

/** The token is kept only in memory, so closing or reloading the page logs the user out. */
let token = "";

export class ApiError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** Sends a request. Throws ApiError if the peer returns an error, and other errors if it does not respond. */
export async function call(path, request) {
  const headers = { "Content-Type": "application/json", ...(token && { Authorization: token }) };
  const response = await fetch(`v3/${path}`, { method: "POST", headers, body: JSON.stringify(request), signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
  const text = await response.text();
  if (!response.ok) {
    throw new ApiError(response.status, messageOf(text));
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

/** The zero byte. As the start of a range it is the smallest key, and as the end it means that there is no limit. */
export const NUL = "AA==";

/**
 * Returns the range of all keys with this prefix. UTF-8 never contains the byte 255, so the last byte can be
 * incremented.
 */
export function rangeOf(prefix) {
  const key = new TextEncoder().encode(prefix);
  if (key.length === 0) {
    return { key: NUL, range_end: NUL };
  }
  const end = key.slice();
  end[end.length - 1]++;
  return { key: toBase64(key), range_end: toBase64(end) };
}

/**
 * Returns the bytes as text if they are printable UTF-8, and otherwise in hexadecimal. A value that was cut off may end
 * in the middle of a character.
 */
export function readable(bytes, cutOff = false) {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes, { stream: cutOff });
    if (!/[\x00-\x08\x0e-\x1f]/.test(text)) {
      return text;
    }
  } catch {
    // The bytes are not valid UTF-8.
  }
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");
}
