// The history of incidents in the web UI of a real monitor.
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, expect, onTestFinished, test } from "vitest";
import type { Incident, IncidentList } from "#analysis/topology/incidents";
import { joinCtlCommands } from "#sandbox/command-line";
import { startMonitor } from "#test/harness/icctl/monitor";
import { shareTenants } from "#test/harness/icctl/tenants";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { expectEventually, waitUntil } from "#test/harness/wait";
import { listAccessibilityViolations, openTopology, startBrowser } from "#test/harness/web/browser";

const PORT_DISABLED = "IC0412";
const TENANTS = [1, 2, 3, 4, 5, 6];

// One more tenant keeps working, so that the faults of the others are not one outage of the zone.
const getSandbox = shareTenants({ tenants: TENANTS.length + 1 });
let browser: Promise<Browser> | undefined;
afterAll(async () => (await browser)?.close());

async function createPage(): Promise<Page> {
  browser ??= startBrowser();
  // Bypass the CSP so that axe can be injected.
  const page = await (await browser).newPage({ bypassCSP: true });
  onTestFinished(() => page.close());
  return page;
}

async function run(program: "ovn-nbctl" | "ovn-sbctl", ...commands: string[]): Promise<void> {
  await (await getSandbox()).run(program, joinCtlCommands(...commands), "az2");
}

const setPorts = (state: "enabled" | "disabled", ...tenants: number[]) =>
  run("ovn-nbctl", ...tenants.map((n) => `lrp-set-enabled lrp-vpc-t${n}-ts-t${n} ${state}`));

/** Starts a monitor with an empty history on the healthy deployment, and opens its overview. */
async function openMonitor() {
  const sandbox = await getSandbox();
  await setPorts("enabled", ...TENANTS);
  await waitUntil(async () => (await runOvnIc(sandbox, "status")).status === 0, "the deployment is healthy");
  const env = { ...sandbox.env, XDG_STATE_HOME: createTempDirectory() };
  // A monitor on port 0 stores nothing.
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  const start = () => startMonitor(env, "--interval=0.2", "--timeout=5", `--metrics-listen=${port}`);
  const monitor = await start();
  const page = await createPage();
  await page.goto(`http://monitor:${monitor.readToken()}@${monitor.address}/`);
  await page.locator("h1.healthy").waitFor();
  return { monitor, page, start };
}

async function openView(page: Page, hash: string, title: string): Promise<void> {
  await page.evaluate((hash) => location.assign(hash), hash);
  await page.locator("h1", { hasText: title }).waitFor();
}

/** Reads the visible rows, in their order. */
function readRows(page: Page) {
  return page.locator(".incidents tbody tr").evaluateAll((rows) =>
    rows.map((row) => {
      const read = (title: string) => row.querySelector(`[data-title=${title}]`)?.textContent ?? "";
      const readTime = (title: string) =>
        row.querySelector<HTMLTimeElement>(`[data-title=${title}] time`)?.dateTime ?? "";
      return {
        state: row.querySelector<HTMLElement>(".state")?.dataset.state,
        code: read("Finding").split(" ")[0],
        zone: read("Zone"),
        tenant: read("Tenant"),
        start: readTime("Start"),
        end: readTime("End"),
        count: Number(read("Count")),
      };
    }),
  );
}

/** The lost paths of a port become an incident of their own after a delay, and can push its row to the second page. */
async function readAllRows(page: Page) {
  await page.evaluate(() => document.querySelector<HTMLElement>(".incidents .more")?.click());
  return readRows(page);
}

const readPortRows = async (page: Page) =>
  (await readAllRows(page))
    .filter(({ code }) => code === PORT_DISABLED)
    .sort((a, b) => a.tenant.localeCompare(b.tenant));

/** Waits until the incidents of the disabled ports are exactly these, each given as `TENANT STATE`. */
const waitForPorts = (page: Page, ...expected: string[]) =>
  expectEventually(
    async () => (await readPortRows(page)).map((row) => `${row.tenant} ${row.state}`),
    expected,
  );

const readOnsets = (page: Page) =>
  page
    .locator(".cause")
    .evaluateAll((causes) => causes.map((cause) => cause.querySelector("time")?.dateTime));

