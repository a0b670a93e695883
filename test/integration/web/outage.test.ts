// The first screen of the web UI during an outage with many tenants.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { shareTenants } from "#test/harness/icctl/tenants";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";
import { openTopology, startBrowser } from "#test/harness/web/browser";

const TENANTS = 30;
const LAPTOP = { width: 1280, height: 720 };
const SCREENS = [{ width: 1440, height: 900 }, LAPTOP];

const ZONE_OUTAGE = /^az1 has failed; 60 paths are broken\.\n/;
const TENANT_FAULTS = /^2 of 30 transit switches have failed: ts-t27, ts-t29; 2 paths are broken/;

const getTenants = shareTenants({ tenants: TENANTS });
const listNumbers = (count: number) => Array.from({ length: count }, (_, i) => i + 1);

/** Runs `commands`, and runs `undo` when the test ends. */
async function changeForTest(
  sandbox: Sandbox,
  program: Parameters<Sandbox["run"]>[0],
  { commands, undo, zone }: { commands: string[]; undo: string[]; zone?: string },
): Promise<void> {
  await sandbox.run(program, joinCtlCommands(...commands), zone);
  onTestFinished(async () => void (await sandbox.run(program, joinCtlCommands(...undo), zone)));
}

function unbindAllPorts(sandbox: Sandbox): Promise<void> {
  const getPort = (n: number) => `cr-lrp-vpc-t${n}-ts-t${n}`;
  return changeForTest(sandbox, "ovn-sbctl", {
    zone: "az1",
    commands: listNumbers(TENANTS).map((n) => `lsp-unbind ${getPort(n)}`),
    undo: listNumbers(TENANTS).map((n) => `lsp-bind ${getPort(n)} az1-gw${2 - (n % 2)}`),
  });
}

/** Waits for a verdict, and returns the web UI and the output of `status` for the same snapshot. */
async function openPage(sandbox: Sandbox, verdict: RegExp): Promise<{ page: Page; status: string }> {
  const directory = createTempDirectory();
  const [snapshot, file] = [join(directory, "outage.snap"), join(directory, "outage.html")];
  let status = "";
  await waitUntil(async () => {
    expect(await runOvnIc(sandbox, "snapshot", "save", "--overwrite", snapshot)).toMatchObject({ status: 0 });
    status = (await runOvnIc(sandbox, "status", `--from=${snapshot}`)).stdout;
    return verdict.test(status) && !status.includes("Other findings:");
  }, `status matches ${verdict}`);
  writeFileSync(file, (await runOvnIc(sandbox, "topology", "--format=html", `--from=${snapshot}`)).stdout);
  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ viewport: LAPTOP });
  await openTopology(page, file);
  return { page, status };
}

/** Returns the texts of the elements that are completely visible without scrolling, from top to bottom. */
function listOnScreen(elements: Locator): Promise<string[]> {
  return elements.evaluateAll((all) =>
    all
      .filter((element) => {
        const { left, right, bottom } = element.getBoundingClientRect();
        return element.contains(document.elementFromPoint((left + right) / 2, bottom - 2));
      })
      .sort((left, right) => left.getBoundingClientRect().top - right.getBoundingClientRect().top)
      .map((element) => element.textContent ?? ""),
  );
}

const listSummary = (page: Page) => listOnScreen(page.locator("h1, .summary h2, .cause p"));

/** Lists the transit switches that the overview marks with a state. */
function listSwitches(page: Page, state: string): Promise<string[]> {
  const has = page.getByRole("img", { name: state, exact: true });
  return page.locator(".matrix tbody th", { has }).getByRole("link").allTextContents();
}

async function openZone(page: Page, zone: string): Promise<void> {
  await page.locator(".matrix").getByRole("link", { name: zone, exact: true }).click();
  await page.getByText("Availability zone", { exact: true }).waitFor();
}

