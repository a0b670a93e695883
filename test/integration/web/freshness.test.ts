// Tests that every view of the web UI shows how current and how complete its data is.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Browser, Page } from "playwright-core";
import { afterAll, expect, onTestFinished, test } from "vitest";
import type { TopologyPort } from "#analysis/topology/model";
import { joinCtlCommands } from "#sandbox/command-line";
import { describeTenant } from "#sandbox/layouts/tenants";
import { startMonitor } from "#test/harness/icctl/monitor";
import { shareTenants } from "#test/harness/icctl/tenants";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { expectEventually, waitUntil } from "#test/harness/wait";
import { openTopology, startBrowser } from "#test/harness/web/browser";

const VIEWS = [
  "#/",
  "#/findings",
  "#/paths",
  "#/zone/az1",
  "#/switch/ts-t1",
  "#/router/az1/vpc-t1",
  "#/route/10.2.0.0%2F24",
];
const TIME = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC$/;

const getSandbox = shareTenants({ tenants: 3, azs: ["az1", "az2", "az3"] });
let browser: Promise<Browser> | undefined;
afterAll(async () => (await browser)?.close());

async function createContext() {
  browser ??= startBrowser();
  const context = await (await browser).newContext({ viewport: { width: 1280, height: 500 } });
  onTestFinished(() => context.close());
  return context;
}

async function nbctl(zone: string, ...commands: string[]): Promise<void> {
  await (await getSandbox()).run("ovn-nbctl", ["--wait=sb", ...joinCtlCommands(...commands)], zone);
}

const waitForStatus = (status: number) =>
  waitUntil(
    async () => (await runOvnIc(await getSandbox(), "status")).status === status,
    `status exits with ${status}`,
  );

/** Makes ts-t2 fail, through a fault in az2. */
async function causeFault(): Promise<void> {
  await nbctl("az2", "lrp-set-enabled lrp-vpc-t2-ts-t2 disabled");
  onTestFinished(async () => {
    await nbctl("az2", "lrp-set-enabled lrp-vpc-t2-ts-t2 enabled");
    await waitForStatus(0);
  });
}

async function serve(...args: string[]) {
  const monitor = await startMonitor((await getSandbox()).env, "--interval=0.5", ...args);
  return { monitor, link: `http://monitor:${monitor.readToken()}@${monitor.address}/` };
}

/** Opens a live page whose clock the test controls. */
async function openLivePage(link: string): Promise<Page> {
  const page = await (await createContext()).newPage();
  await page.clock.install();
  await page.goto(link);
  await page.locator("h1.healthy").waitFor();
  return page;
}

async function exportPage(...args: string[]) {
  const file = join(createTempDirectory(), "page.html");
  const { stdout } = await runOvnIc(await getSandbox(), "topology", "--format=html", ...args);
  writeFileSync(file, stdout);
  const page = await (await createContext()).newPage();
  await openTopology(page, file);
  const data = gunzipSync(Buffer.from((await page.locator("#topology").textContent()) ?? "", "base64"));
  return { page, data: data.toString() };
}

const waitForState = (page: Page, state: string) => page.locator(`.notice[data-state=${state}]`).waitFor();

/** Opens each view, and returns the distinct results of `read`. */
async function readViews<T>(page: Page, read: () => Promise<T>): Promise<T[]> {
  const results = new Set<T>();
  for (const hash of [...VIEWS.slice(1), "#/"]) {
    await page.evaluate(
      (hash) =>
        new Promise((resolve) => {
          addEventListener("hashchange", resolve, { once: true });
          location.hash = hash;
        }),
      hash,
    );
    results.add(await read());
  }
  return [...results];
}

/** Scrolls to the end of the page, and returns whether the warning is on the screen and is not covered. */
const isWarningInViewAtEnd = (page: Page) =>
  page.locator(".notice .alert").evaluate((warning) => {
    scrollTo(0, document.body.scrollHeight);
    const { x, top, bottom } = warning.getBoundingClientRect();
    return [top + 1, bottom - 1].every((y) => warning.contains(document.elementFromPoint(x + 1, y)));
  });

