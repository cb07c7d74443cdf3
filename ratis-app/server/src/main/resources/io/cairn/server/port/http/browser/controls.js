// The forms, links and table cells that the screens share. Templates insert data as text, never as markup.

import { repeat } from "./directives/repeat.js";
import { html, nothing } from "./lit-html.js";
import { href } from "./place.js";

/** A form that goes to the screen, with its fields and the given parameters. */
export function searchForm(screen, params, fields) {
  function submit(event) {
    event.preventDefault();
    location.hash = href(screen, { ...params, ...Object.fromEntries(new FormData(event.target)) });
  }
  return html`<form role="search" @submit=${submit}>${fields}<button>Show</button></form>`;
}

export const field = (label, name, value = "", placeholder = nothing) =>
  html`<label>${label} <input name=${name} value=${value} placeholder=${placeholder} type="search" autocapitalize="none" autocomplete="off" spellcheck="false"></label>`;

/** Links to other pages, by their labels. A link without a target is disabled, but keeps the focus. */
export const pager = (links) =>
  html`<nav class="pager" aria-label="Pages">${Object.entries(links).map(([label, to]) => html`<a role="link" tabindex="0" href=${to || nothing} aria-disabled=${!to}>${label}</a>`)}</nav>`;

/** The API lists names only forwards, so a page is known as the previous one once it has been shown. */
const previousPages = new Map();

export function forwardPager(first, current, next) {
  if (next) {
    previousPages.set(next, current);
  }
  return first === current && !next ? nothing : pager({ First: first !== current && first, Previous: previousPages.get(current), Next: next });
}

const tableRow = (headings, [name, ...cells]) => html`<tr><th scope="row">${name}</th>${cells.map((cell, i) => html`<td data-label=${headings[i + 1]}><span>${cell}</span></td>`)}</tr>`;

/**
 * A table whose rows begin with their name. A row stays with its item's identity, and so does the focus. On a phone, each
 * cell shows the heading of its column.
 */
export const table = (id, headings, items, identity, cells) =>
  items.length === 0
    ? nothing
    : html`<table id=${id}>
        <thead><tr>${headings.map((heading) => html`<th scope="col">${heading}</th>`)}</tr></thead>
        <tbody>${repeat(items, identity, (item, i) => tableRow(headings, cells(item, i)))}</tbody>
      </table>`;
