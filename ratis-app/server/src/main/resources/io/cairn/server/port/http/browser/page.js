// Shows the view that the URL fragment selects. Polling stops while the page is hidden.

import { byId } from "./elements.js";
import { setPolling } from "./cluster.js";
import { openData } from "./keys.js";

const DATA_VIEWS = { "#keys": "Keys", "#logs": "Logs" };

const showsData = () => location.hash in DATA_VIEWS;

function show() {
  byId("cluster-view").hidden = showsData();
  byId("keys-view").hidden = !showsData();
  for (const link of document.querySelectorAll("nav a")) {
    if (link.hash === (showsData() ? location.hash : "#cluster")) {
      link.setAttribute("aria-current", "page");
    } else {
      link.removeAttribute("aria-current");
    }
  }
  setPolling(!showsData() && !document.hidden);
  if (showsData()) {
    document.title = `${DATA_VIEWS[location.hash]} – Cairn`;
    openData();
  }
}

addEventListener("hashchange", show);
document.addEventListener("visibilitychange", () => setPolling(!showsData() && !document.hidden));
show();