test("keeps a repaired and an open incident with their times across a restart, and shows the gap", async () => {
  const { monitor, page, start } = await openMonitor();
  await setPorts("disabled", 1, 2);
  await waitForPorts(page, "ts-t1 error", "ts-t2 error");
  await setPorts("enabled", 1);
  await waitForPorts(page, "ts-t1 repaired", "ts-t2 error");
  const before = await readPortRows(page);
  const completeSince = await page.locator(".incidents .note time").getAttribute("datetime");

  await monitor.stop();
  await waitForPorts(page, "ts-t1 repaired", "ts-t2 unknown");
  const stoppedAt = new Date().toISOString();
  await Promise.all([page.waitForEvent("load"), start()]);
  await waitForPorts(page, "ts-t1 repaired", "ts-t2 error");
  expect(await readPortRows(page)).toEqual(before);
  expect(await page.locator(".incidents .note time").getAttribute("datetime")).toBe(completeSince);
  const gaps = (await readAllRows(page)).filter(({ state }) => state === "gap");
  expect(gaps.map(({ start, end }) => start < stoppedAt && stoppedAt < end)).toEqual([true]);
  expect(await readOnsets(page)).toEqual([before[1]?.start]);
  expect(await listAccessibilityViolations(page, ".incidents")).toEqual([]);

  await openView(page, "#/switch/ts-t2", "ts-t2");
  await waitForPorts(page, "ts-t2 error");
  expect(await readOnsets(page)).toEqual([before[1]?.start]);
  await openView(page, "#/switch/ts-t3", "ts-t3");
  expect(await readRows(page)).toEqual(gaps);
  await openView(page, "#/zone/az2", "az2");
  expect(await readPortRows(page)).toEqual(before);
});

test("a gateway that fails over and returns is an incident, and its cause has a start", async () => {
  const { page } = await openMonitor();
  const bind = (gateway: string) =>
    run(
      "ovn-sbctl",
      ...[1, 3, 5, 7].flatMap((n) => [
        `lsp-unbind cr-lrp-vpc-t${n}-ts-t${n}`,
        `lsp-bind cr-lrp-vpc-t${n}-ts-t${n} ${gateway}`,
      ]),
    );
  const readStates = async () => [
    ...new Set((await readRows(page)).map(({ zone, state }) => `${zone} ${state}`)),
  ];
  onTestFinished(() => bind("az2-gw1"));
  await bind("az2-gw2");
  await expectEventually(readStates, ["az2 warning"]);
  const starts = (await readRows(page)).map(({ start }) => start);
  expect(await readOnsets(page)).toEqual([expect.toBeOneOf(starts)]);
  await bind("az2-gw1");
  await expectEventually(readStates, ["az2 repaired"]);
});

test("a muted fault is counted, and does not read like a repair", async () => {
  const { page } = await openMonitor();
  const sandbox = await getSandbox();
  await setPorts("disabled", 1);
  await waitForPorts(page, "ts-t1 error");
  expect(await runOvnIc(sandbox, "doctor", "mute", PORT_DISABLED)).toMatchObject({ status: 0 });
  onTestFinished(async () => void (await runOvnIc(sandbox, "doctor", "unmute", PORT_DISABLED)));
  await waitForPorts(page, "ts-t1 muted");
  expect(await page.locator(".incidents [data-state=muted]").first().textContent()).toBe("Muted");
  const readMuted = async (page: Page) =>
    (await page.locator(".muted-count").allTextContents()).map((text) => Number.parseInt(text, 10) > 0);
  expect(await readMuted(page)).toEqual([true]);
  expect(await readOnsets(page)).toEqual([(await readPortRows(page))[0]?.start]);
  await openView(page, "#/switch/ts-t1", "ts-t1");
  expect(await readMuted(page)).toEqual([true]);
  await openView(page, "#/switch/ts-t2", "ts-t2");
  expect(await readMuted(page)).toEqual([]);

  const file = join(createTempDirectory(), "page.html");
  const exported = await createPage();
  for (const [selection, counts] of [
    ["ts-t1", [true]],
    ["ts-t2", []],
  ] as const) {
    writeFileSync(
      file,
      (await runOvnIc(sandbox, "topology", "--format=html", `--switch=${selection}`)).stdout,
    );
    await openTopology(exported, file);
    expect(await readMuted(exported)).toEqual(counts);
  }
  expect(await exported.locator(".incidents .note").innerText()).toContain("no history");
});

