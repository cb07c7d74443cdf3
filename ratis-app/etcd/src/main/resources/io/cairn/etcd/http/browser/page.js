// Shows one of the two views, as the address says. Nothing is asked while the page is hidden.

import { byId } from "./elements.js";
import { look } from "./cluster.js";
import { openKeys } from "./keys.js";

function show() {
  const keys = location.hash === "#keys";
  byId("cluster-view").hidden = keys;
  byId("keys-view").hidden = !keys;
  for (const link of document.querySelectorAll("nav a")) {
    if ((link.hash === "#keys") === keys) {
      link.setAttribute("aria-current", "page");
    } else {
      link.removeAttribute("aria-current");
    }
  }
  look(!keys && !document.hidden);
  if (keys) {
    document.title = "Keys – Cairn";
    openKeys();
  }
}

addEventListener("hashchange", show);
document.addEventListener("visibilitychange", () => look(location.hash !== "#keys" && !document.hidden));
show();
