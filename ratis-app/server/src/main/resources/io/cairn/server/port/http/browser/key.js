// The screen that shows one key, with the values that it had before.

import { call, keysChange } from "./api.js";
import { field, pager, searchForm } from "./controls.js";
import { number } from "./elements.js";
import { isCompacted } from "./failures.js";
import { html, nothing } from "./lit-html.js";
import { BadInput, href, keyOf, wholeNumber } from "./place.js";
import { decode, whole } from "./values.js";

const PAGE_VERSIONS = 10;
const PAGE_BYTES = 1 << 20;

const nameIn = ({ key, key64 }) => ({ key, key64 });

export const key = {
  tab: "keys",
  title: ({ key, key64 }) => `Key ${key ?? (key64 ? `${key64} (base64)` : "")}`,
  form: (params) => searchForm("key", nameIn(params), field("At revision", "revision", params.revision, "latest")),

  async load(params, { signal, last }) {
    const name = keyOf(params, "key");
    if (!name) {
      throw new BadInput("The link names no key.");
    }
    const revision = params.revision && wholeNumber(params.revision, "revision");
    const { header } = await call("kv/range", { key: name, keys_only: true }, signal);
    try {
      return { name, revision: header.revision, ...(await stateAt(name, revision ?? header.revision, last, signal)) };
    } catch (failure) {
      if (isCompacted(failure)) {
        return { name, revision: header.revision, history: { versions: [], compacted: true } };
      }
      throw failure;
    }
  },

  changes: ({ name, revision }, signal) => keysChange({ key: name }, revision, signal),

  render(params, { revision, exists, deletedAt, history: { versions, older, compacted } }) {
    return html`${exists === false ? html`<p id="absent">${absence(params, revision, deletedAt)}</p>` : nothing}
      ${older || params.revision ? pager({ Older: older && href("key", { ...nameIn(params), revision: older }), Latest: params.revision && href("key", nameIn(params)) }) : nothing}
      <ul id="history">${versions.map(version)}</ul>
      ${compacted ? html`<p id="compacted-history">Older values were compacted.</p>` : nothing}`;
  },
};

function absence(params, revision, deletedAt) {
  if (params.revision) {
    return "This key did not exist at that revision.";
  }
  return deletedAt ? `This key does not exist. It had these values until revision ${number(deletedAt)} deleted it.` : `This key does not exist. If it was deleted, enter a revision below ${number(revision)} to see its values.`;
}

const keyAt = async (name, revision, signal) => (await call("kv/range", { key: name, revision: `${revision}`, keys_only: true }, signal)).kvs?.[0];

/** A key that is deleted while it is shown keeps its history. */
async function stateAt(name, revision, last, signal) {
  const kv = await keyAt(name, revision, signal);
  const shown = last?.history.versions[0];
  if (kv) {
    return { exists: true, history: kv.mod_revision === shown?.mod_revision ? last.history : await historyOf(name, revision, signal) };
  }
  if (!last?.exists) {
    return { exists: false, deletedAt: last?.deletedAt, history: last?.history ?? { versions: [] } };
  }
  const deletedAt = await deletionOf(name, shown, BigInt(last.revision), BigInt(revision), signal);
  return { exists: false, deletedAt, history: await historyOf(name, `${deletedAt - 1n}`, signal) };
}

/** Bisects the revisions between one at which the key existed and one at which it did not. */
async function deletionOf(name, kv, present, absent, signal) {
  while (absent - present > 1n) {
    const middle = (present + absent) / 2n;
    const isPresent = (await keyAt(name, middle, signal))?.create_revision === kv?.create_revision;
    [present, absent] = isPresent ? [middle, absent] : [present, middle];
  }
  return absent;
}

/** Reads one page of versions, from the revision back to the creation of the key. */
async function historyOf(name, revision, signal) {
  const versions = [];
  for (let size = 0; revision && versions.length < PAGE_VERSIONS && size < PAGE_BYTES; ) {
    try {
      const [kv] = (await call("kv/range", { key: name, revision }, signal)).kvs;
      versions.push({ ...kv, value: decode(kv.value) });
      size += versions.at(-1).value.raw.length;
      revision = kv.version === "1" ? undefined : `${BigInt(kv.mod_revision) - 1n}`;
    } catch (failure) {
      if (isCompacted(failure)) {
        return { versions, compacted: true };
      }
      throw failure;
    }
  }
  return { versions, older: revision };
}

function version(kv) {
  const lease = kv.lease ? `, lease ${BigInt(kv.lease).toString(16)}` : "";
  return html`<li><h3>Version ${number(kv.version)}, ${kv.version === "1" ? "created" : "modified"} at revision ${number(kv.mod_revision)}${lease}</h3>${whole(kv.value, `revision-${kv.mod_revision}`)}</li>`;
}
