// Makes docs/images/page.png: picture.mjs PLAYWRIGHT ADDRESS FILE [SECONDS] [dark] [WIDTH], while `scripts/cairn bench put` gives the peers something to do.

import { open, says, startChrome } from "./chrome.mjs";

const [playwright, address, path, seconds = "60", colorScheme = "light", width = "1200"] = process.argv.slice(2);

const chrome = await startChrome(playwright);
try {
  const page = await open(chrome, address, { colorScheme, viewport: { width: Number(width), height: 400 } });
  await says(page, "#verdict", / is the leader$/);
  await new Promise((resolve) => setTimeout(resolve, 1000 * Number(seconds)));
  await page.screenshot({ path, fullPage: true });
} finally {
  await chrome.close();
}