test("every view withdraws its verdict within 45 s after the monitor freezes, and recovers with it", async () => {
  const { monitor, link } = await serve();
  const page = await openLivePage(link);
  await waitForState(page, "live");
  process.kill(Number(monitor.pid), "SIGSTOP");
  await causeFault();
  await page.clock.runFor(44_000);
  expect(await page.locator(".notice").getAttribute("data-state")).toBe("disconnected");
  const warning = await page.locator(".notice .alert").innerText();
  const since = await page.locator(".notice .alert time").getAttribute("datetime");
  expect(await readViews(page, () => page.locator(".notice .alert").innerText())).toEqual([warning]);
  expect(await readViews(page, () => page.locator("h1.healthy, .state.reachable").count())).toEqual([0]);
  expect(await readViews(page, async () => /^not connected/i.test(await page.title()))).toEqual([true]);
  for (const width of [400, 1280]) {
    await page.setViewportSize({ width, height: 500 });
    expect(await readViews(page, () => isWarningInViewAtEnd(page))).toEqual([true]);
  }
  await page.clock.runFor(60_000);
  expect(await page.locator(".notice .alert time").getAttribute("datetime")).toBe(since);

  process.kill(Number(monitor.pid), "SIGCONT");
  await page.locator("h1.failed").waitFor();
  await page.locator(".incidents tr", { hasText: "IC0412" }).waitFor();
  expect(await page.locator(".notice .alert").innerText()).toBe("");
  // The lost paths have rows in all zones, but only the faulty port is marked.
  const { transits } = await (await monitor.request("/api/v1/topology")).json();
  expect(transits[0].ports.filter(({ findings }: TopologyPort) => findings.length > 0)).toMatchObject([
    { zone: "az2" },
  ]);
  for (const time of await page.locator("time").allTextContents()) expect(time).toMatch(TIME);
});

test("eight tabs survive a restart of the monitor, and none shows the old verdict again", async () => {
  const { monitor, link } = await serve();
  const context = await createContext();
  const pages: Page[] = [];
  for (let i = 0; i < 8; i++) {
    const page = await context.newPage();
    await page.goto(link);
    await page.locator("h1.healthy").waitFor();
    pages.push(page);
  }
  await monitor.stop();
  const verdicts = new Set<string>();
  await context.exposeFunction("report", (state: string) => verdicts.add(state));
  const watchTitle = () =>
    new MutationObserver(() =>
      Reflect.get(window, "report")(document.querySelector("h1")?.className),
    ).observe(document, { subtree: true, childList: true });
  await context.addInitScript(watchTitle);
  for (const page of pages) {
    await waitForState(page, "disconnected");
    await page.evaluate(watchTitle);
  }
  await causeFault();
  await serve(`--metrics-listen=${monitor.address}`);
  for (const page of pages) await page.locator("h1.failed").waitFor();
  expect(verdicts).toContain("failed");
  expect(verdicts).not.toContain("healthy");
});

