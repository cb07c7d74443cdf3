// The Keys view, and the login form that it shares with the Logs view. The view is read-only, and the peer enforces the
// user's permissions.

import { NUL, ApiError, call, fromBase64, logIn, logOut, loggedIn, rangeOf, readable, toBase64 } from "./api.js";
import { byId, bytes, element, number, plural, setText } from "./elements.js";
import { showLogs } from "./logs.js";

const PAGE_KEYS = 100;

/** Longer values are truncated, because a browser would take seconds to render them. */
const SHOWN_BYTES = 64 * 1024;

const WRITE_ONLY = "WRITE";

/** The range that is shown, and where each page up to the current one begins. */
let range = rangeOf("");
let starts = [range.key];
let next;

/** Shows the login form if a login is required, and otherwise the keys or the logs. */
export async function openData() {
  const logs = location.hash === "#logs";
  setText(byId("data-heading"), logs ? "Logs" : "Keys");
  await showingErrors(async () => {
    const { enabled } = await call("auth/status", {});
    const login = Boolean(enabled) && !loggedIn();
    byId("login").hidden = !login;
    byId("browser").hidden = login || logs;
    byId("log-browser").hidden = login || !logs;
    if (login) {
      byId("login").elements.user.focus();
    } else {
      await (logs ? showLogs(showingErrors) : showPage());
    }
  });
}

/** Runs an action, and shows the error if it fails. */
async function showingErrors(action) {
  notice("");
  try {
    await action();
  } catch (failure) {
    notice(reason(failure));
    if (failure instanceof ApiError && failure.status === 401) {
      endSession();
    }
  }
}

function reason(failure) {
  if (!(failure instanceof ApiError)) {
    return "This peer does not respond.";
  }
  if (failure.status === 404) {
    return "This port does not serve keys. Open this page on the client port, with the JSON API enabled.";
  }
  if (failure.message.startsWith("CommonName of client")) {
    return "The JSON API does not accept a client certificate that names a user. Use a certificate without a common name, and log in.";
  }
  return failure.message.includes("permission denied") ? "You do not have permission to read all of these keys. Enter a prefix that you can read." : `The request failed: ${failure.message}`;
}

function notice(text) {
  setText(byId("keys-notice"), text);
  byId("keys-notice").hidden = text === "";
}

function showRange(chosen) {
  range = chosen;
  starts = [range.key];
  return showPage();
}

async function showPage() {
  byId("key-list").replaceChildren();
  setText(byId("found"), "");
  byId("pages").hidden = true;
  const found = await call("kv/range", { ...range, key: starts.at(-1), limit: PAGE_KEYS, keys_only: true, serializable: true });
  const keys = found.kvs ?? [];
  const before = (starts.length - 1) * PAGE_KEYS;
  setText(byId("found"), keys.length === 0 ? "No keys." : `${number(before + 1)} to ${number(before + keys.length)} of ${plural(before + Number(found.count), "key")}`);
  byId("key-list").append(...keys.map(entry));
  next = found.more ? toBase64([...fromBase64(keys.at(-1).key), 0]) : undefined;
  byId("pages").hidden = starts.length === 1 && !next;
  byId("previous").disabled = starts.length === 1;
  byId("next").disabled = !next;
}

function entry(kv) {
  const value = element("div");
  const details = element("details", {}, element("summary", { textContent: readable(fromBase64(kv.key)) || "(empty)" }), value);
  details.addEventListener("toggle", () => details.open && showingErrors(() => showValue(kv.key, value)));
  return element("li", {}, details);
}

async function showValue(key, place) {
  const found = await call("kv/range", { key, serializable: true });
  const kv = found.kvs?.[0];
  if (!kv) {
    place.replaceChildren(element("p", { textContent: "This key has been deleted." }));
    return;
  }
  const value = fromBase64(kv.value);
  const cutOff = value.length > SHOWN_BYTES;
  const size = cutOff ? `the first ${bytes(SHOWN_BYTES)} of ${bytes(value.length)}` : bytes(value.length);
  const lease = kv.lease ? `, lease ${BigInt(kv.lease).toString(16)}` : "";
  place.replaceChildren(
    element("small", { textContent: `${size}, version ${kv.version}, created at revision ${kv.create_revision}, modified at revision ${kv.mod_revision}${lease}` }),
    element("pre", { tabIndex: 0, textContent: readable(value.subarray(0, SHOWN_BYTES), cutOff) }),
  );
}

/** Shows one button for each range that the user can read. The root role can read all keys and needs no buttons. */
async function showAllowed(user) {
  const { roles = [] } = await call("auth/user/get", { name: user });
  const granted = roles.includes("root") ? [] : await Promise.all(roles.map((role) => call("auth/role/get", { role })));
  const ranges = granted.flatMap((role) => role.perm ?? []).filter((permission) => permission.permType !== WRITE_ONLY);
  byId("allowed").replaceChildren("Readable ranges: ", ...ranges.map(allowed));
  byId("allowed").hidden = ranges.length === 0;
  range = ranges.length === 0 ? rangeOf("") : spanOf(ranges[0]);
  starts = [range.key];
}

const spanOf = ({ key, range_end }) => ({ key, ...(range_end && { range_end }) });

function allowed(permission) {
  const button = element("button", { type: "button", textContent: nameOf(permission) });
  button.addEventListener("click", () => showingErrors(() => showRange(spanOf(permission))));
  return button;
}

function nameOf({ key, range_end: end }) {
  const from = readable(fromBase64(key));
  if (!end) {
    return from;
  }
  if (end === NUL) {
    return !key || key === NUL ? "all keys" : `${from} and all later keys`;
  }
  return rangeOf(from).range_end === end ? `${from}…` : `${from} to ${readable(fromBase64(end))}`;
}

function endSession() {
  logOut();
  byId("session").hidden = true;
  byId("allowed").hidden = true;
  byId("key-list").replaceChildren();
  byId("log-list").replaceChildren();
  byId("browser").hidden = true;
  byId("log-browser").hidden = true;
  byId("login").hidden = false;
}

byId("login").addEventListener("submit", (event) => {
  event.preventDefault();
  const { user, password } = event.target.elements;
  showingErrors(async () => {
    await logIn(user.value, password.value);
    password.value = "";
    setText(byId("user"), user.value);
    byId("session").hidden = false;
    await showAllowed(user.value);
    await openData();
    byId("search").elements.prefix.focus();
  });
});

byId("log-out").addEventListener("click", endSession);

byId("search").addEventListener("submit", (event) => {
  event.preventDefault();
  showingErrors(() => showRange(rangeOf(event.target.elements.prefix.value)));
});

byId("log-search").addEventListener("submit", (event) => {
  event.preventDefault();
  showingErrors(() => showLogs(showingErrors));
});

byId("next").addEventListener("click", () => {
  starts.push(next);
  showingErrors(showPage);
});

byId("previous").addEventListener("click", () => {
  starts.pop();
  showingErrors(showPage);
});
