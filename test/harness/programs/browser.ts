/**
 * Runs Debian's headless Chromium shell, which takes about a third less time to run the tests than the full
 * browser.
 */
import type { Browser, Page } from "playwright-core";
import { chromium } from "playwright-core";

/**
 * Starts the browser. As root it runs without its sandbox, which is safe because it opens only test pages.
 */
export function startBrowser(): Promise<Browser> {
  return chromium.launch({ executablePath: "/usr/bin/chromium-headless-shell", args: ["--no-sandbox"] });
}

/** Opens a page of `ovn-icctl topology --format html`, and waits until it is drawn. */
export async function openTopology(page: Page, file: string, hash = ""): Promise<void> {
  await page.goto(`file://${file}${hash}`);
  await page.locator("h1").waitFor();
}
