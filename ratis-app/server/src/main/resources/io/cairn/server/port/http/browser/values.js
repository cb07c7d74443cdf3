// Shows keys and values so that text, JSON, binary data and nothing at all cannot be mistaken for each other.

import { fromBase64, hex, textOf } from "./bytes.js";
import { bytes, plural } from "./elements.js";
import { html } from "./lit-html.js";

const PREVIEW_CHARS = 200;

/** A browser would take seconds to lay out more. */
const HEX_BYTES_MAX = 64 * 1024;

/** Deeper JSON is not indented further, so that its text cannot grow quadratically. */
const INDENTS_MAX = 20;

const INVISIBLE = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

export const badge = (text) => html`<span class="badge">${text}</span>`;

export function decode(base64) {
  const raw = fromBase64(base64);
  return { raw, text: textOf(raw) };
}

/** Returns the value on one line, cut off after `limit` characters. */
export function oneLine({ raw, text }, limit = PREVIEW_CHARS) {
  if (raw.length === 0) {
    return badge("empty");
  }
  if (text && /^ +$/.test(text)) {
    return badge(plural(text.length, "space"));
  }
  const whole = text ?? hex(raw.subarray(0, limit));
  const parts = whole.slice(0, limit).split(/([\n\r\t])/).map((part) => (Object.hasOwn(INVISIBLE, part) ? badge(INVISIBLE[part]) : part));
  return html`${text === undefined ? badge("binary") : ""}<bdi>${parts}</bdi>${whole.length > limit ? "…" : ""}`;
}

export const keyName = (base64) => oneLine(decode(base64), Infinity);

/** Returns the whole value, and a button that saves its exact bytes under the file name. */
export function whole({ raw, text }, fileName) {
  if (raw.length === 0) {
    return html`<small>The value is empty.</small>`;
  }
  const json = text && indented(text);
  const binary = raw.length > HEX_BYTES_MAX ? `binary, the first ${bytes(HEX_BYTES_MAX)} in hexadecimal` : "binary, in hexadecimal";
  return html`<pre tabindex="0">${json ?? text ?? hex(raw.subarray(0, HEX_BYTES_MAX))}</pre>
    <small>${bytes(raw.length)}, ${json ? "JSON, indented" : text ? "text" : binary} <button type="button" @click=${() => save(raw, fileName)}>Download</button></small>`;
}

/** Indents a JSON object or array. It works on the tokens, because parsing would round large numbers and drop repeated names. */
function indented(text) {
  if (!/^\s*[{[]/.test(text) || !isJson(text)) {
    return undefined;
  }
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.min(depth, INDENTS_MAX))}`;
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*}|\[\s*]|[{}[\],:]|\s+/g, (token) => {
    switch (token) {
      case "{":
      case "[":
        depth++;
        return token + newLine();
      case "}":
      case "]":
        depth--;
        return newLine() + token;
      case ",":
        return token + newLine();
      case ":":
        return ": ";
      default:
        return token.trim();
    }
  });
}

function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function save(raw, download) {
  const url = URL.createObjectURL(new Blob([raw], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href: url, download }).click();
  URL.revokeObjectURL(url);
}
