// Takes the screenshot docs/images/page.png: picture.mjs PLAYWRIGHT ADDRESS FILE [SECONDS] [dark] [WIDTH]
// Run `scripts/cairn bench put` at the same time, so that the page shows activity.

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
