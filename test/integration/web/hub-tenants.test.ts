// The pages and the files of the tenants of a hub.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { shareTenants } from "#test/harness/icctl/tenants";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { listAccessibilityViolations, openTopology, startBrowser } from "#test/harness/web/browser";

/** The tenant of ts-t1 has a private switch too. Each router's address on the hub is 169.254.200.N. */
const ROUTERS = [
  { zone: "az2", router: "services", owner: "hub", n: 1, networks: ["10.99.0.1/24"] },
  {
    zone: "az1",
    router: "red",
    owner: "red",
    n: 2,
    networks: ["10.11.0.1/24", "10.11.1.1/24", "10.11.2.1/24"],
  },
  { zone: "az2", router: "blue", owner: "blue", n: 3, networks: ["10.22.0.1/24"] },
  { zone: "az1", router: "vpc-t1", owner: "t1", n: 4, networks: [] },
];
const NOT_OF_RED = /blue|ts-t1|vpc-t1|10\.22\.|10\.[12]\.0\./;
const RED_PAGE = "#/switch/hub%2Fred";

const getSandbox = shareTenants({ tenants: 1 });
let sandbox: Sandbox;
let browser: Browser;

const nbctl = (zone: string, ...commands: string[]) =>
  sandbox.run("ovn-nbctl", ["--wait=sb", ...joinCtlCommands(...commands)], zone);

const link = (router: string, ls: string, mac: string, network: string) => [
  `lrp-add ${router} ${router}-${ls} ${mac} ${network}`,
  `lsp-add ${ls} ${ls}-${router}`,
  `set Logical_Switch_Port ${ls}-${router} type=router addresses=router options:router-port=${router}-${ls}`,
];

beforeAll(async () => {
  [sandbox, browser] = await Promise.all([getSandbox(), startBrowser()]);
  const hub = [
    "ts-add hub",
    "set Transit_Switch hub external_ids:ovn-ic-shared=true external_ids:ovn-ic-apply=hub",
  ];
  expect(await runOvnIc(sandbox, "nbctl", ...joinCtlCommands(...hub))).toMatchObject({ status: 0 });
  for (const { zone, router, owner, n, networks } of ROUTERS) {
    await nbctl(zone, "wait-until Logical_Switch hub");
    await nbctl(
      zone,
      `--may-exist lr-add ${router}`,
      ...networks.flatMap((network, i) => [
        `ls-add ${router}${i}`,
        ...link(router, `${router}${i}`, `0a:00:00:00:0${n}:0${i}`, network),
      ]),
      ...link(router, "hub", `0a:00:00:00:99:0${n}`, `169.254.200.${n}/24`),
      `set Logical_Switch_Port hub-${router} external_ids:ovn-ic-apply=${owner}`,
      `lrp-set-gateway-chassis ${router}-hub ${zone}-gw1 1`,
      ...(owner === "hub" ? [] : [`lrp-set-options ${router}-hub ic-route-filter-learn=10.99.0.0/24`]),
    );
    await sandbox.run("ovn-sbctl", ["lsp-bind", `cr-${router}-hub`, `${zone}-gw1`], zone);
  }
  await waitForStatus(0);
}, 3 * WAIT_TIMEOUT_MS);
afterAll(() => browser.close());

function waitForStatus(status: number): Promise<unknown> {
  return waitUntil(async () => (await runOvnIc(sandbox, "doctor")).status === status);
}

async function topology(...args: string[]): Promise<string> {
  const result = await runOvnIc(sandbox, "topology", ...args);
  expect(result).toMatchObject({ status: 0 });
  return result.stdout;
}

async function openPage(html: string, hash: string): Promise<Page> {
  const file = join(createTempDirectory(), "topology.html");
  writeFileSync(file, html);
  const page = await browser.newPage({ bypassCSP: true });
  onTestFinished(() => page.close());
  await openTopology(page, file, hash);
  return page;
}

/** Returns the rows of a table, with " | " between the cells. */
function readRows(page: Page, name: string): Promise<string[]> {
  return page
    .getByRole("table", { name, exact: true })
    .locator("tbody tr")
    .evaluateAll((rows) =>
      rows.map((row) => Array.from(row.children, (cell) => cell.textContent).join(" | ")),
    );
}

test("a path names both routers, and its list of networks can be expanded", async () => {
  const page = await openPage(await topology("--format=html"), RED_PAGE);
  expect(await readRows(page, "Paths")).toContain(
    "az1 / red | 10.11.0.0/24 and 2 more | az2 / services | 10.99.0.0/24 | reachable | ",
  );
  expect(await listAccessibilityViolations(page)).toEqual([]);
  const cell = page.locator('[data-title="Source"]', { hasText: "10.11.0.0/24" });
  await cell.getByRole("button").click();
  expect(await cell.textContent()).toBe("10.11.0.0/24, 10.11.1.0/24, 10.11.2.0/24");
});

test("the page of a private switch has its tenant's port and paths on the hub", async () => {
  const page = await openPage(await topology("--format=html"), "#/switch/ts-t1");
  expect(await readRows(page, "Ports")).toContainEqual(expect.stringMatching(/^az1 \| hub \| vpc-t1/));
  expect(await readRows(page, "Paths")).toContainEqual(
    expect.stringMatching(/^az1 \/ vpc-t1.*az2 \/ services/),
  );
  expect(await page.locator("main").textContent()).not.toMatch(/\/ (red|blue)|10\.11\.|10\.22\./);
});

test("one tenant's pages and files show nothing of a tenant that has failed", async () => {
  await nbctl("az2", "lrp-set-enabled blue-hub disabled");
  onTestFinished(async () => {
    await nbctl("az2", "lrp-set-enabled blue-hub enabled");
    await waitForStatus(0);
  });
  const html = await topology("--format=html");
  const details = ["#/route/10.11.0.0%2F24/hub%2Fred", "#/network/10.11.0.0%2F24/hub%2Fred/az1/red"];
  for (const hash of [RED_PAGE, "#/router/az1/red", ...details]) {
    const text = await (await openPage(html, hash)).locator("main").textContent();
    expect(text, hash).toContain("services");
    expect(text, hash).not.toMatch(NOT_OF_RED);
  }
  const blue = await openPage(html, "#/switch/hub%2Fblue");
  expect(await blue.locator("main").textContent()).toContain("lrp-set-enabled blue-hub");
  for (const format of ["--json", "--format=tree", "--format=dot", "--format=svg"])
    expect(await topology("--router=az1/red", format), format).not.toMatch(NOT_OF_RED);
});

test("requests that reach another tenant are not shown as blocked", async () => {
  await nbctl("az1", "lr-route-add red 10.22.0.0/24 169.254.200.3");
  onTestFinished(async () => void (await nbctl("az1", "lr-route-del red 10.22.0.0/24")));
  const html = await topology("--format=html");
  const [first] = await readRows(await openPage(html, "#/switch/hub"), "Paths");
  expect(first).toMatch(/^az1 \/ red .* az2 \/ blue .*leaking one way.*not intended/);
  expect(await readRows(await openPage(html, "#/switch/hub%2Fblue"), "Traffic with other tenants")).toEqual([
    expect.stringMatching(/services \| hub\/red \(no reply; not intended\), hub\/az2\/services$/),
  ]);
  const own = await openPage(await topology("--format=html", "--router=az2/blue"), "#/router/az2/blue");
  expect(await own.locator("main").textContent()).toContain("unintended traffic with hub/red");
});
