// The search box of the web UI, on exported files and on the live page, and its agreement with `trace`.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser, BrowserContextOptions, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { PlatformName } from "#sandbox/layouts/index";
import { PLATFORM_LAYOUTS } from "#sandbox/layouts/index";
import { describeTenant } from "#sandbox/layouts/tenants";
import { sampleCases } from "#test/harness/combinations";
import { joinCtlCommands } from "#test/harness/command-line";
import { startExampleSandbox } from "#test/harness/icctl/example-sandbox";
import { startMonitor } from "#test/harness/icctl/monitor";
import { shareTenants } from "#test/harness/icctl/tenants";
import { parseJsonOutput } from "#test/harness/json-output";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { listAccessibilityViolations, openTopology, startBrowser } from "#test/harness/web/browser";
import { startTwoZones } from "#test/harness/zones/zones";

/** More tenants than the list shows at first. */
const TENANTS = 10;
const getTenants = shareTenants({ tenants: TENANTS });
const ZONES = [1, 2].map((n) => ({ name: `az${n}`, n }));

let browser: Browser;
beforeAll(async () => {
  browser = await startBrowser();
}, WAIT_TIMEOUT_MS);
afterAll(() => browser.close());

const run = (env: NodeJS.ProcessEnv, ...args: string[]) =>
  runProgram([...OVN_ICCTL_COMMAND, ...args], { ...process.env, ...env });

async function openPage(options: BrowserContextOptions = {}): Promise<Page> {
  const page = await browser.newPage(options);
  const errors: Error[] = [];
  page.on("pageerror", (error) => errors.push(error));
  onTestFinished(async () => {
    await page.close();
    expect(errors).toEqual([]);
  });
  return page;
}

async function exportPage(env: NodeJS.ProcessEnv): Promise<string> {
  return (await run(env, "topology", "--format=html")).stdout;
}

async function openExport(html: string, options: BrowserContextOptions = {}): Promise<Page> {
  const file = join(createTempDirectory(), "topology.html");
  writeFileSync(file, html);
  const page = await openPage(options);
  await openTopology(page, file);
  return page;
}

/** Returns the shown results, each as its kind, name, place and verdicts. */
function listResults(page: Page): Promise<string[]> {
  return page
    .locator("[role=option]:not(.expand)")
    .evaluateAll((rows) =>
      rows.map((row) =>
        Array.from(row.querySelectorAll(".kind, .name, .place, .state"), (part) => part.textContent).join(
          " | ",
        ),
      ),
    );
}

async function search(page: Page, text: string): Promise<string[]> {
  await page.getByRole("combobox").fill(text);
  await page.locator(".popup", { hasNotText: "Searching" }).waitFor();
  return listResults(page);
}

const readNotes = (page: Page) => page.locator(".popup p").textContent();

/** Opens a result, and returns the arguments of the command that its view shows. */
async function readTraceArguments(row: Locator, source: string): Promise<string[]> {
  const page = row.page();
  const shown = page.evaluate(() => new Promise((done) => addEventListener("hashchange", () => done(null))));
  await row.click();
  await shown;
  const command = await page.locator(".trace code").textContent();
  return (command ?? "").replaceAll("'", "").replace("<SOURCE>", source).split(" ").slice(1);
}

