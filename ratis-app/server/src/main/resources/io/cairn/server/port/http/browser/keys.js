// The screen that lists keys.

import { call, keysChange } from "./api.js";
import { NUL, fromBase64, rangeOf, textOf, toBase64 } from "./bytes.js";
import { field, forwardPager, searchForm, table } from "./controls.js";
import { number, plural } from "./elements.js";
import { isDenied } from "./failures.js";
import { html, nothing } from "./lit-html.js";
import { readableRanges } from "./login.js";
import { href, keyOf, keyParam } from "./place.js";
import { keyName } from "./values.js";

const PAGE_KEYS = 100;

export const keys = {
  tab: "keys",
  title: () => "Keys",
  form: (params) => searchForm("keys", {}, field("Key prefix", "prefix", params.prefix)),

  async load(params, { signal, user }) {
    const allowed = user ? await readableRanges(user, signal) : [];
    const range = rangeAt(params, allowed);
    const page = { ...range, key: keyOf(params, "start") ?? range.key };
    try {
      const { kvs = [], count = 0, more, header } = await call("kv/range", { ...page, limit: PAGE_KEYS, keys_only: true }, signal);
      return { allowed, page, kvs, count, more, revision: header.revision };
    } catch (failure) {
      if (isDenied(failure) && allowed.length > 0) {
        return { allowed, denied: true };
      }
      throw failure;
    }
  },

  changes: ({ page, revision }, signal) => page && keysChange(page, revision, signal),

  render(params, { allowed, denied, ...found }) {
    return html`${allowed.length === 0 ? nothing : html`<p id="allowed">Readable ranges: ${allowed.map(rangeLink)}</p>`}
      ${denied ? html`<p id="denied" role="alert">You do not have permission to read all of this.</p>` : list(params, found)}`;
  },
};

function list(params, { kvs, count, more }) {
  const { start, start64, ...search } = params;
  const next = more && href("keys", { ...search, ...keyParam("start", toBase64([...fromBase64(kvs.at(-1).key), 0])) });
  const cells = (kv) => [html`<a class="name" href=${href("key", keyParam("key", kv.key))}>${keyName(kv.key)}</a>`, number(kv.version), number(kv.mod_revision)];
  return html`<p id="found">${kvs.length === 0 ? "No keys." : `${plural(kvs.length, "key")}${more ? `, and ${number(count - kvs.length)} more` : ""}`}</p>
    ${forwardPager(href("keys", search), href("keys", params), next)} ${table("key-list", ["Key", "Version", "Modified at revision"], kvs, (kv) => kv.key, cells)}`;
}

/** Without a search, a user who cannot read all keys sees the first readable range. */
function rangeAt(params, [first]) {
  if (keyOf(params, "from")) {
    return { key: keyOf(params, "from"), range_end: keyOf(params, "to") };
  }
  return first && !params.prefix ? { key: first.key ?? NUL, range_end: first.range_end } : rangeOf(params.prefix ?? "");
}

function rangeLink({ key = NUL, range_end: end }) {
  const prefix = textOf(fromBase64(key));
  if (prefix && rangeOf(prefix).range_end === end) {
    return html`<a href=${href("keys", { prefix })}>${keyName(key)}…</a> `;
  }
  const to = end === NUL ? " and all later keys" : end && html` to ${keyName(end)}`;
  return html`<a href=${href("keys", { ...keyParam("from", key), ...(end && keyParam("to", end)) })}>${key === NUL && end === NUL ? "all keys" : html`${keyName(key)}${to}`}</a> `;
}