test("a zone without an active gateway shows the verdict, one cause, the next step and 20 switches", async () => {
  const sandbox = await getTenants();
  await unbindAllPorts(sandbox);
  const { page, status } = await openPage(sandbox, ZONE_OUTAGE);
  const verdict = status.slice(0, status.indexOf(".\n"));
  const cause = expect.stringContaining(`${TENANTS} transit ports`);
  for (const screen of SCREENS) {
    await page.setViewportSize(screen);
    expect(await listSummary(page)).toEqual([verdict, "Cause", cause, "Next step"]);
    const commands = await listOnScreen(page.locator(".next-step code"));
    expect(commands).not.toEqual([]);
    for (const command of commands) expect(status).toContain(command);
    expect((await listOnScreen(page.locator(".matrix tbody th"))).length).toBeGreaterThanOrEqual(20);
  }
  const icons = page.locator(".matrix thead").getByRole("img", { name: "affected" });
  expect(await icons.count()).toBe(1);

  const step = await page.locator(".next-step").textContent();
  for (const [zone, state] of [
    ["az1", "has failed"],
    ["az2", "is affected"],
  ] as const) {
    await openZone(page, zone);
    const title = expect.stringContaining(`${zone} ${state}`);
    expect(await listSummary(page)).toEqual([title, "Cause", cause, "Next step"]);
    expect(await listOnScreen(page.locator(".next-step"))).toEqual([step]);
    expect(await page.locator("figure").count()).toBe(0);
    await page.goBack();
  }
});

test("a tenant's fault and a violated assertion are on the first screen, and their switches come first", async () => {
  const sandbox = await getTenants();
  const enable = "lrp-set-enabled lrp-vpc-t27-ts-t27 enabled";
  await changeForTest(sandbox, "ovn-nbctl", {
    zone: "az2",
    commands: ["lrp-set-enabled lrp-vpc-t27-ts-t27 disabled"],
    undo: [enable],
  });
  const assertions = JSON.stringify([{ from: "az1/vpc-t29", to: "az2/vpc-t29", expect: "unreachable" }]);
  await changeForTest(sandbox, "ovn-ic-nbctl", {
    commands: [
      `set Transit_Switch ts-t29 'external_ids:ovn-ic-assertions-net=${JSON.stringify(assertions)}'`,
    ],
    undo: ["remove Transit_Switch ts-t29 external_ids ovn-ic-assertions-net"],
  });
  const { page } = await openPage(sandbox, TENANT_FAULTS);
  const expected = [
    expect.stringMatching(/^(az2: )?2 of 30 transit switches have failed/),
    "Cause",
    "router port lrp-vpc-t27-ts-t27 is disabled",
    "Next steps",
    "Violated assertion",
    expect.stringMatching(/^ts-t29: az1\/vpc-t29 must not reach az2\/vpc-t29/),
  ];
  expect(await listSummary(page)).toEqual(expected);
  expect(await listOnScreen(page.locator(".next-step code"))).toContain(
    `ovn-nbctl --db=<REMOTE> ${enable}  # in az2`,
  );
  const rows = await listOnScreen(page.locator(".matrix tbody th a"));
  expect(rows.slice(0, 2)).toEqual(["ts-t27", "ts-t29"]);
  expect(await listSwitches(page, "failed")).toEqual(["ts-t27", "ts-t29"]);
  expect(await listSwitches(page, "healthy")).toHaveLength(TENANTS - 2);
  expect((await page.locator("main").innerText()).match(/lrp-vpc-t27-ts-t27 is disabled/g)).toHaveLength(1);
  await openZone(page, "az2");
  expect(await listSummary(page)).toEqual(expected);
  expect(await page.locator("h1").textContent()).toContain("az2");
});

test("a gateway that has lost its ports marks only its own switches as failed", async () => {
  const sandbox = await getTenants();
  const own = listNumbers(TENANTS).filter((n) => n % 2 === 1);
  await changeForTest(sandbox, "ovn-sbctl", {
    zone: "az1",
    commands: own.map((n) => `lsp-unbind cr-lrp-vpc-t${n}-ts-t${n}`),
    undo: own.map((n) => `lsp-bind cr-lrp-vpc-t${n}-ts-t${n} az1-gw1`),
  });
  const { page } = await openPage(sandbox, /^az1 has failed; 30 paths are broken/);
  expect((await listSwitches(page, "failed")).sort()).toEqual(own.map((n) => `ts-t${n}`).sort());
  expect(await listSwitches(page, "healthy")).toHaveLength(TENANTS - own.length);
});