describe("tenants with equal addresses, of which t2 has failed", () => {
  let env: NodeJS.ProcessEnv;
  let html: string;
  beforeAll(async () => {
    const sandbox = await getTenants();
    const addNetwork = (tenant: string, name: string, networks: string) => [
      `ls-add ${name}`,
      `lrp-add vpc-${tenant} lrp-${name} 0a:00:00:00:09:01 ${networks}`,
      `lsp-add ${name} lsp-${name}`,
      `set Logical_Switch_Port lsp-${name} type=router addresses=router options:router-port=lrp-${name}`,
    ];
    const commands = joinCtlCommands(
      ...addNetwork("t4", "narrow", "10.22.5.1/24 fd00::a/64"),
      ...addNetwork("t3", "wide", "10.22.0.1/16"),
      ...Array.from({ length: 105 }, (_, i) => `lsp-add wide idle${i}`),
      "lsp-add wide vpc",
      "lrp-set-enabled lrp-vpc-t2-ts-t2 disabled",
    );
    await sandbox.run("ovn-nbctl", ["--wait=sb", ...commands], "az2");
    const routes = ["--route=10.22.5.0/24@az1/vpc-t4", "--route=10.22.0.0/16@az1/vpc-t3"];
    expect(await runOvnIc(sandbox, "wait", ...routes)).toMatchObject({ status: 0 });
    env = sandbox.env;
    html = await exportPage(env);
  }, 2 * WAIT_TIMEOUT_MS);

  test("an address has one result for each tenant, failed ones first, in a list that can be expanded", async () => {
    const page = await openExport(html, { bypassCSP: true });
    const results = await search(page, "10.2.0.11");
    expect(results.slice(0, 2)).toEqual([
      "network | 10.2.0.0/24 | ts-t2 (failed) · az2/vpc-t2 | 1 path broken",
      "network | 10.2.0.0/24 | ts-t1 · az2/vpc-t1 | 1 path reachable",
    ]);
    expect(await readNotes(page)).toContain("not to one VM");
    expect(await listAccessibilityViolations(page, "header")).toEqual([]);
    await page.getByRole("option", { name: `Show ${TENANTS - results.length} more results` }).click();
    expect(new Set(await listResults(page)).size).toBe(TENANTS);
  });

  test("each tenant has its own longest match, in the search and in `route explain`", async () => {
    const page = await openExport(html);
    expect(await search(page, "10.22.5.7")).toEqual([
      "network | 10.22.0.0/16 | ts-t3 · az2/vpc-t3 | 1 path reachable",
      "network | 10.22.5.0/24 | ts-t4 · az2/vpc-t4 | 1 path reachable",
    ]);
    expect(parseJsonOutput((await run(env, "route", "explain", "10.22.5.7", "--json")).stdout)).toMatchObject(
      {
        prefix: "10.22.0.0/16",
        paths: [{ router: "vpc-t3" }],
        otherMatches: [{ prefix: "10.22.5.0/24", paths: [{ router: "vpc-t4" }] }],
      },
    );
    expect(await run(env, "route", "explain", "10.22.5.7")).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/az2\/vpc-t3.*az2\/vpc-t4/s),
    });
  });

  test("qualified names, router ports and addresses in URL notation are found, exact matches first", async () => {
    const page = await openExport(html);
    const findFirst = async (text: string) => (await search(page, text))[0];
    expect(await findFirst("az2/vpc-t2")).toBe("router | vpc-t2 | az2");
    expect((await search(page, "az2/vpc-t1")).slice(0, 2)).toEqual([
      "router | vpc-t1 | az2",
      "router | vpc-t10 | az2",
    ]);
    expect(await findFirst("az2/lrp-vpc-t2-ts-t2")).toBe(
      "router port | lrp-vpc-t2-ts-t2 | az2/vpc-t2, to ts-t2",
    );
    expect(await findFirst("lrp-wide")).toMatch(/^router port \| lrp-wide \| ts-t3/);
    expect(await search(page, "10.2.0.11:443")).toEqual(await search(page, "10.2.0.11"));
    for (const text of ["[fd00::1]", "[FD00:0::1]:443", "az2/fd00::1"])
      expect(await findFirst(text), text).toMatch(/^network \| fd00::\/64 \| ts-t4/);
    expect(await findFirst("192.0.2.21")).toBe("gateway | az2-gw1 | az2");
    expect(await search(page, "t1-az2-vm1")).toEqual([]);
    expect(await readNotes(page)).toContain("This file contains no VMs");
  });

  test("the view of a shared prefix lists the tenants, problems first, and draws only the selected one", async () => {
    const page = await openExport(html);
    await search(page, "10.2.0.11");
    await page.getByRole("option", { name: "ts-t3" }).click();
    await page.getByRole("link", { name: `${TENANTS} tenants use this prefix` }).click();
    const names = page.getByRole("table", { name: "Tenants" }).getByRole("rowheader");
    await names.first().waitFor();
    expect((await names.allTextContents()).slice(0, 3)).toEqual(["ts-t2", "ts-t1", "ts-t3"]);
    expect(await page.locator("canvas, article").count()).toBe(0);
    await names.first().getByRole("link").click();
    await page.locator("canvas").first().waitFor();
    expect(await page.locator("article h3").allTextContents()).toEqual([expect.stringContaining("on ts-t2")]);
  });

  test("a tap on a phone opens the result, and not the link below it", async () => {
    const page = await openExport(html, {
      viewport: { width: 390, height: 844 },
      hasTouch: true,
      isMobile: true,
    });
    await search(page, "az2/vpc-t");
    const row = page.getByRole("option").nth(4);
    const name = await row.locator(".name").textContent();
    // A finger that starts to scroll the list must not open a result.
    await row.dispatchEvent("pointerdown");
    expect(new URL(page.url()).hash).toBe("");
    await row.tap();
    await page.locator("h1", { hasText: name ?? "" }).waitFor();
    await page.goBack();
    expect(new URL(page.url()).hash).toBe("");
  });

  test("an export with --switch holds only the networks of that tenant", async () => {
    expect(parseJsonOutput((await run(env, "topology", "--switch=ts-t1", "--json")).stdout)).toMatchObject({
      networks: ["az1", "az2"].map((zone) => ({ zone, router: "vpc-t1", transits: ["ts-t1"] })),
    });
  });

  test("the live page finds a VM by name, and has no verdict after the monitor stops", async () => {
    const monitor = await startMonitor(env);
    const page = await openPage();
    await page.goto(`http://monitor:${monitor.readToken()}@${monitor.address}/`);
    await page.locator("h1").waitFor();
    expect(await search(page, "T2-az2-vm")).toEqual([
      "VM port | t2-az2-vm1 | ts-t2 (failed) · az2/vpc-t2 · 10.2.0.11 | 1 path broken",
    ]);
    expect(
      await run(env, ...(await readTraceArguments(page.getByRole("option"), "t2-az1-vm1"))),
    ).toMatchObject({ status: 2 });
    await search(page, "10.2.0.99");
    const unused = await readTraceArguments(page.getByRole("option").first(), "t2-az1-vm1");
    expect(await run(env, ...unused)).toMatchObject({ status: 2 });
    await page.getByRole("combobox").fill("t3-az1-vm1");
    await page.keyboard.press("Enter");
    await page.waitForURL(/t3-az1-vm1/);
    // The names of many routers start with that of this VM.
    await page.getByRole("combobox").fill("vpc");
    await page.keyboard.press("Enter");
    await page.waitForURL((url) => !url.hash.includes("t3-az1-vm1"));
    expect(new URL(page.url()).hash).toBe("#/zone/az2");
    await search(page, "idle");
    expect(await readNotes(page)).toContain("omits 5 VM ports");
    expect(parseJsonOutput(await (await monitor.request("/api/v1/vms?name=idle10")).text())).toMatchObject({
      vms: ["", 0, 1, 2, 3, 4].map((suffix) => ({ name: `idle10${suffix}`, routerPorts: ["lrp-wide"] })),
      omitted: 0,
    });
    expect((await monitor.request("/api/v1/vms")).status).toBe(400);

    await search(page, "10.22.5.7");
    await monitor.stop();
    await page.getByRole("option", { name: "ts-t3 (unknown)" }).waitFor();
    expect(await listResults(page)).toEqual(Array(2).fill(expect.stringMatching(/1 path unknown$/)));
    expect(await search(page, "t2-az2-vm1")).toEqual([]);
    expect(await readNotes(page)).toContain("the monitor is not available");
  });

  test("the search agrees with `trace` for every VM", async () => {
    const vms = ZONES.flatMap((zone) =>
      Array.from({ length: TENANTS }, (_, i) => describeTenant(i + 1, zone)).flatMap(
        ({ vms, transitSwitch }) => vms.map((vm) => ({ ...vm, zone: zone.name, tenant: transitSwitch })),
      ),
    );
    await expectAgreement(env, await openExport(html), vms);
  });
});

