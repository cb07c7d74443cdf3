// Runs the screens that show stored data. It renders everything from one state, and works for one place at a time: going
// elsewhere aborts all requests, so that a late response changes nothing.
//
// A screen has these members, of which `form` and `changes` are optional:
//   tab                           the tab that it belongs to
//   title(params), form(params)   its heading and its search form
//   load(params, context)         reads its data. The context has the signal, the user, and the data of the last load.
//   changes(data, signal)         resolves when a stream reports that the data is out of date
//   render(params, data)          shows the data

import { setToken } from "./api.js";
import { byId, span } from "./elements.js";
import { explain, needsLogin } from "./failures.js";
import { html, nothing, render } from "./lit-html.js";
import { logIn, loginForm } from "./login.js";
import { href } from "./place.js";

/** No stream reports trims, redactions or the progress of cursors, so every screen also reloads after this time. */
const REFRESH_MS = 2000;

/** Between two loads, the page pauses for at least this long, and for several times as long as the last one took. */
const PAUSE_MS = 200;
const PAUSE_PER_LOAD = 4;

const state = { screen: undefined, params: {}, loaded: undefined, problem: undefined, user: undefined, asksForLogin: false };
let work = new AbortController();

/** The name of the user who logged in last. It is undefined before the first login, and null after a logout. */
let viewer;

/** Shows a screen, and keeps it current until the next call of `browse` or `pause`. */
export function browse(screen, wanted) {
  if (!claimPlace()) {
    history.replaceState(null, "", href(screen.tab));
    dispatchEvent(new HashChangeEvent("hashchange"));
    return;
  }
  const isSame = screen === state.screen && href("", wanted) === href("", state.params);
  const params = isSame ? state.params : wanted;
  // A screen keeps its last page until the next has arrived, so that the focus and the scroll position survive.
  update({ screen, params, problem: state.asksForLogin ? state.problem : undefined, loaded: screen === state.screen ? state.loaded : undefined });
  keepCurrent(screen, params, supersede());
}

/** An entry of the browser's history names keys and logs, so it belongs to the first user who saw it. Returns false for others. */
function claimPlace() {
  const owner = history.state?.user;
  if (owner === undefined && state.user) {
    history.replaceState({ user: state.user.name }, "");
  }
  return owner === undefined || viewer === undefined || owner === viewer;
}

export function pause() {
  supersede();
}

/** Stops the work, and forgets the data, which would be old by the time that it is shown again. */
export function leave() {
  supersede();
  state.loaded = undefined;
}

function supersede() {
  work.abort();
  work = new AbortController();
  return work.signal;
}

async function keepCurrent(screen, params, signal) {
  while (!signal.aborted) {
    const started = performance.now();
    const last = state.loaded?.params === params ? state.loaded.data : undefined;
    try {
      const data = await screen.load(params, { signal, user: state.user, last });
      signal.throwIfAborted();
      update({ loaded: { params, data, at: Date.now() }, problem: undefined, asksForLogin: false });
      await sleep(Math.min(REFRESH_MS, Math.max(PAUSE_MS, PAUSE_PER_LOAD * (performance.now() - started))));
      await outOfDate(screen, data, signal);
    } catch (failure) {
      await report(failure, signal);
      await sleep(REFRESH_MS);
    }
  }
}

const sleep = (millis) => new Promise((resolve) => setTimeout(resolve, millis));

/** A stream that fails is ignored, because the next load reports the cause. */
async function outOfDate(screen, data, signal) {
  const waiting = new AbortController();
  const change = screen.changes?.(data, AbortSignal.any([signal, waiting.signal]));
  await Promise.any([sleep(REFRESH_MS), ...(change ? [change] : [])]);
  waiting.abort();
}

async function report(failure, signal) {
  if (signal.aborted) {
    return;
  }
  if (needsLogin(failure)) {
    askForLogin(state.user && { text: "Your session has ended. Log in again." });
    return;
  }
  const problem = await explain(failure, signal);
  if (!signal.aborted) {
    update({ problem, loaded: problem.outage && state.loaded?.params === state.params ? state.loaded : undefined });
  }
}

/** The screen keeps loading behind the form, and so notices the end of an outage, or of authentication. */
function askForLogin(problem) {
  if (!state.asksForLogin) {
    setToken("");
    update({ user: undefined, loaded: undefined, problem, asksForLogin: true });
    byId("login")?.elements.user.focus();
  } else if (state.problem?.outage) {
    update({ problem: undefined });
  }
}

export function logOut() {
  viewer = null;
  supersede();
  askForLogin();
  if (!byId("browser").hidden) {
    browse(state.screen, state.params);
  }
}

async function submitLogin(name, password) {
  const signal = supersede();
  try {
    await logIn(name, password, signal);
    viewer = name;
    update({ user: { name }, problem: undefined, asksForLogin: false });
    browse(state.screen, state.params);
    byId("browser").querySelector("input")?.focus();
  } catch (failure) {
    const problem = await explain(failure, signal);
    if (!signal.aborted) {
      update({ problem });
      keepCurrent(state.screen, state.params, signal);
    }
  }
}

function update(change) {
  const moved = change.params && change.params !== state.params;
  const { screen, params, user, problem, asksForLogin } = Object.assign(state, change);
  const title = asksForLogin ? "Log in" : screen.title(params);
  byId("session").hidden = !user;
  byId("user").textContent = user?.name ?? "";
  if (!byId("browser").hidden) {
    document.title = `${problem?.outage ? "Unavailable: " : ""}${title} – Cairn`;
  }
  render(html`<h2>${title}</h2>${asksForLogin ? loginForm(submitLogin) : screen.form?.(params)}${notice()}${asksForLogin ? nothing : content()}`, byId("browser"));
  if (moved) {
    byId("browser").querySelector("form[role=search]")?.reset();
  }
}

function notice() {
  const { problem, loaded } = state;
  const age = problem && loaded ? ` The data below is ${span(Date.now() - loaded.at)} old.` : "";
  return html`<p id="notice" class="notice" ?hidden=${!problem}><span role="alert">${problem?.text}</span>${age}</p>`;
}

function content() {
  const { screen, params, loaded, problem } = state;
  const loading = !problem && loaded?.params !== params;
  return html`<p id="loading" role="status" ?hidden=${!loading}>Loading …</p>
    <div id="content" class=${problem || loading ? "outdated" : ""} aria-busy=${loading}>${loaded && screen.render(loaded.params, loaded.data)}</div>`;
}