test("no address holds the token, and open pages ask for a new token and work with it", async () => {
  const file = join(createTempDirectory(), "token");
  const serveWith = (token: string, ...args: string[]) => {
    writeFileSync(file, token);
    return serve(`--http-token-file=${file}`, ...args);
  };
  const { monitor, link } = await serveWith("secret-of-the-first-monitor");
  const context = await createContext();
  const [page, other] = [await context.newPage(), await context.newPage()];
  const expectNoToken = async (tab: Page) => {
    await waitForState(tab, "live");
    const [download] = await Promise.all([
      tab.waitForEvent("download"),
      tab.getByRole("button", { name: "Save diagram" }).click(),
    ]);
    const texts = await tab.evaluate(() => [
      document.URL,
      document.referrer,
      ...Array.from(document.links, ({ href }) => href),
    ]);
    const { entries } = await (await context.newCDPSession(tab)).send("Page.getNavigationHistory");
    const saved = [download.url(), readFileSync(await download.path(), "utf8"), await tab.content()];
    expect([...texts, JSON.stringify(entries), ...saved].filter((text) => /secret-of/.test(text))).toEqual(
      [],
    );
  };
  await page.goto(link);
  await expectNoToken(page);
  await other.goto(`${link}#/zone/az1`);
  await expectNoToken(other);
  expect(other.url()).toBe(`http://${monitor.address}/#/zone/az1`);

  await monitor.stop();
  const second = await serveWith("secret-of-the-second-monitor", `--metrics-listen=${monitor.address}`);
  for (const tab of [page, other]) await waitForState(tab, "signed-out");
  expect(await page.locator("h1.unknown").count()).toBe(1);
  // The test answers the browser's dialog.
  await context.setHTTPCredentials({ username: "any", password: second.monitor.readToken() });
  await page.getByRole("button", { name: "Sign in again" }).click();
  for (const tab of [page, other]) await waitForState(tab, "live");
  await context.setHTTPCredentials(null);

  await second.monitor.stop();
  const third = await serveWith("secret-of-the-third-monitor", `--metrics-listen=${monitor.address}`);
  await waitForState(page, "signed-out");
  await page.goto(third.link);
  await expectNoToken(page);
  await other.locator("h1.healthy", { hasText: "az1" }).waitFor();
});

test("a tab that stays hidden pauses, and has no verdict until new data arrives", async () => {
  const { monitor, link } = await serve();
  const page = await openLivePage(link);
  const setHidden = (value: boolean) =>
    page.evaluate((value) => {
      Object.defineProperty(document, "hidden", { value, configurable: true });
      document.dispatchEvent(new Event("visibilitychange"));
    }, value);
  await setHidden(true);
  await page.clock.fastForward(300_000);
  await waitForState(page, "paused");
  expect(await page.locator("h1.unknown").count()).toBe(1);
  process.kill(Number(monitor.pid), "SIGSTOP");
  await setHidden(false);
  await waitForState(page, "connecting");
  expect(await page.locator("h1.unknown").count()).toBe(1);
  process.kill(Number(monitor.pid), "SIGCONT");
  await page.locator("h1.healthy").waitFor();
});

test("an outdated analysis is not shown as live, although the monitor responds", async () => {
  const { link } = await serve();
  const page = await openLivePage(link);
  const body =
    'id: 1\nevent: current\ndata: {"confirmedAt":"2026-01-01T00:00:00.000Z","isOutdated":true}\n\n';
  await page.route(/api\/v1\/events/, (route) => route.fulfill({ contentType: "text/event-stream", body }));
  await waitForState(page, "outdated");
  expect(await page.locator("h1.unknown").count()).toBe(1);
  expect(await page.locator(".notice .age time").textContent()).toBe("2026-01-01 00:00:00 UTC");
});

test.each(["az2/nb", "ic-sb"])(
  "without %s, every view reports that the results are incomplete",
  async (name) => {
    const { monitor, link } = await serve();
    const live = await openLivePage(link);
    const server = (await getSandbox()).processes.get(name);
    await server?.stop();
    onTestFinished(async () => {
      await server?.start();
      await waitForStatus(0);
    });
    await live.locator(".notice .alert", { hasText: "incomplete" }).waitFor();
    for (const view of ["#/switch/ts-t1", "#/"]) {
      await live.evaluate((hash) => location.assign(hash), view);
      await live.locator(".breadcrumbs", { hasText: view === "#/" ? "Interconnection" : "switch" }).waitFor();
      await expectEventually(() => live.locator(".cause:not(:has(time))").allTextContents(), []);
    }
    const vms = await (await monitor.request("/api/v1/vms?name=t1-az1")).json();
    expect(vms).toMatchObject({ vms: [{ name: "t1-az1-vm1" }] });
    for (const page of [live, (await exportPage()).page]) {
      expect(
        await readViews(page, async () => /incomplete/.test(await page.locator(".notice").innerText())),
      ).toEqual([true]);
      expect(await readViews(page, async () => /^incomplete/i.test(await page.title()))).toEqual([true]);
      const hasZero = async () => /\b0 (zone|port|gateway)s/.test(await page.locator("main").innerText());
      expect(await readViews(page, hasZero)).toEqual([false]);
      const blamesRemoval = async () => /been removed/.test(await page.locator("main").innerText());
      expect(await readViews(page, blamesRemoval)).toEqual([false]);
      await page.goto(new URL("#/findings", page.url()).href);
      await page.locator("h1.unknown", { hasText: "incomplete" }).waitFor();
    }
  },
);