test("a network on a transit router is found, although it has no path", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones({}, { schemas: writeNewestSchemas() });
  expect(await runOvnIc(sandbox, "nbctl", "tr-add", "tr1")).toMatchObject({ status: 0 });
  await settled();
  const commands = joinCtlCommands(
    "lrp-add tr1 tr1-net 0a:00:00:00:07:01 10.77.0.1/24",
    "ls-add net",
    "lsp-add net net-tr1",
    "set Logical_Switch_Port net-tr1 type=router addresses=router options:router-port=tr1-net",
  );
  await nbctl("az2", ...commands);
  await settled();
  const page = await openExport(await exportPage(sandbox.env));
  expect(await search(page, "10.77.0.9")).toEqual([
    expect.stringMatching(/^network \| 10.77.0.0\/24 \| tr1.* · az2\/tr1 \| no paths$/),
  ]);
  expect(await readTraceArguments(page.getByRole("option"), "vm1")).toEqual(["trace", "vm1", "10.77.0.9"]);
});

test.each(sampleCases([undefined, ...(Object.keys(PLATFORM_LAYOUTS) as PlatformName[])]))(
  "in the example layout %s, the search agrees with `trace`, and an unknown address matches no route",
  async (platform) => {
    const env = await startExampleSandbox(platform);
    const page = await openExport(await exportPage(env));
    const vms = ZONES.flatMap(({ name: zone, n }) => {
      const { name, addresses } = platform
        ? PLATFORM_LAYOUTS[platform].describeZone(zone, n).vm
        : { name: `vm${n}`, addresses: [`10.0.${n}.2`] };
      return addresses.map((address) => ({ zone, name, address }));
    });
    await expectAgreement(env, page, vms);
    expect(await search(page, "10.9.9.9")).toEqual([]);
    expect(await readNotes(page)).toContain("No network has this address");
  },
);

/** A VM with an address, and the transit switch of its tenant if there are several. */
interface ExampleVm {
  readonly zone: string;
  readonly name: string;
  readonly address: string;
  readonly tenant?: string;
}

/**
 * Searches for the address of each VM. The result for the VM's tenant must be reachable exactly if the command in its
 * view succeeds from that tenant's VM in the other zone.
 */
async function expectAgreement(env: NodeJS.ProcessEnv, page: Page, vms: readonly ExampleVm[]): Promise<void> {
  for (const { zone, name, address, tenant = "" } of vms) {
    const source = vms.find((other) => other.zone !== zone && (other.tenant ?? "") === tenant);
    await search(page, address);
    const expand = page.getByRole("option", { name: /^Show/ });
    if (await expand.isVisible()) await expand.click();
    const row = page.getByRole("option").filter({ hasText: new RegExp(`${tenant}\\b.* · ${zone}/`) });
    const isReachable = (await row.locator(".state.reachable").count()) === 1;
    const trace = await run(env, ...(await readTraceArguments(row, `${source?.zone}/${source?.name}`)));
    expect(trace.status, `${name}: ${trace.stdout}${trace.stderr}`).toBe(isReachable ? 0 : 2);
    expect(trace.stdout).toContain(name);
  }
}