test("a tenant's page has its own state, paths and routes, and blocked paths precede reachable ones", async () => {
  const sandbox = await getTenants();
  const enable = "lrp-set-enabled lrp-vpc-t27-ts-t27 enabled";
  await changeForTest(sandbox, "ovn-nbctl", {
    zone: "az2",
    commands: ["lrp-set-enabled lrp-vpc-t27-ts-t27 disabled", "acl-add net-t30 to-lport 100 ip4 drop"],
    undo: [enable, "acl-del net-t30"],
  });
  const { page } = await openPage(sandbox, /^1 of 30 transit switches has failed: ts-t27/);
  expect(await page.locator(".cause").textContent()).toContain("2 broken paths");
  const open = async (hash: string, title: string) => {
    await page.goto(new URL(hash, page.url()).href);
    await page.locator("h1", { hasText: title }).waitFor();
  };
  const listVerdicts = () => page.locator('[data-title="Verdict"]').allTextContents();
  await open("#/switch/ts-t27", "ts-t27 has failed");
  expect(await listVerdicts()).toEqual(["broken", "broken"]);
  expect(await listOnScreen(page.locator(".next-step code"))).toEqual([
    `ovn-nbctl --db=<REMOTE> ${enable}  # in az2`,
  ]);
  expect(await page.locator(".command code", { hasText: enable }).count()).toBe(1);
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  expect(await page.locator("svg text").allTextContents()).toContain("ts-t27 (failed)");
  await page.evaluate(() => dispatchEvent(new Event("afterprint")));

  await open("#/switch/ts-t30", "ts-t30 is healthy");
  expect(await listVerdicts()).toEqual(["blocked", "blocked"]);
  expect(await page.locator("main").textContent()).not.toContain("broken");
  await page.getByRole("link", { name: /^10\.2\.0\./ }).click();
  await page.locator("h1", { hasText: "10.2.0.0/24" }).waitFor();
  expect(new Set((await page.locator("main").innerText()).match(/-t\d+/g))).toEqual(new Set(["-t30"]));
  await page.keyboard.press("Escape");
  await page.locator("h1", { hasText: "ts-t30" }).waitFor();

  await open("#/route/10.2.0.0%2F24", "10.2.0.0/24");
  await page.getByRole("table", { name: "Tenants" }).waitFor();
  const paths = await page.locator('[data-title="Paths"]').allTextContents();
  expect(paths.slice(0, 3)).toEqual(["1 path broken", "1 path blocked", "1 path reachable"]);
});

test("a matrix that is too large for a table shows 20 switches next to the summary", async () => {
  const sandbox = await getTenants();
  await unbindAllPorts(sandbox);
  await changeForTest(sandbox, "ovn-ic-nbctl", {
    commands: listNumbers(400).map((n) => `ts-add unused${n}`),
    undo: listNumbers(400).map((n) => `ts-del unused${n}`),
  });
  const { page } = await openPage(sandbox, ZONE_OUTAGE);
  expect(await listSummary(page)).toContain("Next step");
  expect(await page.getByRole("row", { name: /^ts-t1 .*failed/ }).count()).toBe(1);
  // The canvas describes the cell under the pointer.
  const { x = 0, y = 0, width = 0 } = (await page.locator(".canvas-matrix").boundingBox()) ?? {};
  const cells = new Set<string | null>();
  for (let top = y; top < LAPTOP.height; top += 20) {
    await page.mouse.move(x + width / 3, top);
    cells.add(await page.locator(".status-line").textContent());
  }
  cells.delete("");
  expect(cells.size).toBeGreaterThanOrEqual(20);
});

test("an unreadable database pages, so its cause is red", async () => {
  const sandbox = await getTenants();
  const server = sandbox.processes.get("az2/nb");
  await server?.stop();
  onTestFinished(async () => void (await server?.start()));
  const file = join(createTempDirectory(), "unreadable.html");
  writeFileSync(file, (await runOvnIc(sandbox, "topology", "--format=html")).stdout);
  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ viewport: LAPTOP });
  await openTopology(page, file);
  expect(await listOnScreen(page.locator(".cause.unreadable"))).toEqual([expect.stringContaining("az2")]);
});

test("the next step shows an alternative as a comment, as status does", async () => {
  const sandbox = await getTenants();
  const link = "set Logical_Switch_Port lsp-ts-t27-az2-vpc-t27 options:router-port";
  await changeForTest(sandbox, "ovn-nbctl", {
    zone: "az2",
    commands: [`${link}=gone`, "set Logical_Router_Port lrp-vpc-t27-ts-t27 peer=gone"],
    undo: [`${link}=lrp-vpc-t27-ts-t27`, "clear Logical_Router_Port lrp-vpc-t27-ts-t27 peer"],
  });
  const { page, status } = await openPage(sandbox, /IC0401/);
  const removal = "# ovn-nbctl --db=<REMOTE> lsp-del lsp-ts-t27-az2-vpc-t27";
  expect(status).toContain(`\n  ${removal}\n`);
  // Until the controller has deleted the port's learned route, that route has a next step too.
  expect(await page.locator(".next-step code", { hasText: "lsp-ts-t27" }).allTextContents()).toEqual([
    expect.stringMatching(/^ovn-icctl attach /),
    `${removal}  # in az2`,
  ]);
});