test("flapping ports continue their incidents, and displace no earlier one", async () => {
  const { page, monitor } = await openMonitor();
  await setPorts("disabled", 1);
  await waitForPorts(page, "ts-t1 error");
  await setPorts("enabled", 1);
  await waitForPorts(page, "ts-t1 repaired");
  const [earlier] = await readPortRows(page);
  // The page polls only once per second, so the API paces the flaps.
  const waitForOpen = (count: number) =>
    expectEventually(async () => {
      const { incidents }: IncidentList = await (await monitor.request("/api/v1/incidents")).json();
      return incidents.filter(({ finding, end }) => finding.code === PORT_DISABLED && end === null).length;
    }, count);
  // More than 100 changes.
  const [flapping, flaps] = [TENANTS.slice(1), 11];
  for (let i = 0; i < flaps; i++) {
    await setPorts("disabled", ...flapping);
    await waitForOpen(flapping.length);
    await setPorts("enabled", ...flapping);
    await waitForOpen(0);
  }
  await expectEventually(
    async () => (await readPortRows(page)).map(({ state, count }) => [state, count]),
    [["repaired", 1], ...flapping.map(() => ["repaired", flaps])],
  );
  expect((await readPortRows(page))[0]).toEqual(earlier);
});

test("six repairs at once end six incidents, and an explanation stays open while findings arrive", async () => {
  const { page } = await openMonitor();
  await setPorts("disabled", 1);
  await openView(page, "#/findings", "1 finding");
  await page.locator(".finding", { hasText: PORT_DISABLED }).locator("summary").last().click();
  await setPorts("disabled", ...TENANTS);
  await page.locator(".finding li", { hasText: "lrp-vpc-t6-ts-t6" }).first().waitFor();
  expect(await page.locator("details[open] > .markdown").count()).toBe(1);

  await openView(page, "#/", "");
  await waitForPorts(page, ...TENANTS.map((n) => `ts-t${n} error`));
  await setPorts("enabled", ...TENANTS);
  await waitForPorts(page, ...TENANTS.map((n) => `ts-t${n} repaired`));
  await expectEventually(async () => (await readAllRows(page)).filter(({ start, end }) => end <= start), []);
});

test("thousands of incidents are paged and filtered, and an update keeps the filter and the rows", async () => {
  const { page } = await openMonitor();
  const createIncident = (n: number): Incident => ({
    finding: { id: `${n}`, code: PORT_DISABLED, severity: "error", text: "<b>text</b>" },
    zone: "az1",
    tenants: [`old-${n % 10}`],
    isTenantFault: true,
    start: new Date(n * 1000).toISOString(),
    end: n === 0 ? null : new Date(n * 1000 + 1).toISOString(),
    reason: n === 0 ? null : "retired",
    count: 1,
  });
  const send = async (value: readonly Incident[]) => {
    const patch = JSON.stringify([{ op: "replace", path: "/incidents", value: { ...value } }]);
    const confirmation = JSON.stringify({ confirmedAt: new Date(), isOutdated: false });
    const id = `${value.length}`;
    // Like a monitor, send the patch only once. Each patch replaces the rows, and could do so during a click.
    await page.route(/api\/v1\/events/, (route) => {
      const isKnown = new URL(route.request().url()).searchParams.get("since") === id;
      const missed = isKnown ? "" : `event: incidents\ndata: ${patch}\n\n`;
      const body = `${missed}id: ${id}\nevent: current\ndata: ${confirmation}\n\n`;
      return route.fulfill({ contentType: "text/event-stream", body });
    });
    await page.locator(".incidents .note", { hasText: value.length.toLocaleString("en") }).waitFor();
  };
  const incidents = Array.from({ length: 5000 }, (_, n) => createIncident(n));
  await send(incidents);
  const rows = await readRows(page);
  expect(rows.length).toBeLessThan(20);
  expect(rows.slice(0, 2).map(({ start }) => start)).toEqual([incidents[0]?.start, incidents[4999]?.start]);
  await page.getByRole("searchbox", { name: "Filter incidents" }).fill("OLD-3 retired");
  await page.locator(".incidents .more").click();
  await page.getByRole("searchbox", { name: "Filter incidents" }).focus();
  const shown = (await readRows(page)).length;
  expect(shown).toBeGreaterThan(200);
  await send([...incidents, createIncident(5003)]);
  expect((await readRows(page)).map(({ tenant }) => tenant)).toEqual(Array(shown).fill("old-3"));
  expect(await page.locator(".incidents input:focus").count()).toBe(1);
  expect(await page.locator(".incidents b").count()).toBe(0);
  // A tenant that no longer exists keeps its incidents.
  await page.getByRole("link", { name: "old-3" }).first().click();
  await page.locator(".incidents .note", { hasText: "501 incidents" }).waitFor();
});
