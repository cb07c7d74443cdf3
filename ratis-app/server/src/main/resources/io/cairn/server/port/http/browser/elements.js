// DOM and formatting helpers for all views. Data is always inserted as text, never as markup.

export const byId = (id) => document.getElementById(id);

/** Sets the text only if it has changed, so that a selection survives and screen readers do not repeat the text. */
export function setText(node, text) {
  if (node.textContent !== text) {
    node.textContent = text;
  }
}

export function element(name, properties = {}, ...children) {
  const made = Object.assign(document.createElement(name), properties);
  made.append(...children);
  return made;
}

/** Gives a list or a table body one child per item, and calls `draw` for each child. */
export function fill(parent, items, name, draw) {
  while (parent.children.length > items.length) {
    parent.lastElementChild.remove();
  }
  while (parent.children.length < items.length) {
    parent.append(element(name));
  }
  items.forEach((item, i) => draw(parent.children[i], item));
}

const NUMBER = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const UNITS = ["B", "kB", "MB", "GB", "TB", "PB"];
const SPANS = [[86400, "d"], [3600, "h"], [60, "min"], [1, "s"]];

export const number = (value) => NUMBER.format(value);

export function plural(count, noun) {
  return `${number(count)} ${noun}${Number(count) === 1 ? "" : "s"}`;
}

/** Formats a number with a decimal only if it is below 10: 1.8, 18, 180. */
const short = (value) => (value < 9.95 ? value.toFixed(1) : number(value));

export function bytes(count) {
  let value = Number(count);
  let unit = 0;
  while (value >= 999.5 && unit < UNITS.length - 1) {
    value /= 1000;
    unit++;
  }
  return `${unit === 0 ? value : short(value)} ${UNITS[unit]}`;
}

export function span(millis) {
  const seconds = Math.max(1, Math.round(millis / 1000));
  const [size, unit] = SPANS.find(([least]) => seconds >= least);
  return `${Math.floor(seconds / size)} ${unit}`;
}

/** Formats a setting without rounding it: 1 d 23 h. */
export function exactSpan(millis) {
  let rest = Number(millis);
  const parts = [...SPANS.map(([seconds, unit]) => [seconds * 1000, unit]), [1, "ms"]].map(([size, unit]) => {
    const count = Math.floor(rest / size);
    rest %= size;
    return count && `${number(count)} ${unit}`;
  });
  return parts.filter(Boolean).join(" ");
}

export function duration(micros) {
  if (micros < 1000) {
    return `${Math.round(micros)} µs`;
  }
  return micros < 1e6 ? `${short(micros / 1000)} ms` : `${short(micros / 1e6)} s`;
}