test("an export with --switch names its selection on every view, and has the verdict of status", async () => {
  await causeFault();
  const { page, data } = await exportPage("--switch=ts-t1");
  const { stdout } = await runOvnIc(await getSandbox(), "status", "--switch=ts-t1");
  expect(`${await page.locator("h1").innerText()}.`).toBe(stdout.split("\n")[0]);
  const selections = await readViews(page, () => page.locator(".notice .selection").innerText());
  expect(selections).toEqual([expect.stringContaining("ts-t1")]);
  expect(data).not.toMatch(/-t[23]\b/);
});

test("the headline of each zone names the zone with the fault, and the broken paths are one click away", async () => {
  await causeFault();
  const { page, data } = await exportPage();
  expect(data + (await page.locator("main").innerText())).not.toMatch(/unix:|\.sock/);
  await page.getByRole("link", { name: /broken paths$/ }).click();
  await expectEventually(() => page.locator('[data-title="Verdict"]').first().textContent(), "broken");
  for (const zone of ["az1", "az2"]) {
    await page.goto(new URL(`#/zone/${zone}`, page.url()).href);
    await page.locator("h1", { hasText: new RegExp(`^${zone}: .*ts-t2 \\(az2 `) }).waitFor();
  }
});

test("the link that skips to the content keeps the view, and Back restores the scroll position", async () => {
  const { page } = await exportPage();
  await page.goto(new URL("#/zone/az1", page.url()).href);
  await page.locator("h1", { hasText: "az1" }).waitFor();
  await page.getByRole("link", { name: "Skip to content" }).press("Enter");
  expect(await page.locator("h1:focus").innerText()).toContain("az1");
  expect(new URL(page.url()).hash).toBe("#/zone/az1");

  const readPosition = () => page.evaluate(() => scrollY);
  const link = page.locator('main a[href^="#/route/"]').last();
  await link.scrollIntoViewIfNeeded();
  const position = await readPosition();
  expect(position).toBeGreaterThan(500);
  await link.click();
  await expectEventually(readPosition, 0);
  await page.goBack();
  await expectEventually(readPosition, position);
});

// This test comes last, because it detaches a router.
test("an export with --zone holds only the tenants of that zone", async () => {
  const { routerPort, switchPort } = describeTenant(2, { name: "az3", n: 3 });
  await nbctl("az3", `lsp-del ${switchPort}`, `lrp-del ${routerPort}`, "lr-del vpc-t2", "ls-del net-t2");
  await waitUntil(
    async () => !(await (await getSandbox()).run("ovn-ic-sbctl", ["show"])).includes(switchPort),
    "az3 has left ts-t2",
  );
  await causeFault();
  await waitForStatus(2);
  const { page, data } = await exportPage("--zone=az3");
  expect(data).not.toMatch(/-t2\b/);
  expect(await page.locator("h1.healthy").innerText()).toContain("ts-t1, ts-t3");
  expect(await page.locator(".notice .selection").innerText()).toContain("az3");
  expect(JSON.parse((await exportPage("--zone=az1")).data)).toMatchObject({ state: "failed" });
});
