// The login form, and the session that it begins.

import { call, setToken } from "./api.js";
import { html } from "./lit-html.js";

export async function logIn(name, password, signal) {
  setToken((await call("auth/authenticate", { name, password }, signal)).token);
}

/** Returns the ranges of keys that the user can read. The root role can read all keys, and has no ranges. */
export async function readableRanges({ name }, signal) {
  const { roles = [] } = await call("auth/user/get", { name }, signal);
  const granted = roles.includes("root") ? [] : await Promise.all(roles.map((role) => call("auth/role/get", { role }, signal)));
  return granted.flatMap((role) => role.perm ?? []).filter((permission) => permission.permType !== "WRITE");
}

export function loginForm(onSubmit) {
  function submit(event) {
    event.preventDefault();
    const { user, password } = event.target.elements;
    onSubmit(user.value, password.value);
    password.value = "";
  }
  return html`<form id="login" @submit=${submit}>
    <p>Authentication is enabled. Log in to see the keys and logs that you have permission to read.</p>
    <label>User <input name="user" autocomplete="username" autocapitalize="none" spellcheck="false" required></label>
    <label>Password <input name="password" type="password" autocomplete="current-password" required></label>
    <button>Log in</button>
  </form>`;
}
