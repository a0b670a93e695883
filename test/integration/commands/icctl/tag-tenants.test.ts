/** Three tenants with equal prefixes share one transit switch, and route tags separate them. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import {
  computeStatus,
  diagnoseDeployment,
  listGateways,
  listRoutes,
  openSession,
  selectDomains,
} from "#operations/index";
import { joinCtlCommands } from "#sandbox/command-line";
import { getSandboxConfigPath } from "#sandbox/directory";
import type { Sandbox } from "#sandbox/index";
import { startMonitor } from "#test/harness/icctl/monitor";
import { shareTenants } from "#test/harness/icctl/tenants";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { openTopology, startBrowser } from "#test/harness/web/browser";
import { startGatewayElection } from "#test/harness/zones/gateway-election";

const [ZONES, TAGS] = [
  ["az1", "az2"],
  ["t1", "t2", "t3"],
];
const RULES = "ic-route-learn-tag-rules";
const getTenants = shareTenants({ tenants: TAGS.length });
const getMixedZones = shareTenants({
  tenants: 1,
  controllers: new Map([
    ["az1", "builtin"],
    ["az2", "c"],
  ]),
});

let sandbox: Sandbox;

const icctl = (...args: string[]) => runOvnIc(sandbox, ...args);
const readJson = async (...args: string[]) => parseJsonOutput((await icctl(...args, "--json")).stdout);
const nbctl = (zone: string, ...commands: string[]) =>
  sandbox.run("ovn-nbctl", joinCtlCommands(...commands), zone);

/** Changes a zone until the test ends. */
async function change(zone: string, commands: string[], undo: string[]): Promise<void> {
  await nbctl(zone, ...commands);
  onTestFinished(async () => void (await nbctl(zone, ...undo)));
}

function disableTenant2(zone: string): Promise<void> {
  const command = "lrp-set-enabled lrp-vpc-t2-shared";
  return change(zone, [`${command} disabled`], [`${command} enabled`]);
}

function addNetwork(zone: string, tag: string, network: string): Promise<void> {
  return change(
    zone,
    [
      `lrp-add vpc-${tag} extra-${tag} 0a:00:00:00:07:01 ${network}`,
      `lsp-add net-${tag} to-extra-${tag}`,
      `set Logical_Switch_Port to-extra-${tag} type=router addresses=router options:router-port=extra-${tag}`,
    ],
    [`lrp-del extra-${tag}`, `lsp-del to-extra-${tag}`],
  );
}

/** Replaces the tag rules of some tenants in a zone until the test ends. */
function setRules(zone: string, rules: Record<string, string>): Promise<void> {
  const set = (tag: string, value: string) =>
    `set Logical_Router_Port lrp-vpc-${tag}-shared options:${RULES}='"${value}"'`;
  const entries = Object.entries(rules);
  return change(
    zone,
    entries.map(([tag, value]) => set(tag, value)),
    entries.map(([tag]) => set(tag, `allow:${tag}`)),
  );
}

function writeFile(name: string, text: string): string {
  const file = join(createTempDirectory(), name);
  writeFileSync(file, text);
  return file;
}

const writeManifest = (manifest: object) =>
  writeFile("manifest.json", JSON.stringify({ version: 1, ...manifest }));

/** Returns the option with which only az1 is readable. */
function selectOnlyAz1(): string {
  const config = readFileSync(getSandboxConfigPath(sandbox), "utf8");
  return `--config=${writeFile("az1.toml", config.slice(0, config.indexOf('[zones."az2"]')))}`;
}

const expectStates = (...states: string[]) =>
  ["shared", ...TAGS.map((tag) => `shared/${tag}`)].map((name, i) => ({ name, state: states[i] }));

/** Waits until the controllers have undone the changes of the previous test. */
beforeEach(async () => {
  const listRoutes = async () => (await icctl("route", "list")).stdout;
  await expect
    .poll(listRoutes, { timeout: WAIT_TIMEOUT_MS })
    .toContain("12 instances: 6 advertised, 6 learned.");
});

beforeAll(async () => {
  sandbox = await getTenants();
  const stops = await Promise.all(ZONES.map((zone) => startGatewayElection(sandbox, zone)));
  for (const zone of ZONES)
    await nbctl(
      zone,
      ...TAGS.flatMap((tag) => [
        `lrp-del lrp-vpc-${tag}-ts-${tag}`,
        `lsp-del lsp-ts-${tag}-${zone}-vpc-${tag}`,
      ]),
    );
  await sandbox.run(
    "ovn-ic-nbctl",
    joinCtlCommands(
      ...TAGS.map((tag) => `ts-del ts-${tag}`),
      "create Transit_Switch name=shared other_config:subnet=169.254.200.0/24",
    ),
  );
  // The later tenants have the prefixes of the earlier ones, and their plans must have no warning.
  for (const tag of TAGS)
    for (const zone of ZONES)
      expect(
        await icctl("attach", `${zone}/vpc-${tag}`, "shared", `--tag=${tag}`, `--learn-tags=${tag}`, "--yes"),
      ).toMatchObject({ status: 0, stderr: "" });
  return async () => void (await Promise.all(stops.map((stop) => stop())));
}, 4 * WAIT_TIMEOUT_MS);

test.each([
  ["both zones", () => [], "reachable"],
  ["one zone", () => [selectOnlyAz1()], "peer"],
])("equal prefixes do not conflict with %s readable", async (_, getOptions, verdict) => {
  const options = getOptions();
  expect(await readJson("reachability", ...options)).toMatchObject({
    counts: { [verdict]: 6, broken: 0, unknown: 0, blocked: 0, "not-connected": 0 },
  });
  expect((await icctl("doctor", ...options)).stdout).toMatch(/^No errors or warnings/);
  expect((await icctl("trace", "t2-az1-vm1", "10.2.0.11", ...options)).stdout).toContain(
    "to lsp-shared-az2-vpc-t2",
  );
  expect(await readJson("route", "explain", "10.2.0.0/24", ...options)).toMatchObject({
    verdict: "learned",
    paths: { length: 3 },
  });
});

test("a prefix that another tenant has in the other zone is evaluated, and is not a duplicate", async () => {
  await addNetwork("az1", "t1", "10.7.0.1/24");
  await addNetwork("az2", "t2", "10.7.0.1/24");
  await addNetwork("az2", "t3", "10.7.0.1/25");
  const routes = ["10.7.0.0/24@az2/vpc-t1", "10.7.0.0/24@az1/vpc-t2", "10.7.0.0/25@az1/vpc-t3"];
  expect(await icctl("wait", ...routes.map((route) => `--route=${route}`))).toMatchObject({ status: 0 });
  expect(await readJson("reachability")).toMatchObject({ counts: { reachable: 12, "not-connected": 0 } });
  expect((await icctl("doctor", "-v")).stdout).not.toMatch(/IC060[89]/);
  expect(await readJson("route", "explain", "10.7.0.5", "--to=az2/vpc-t1")).toMatchObject({
    prefix: "10.7.0.0/24",
    verdict: "learned",
  });
});

test("tags do not separate the prefixes of a peer if no readable port has an allow rule", async () => {
  await setRules("az1", { t1: "block:t2,t3", t2: "block:t1,t3", t3: "block:t1,t2" });
  await addNetwork("az1", "t1", "10.8.0.1/24");
  await addNetwork("az2", "t2", "10.8.0.1/24");
  expect(
    await icctl("wait", "--route=10.8.0.0/24@az2/vpc-t1", "--route=10.8.0.0/24@az1/vpc-t2"),
  ).toMatchObject({ status: 0 });
  expect((await icctl("doctor", "--check=IC0608", selectOnlyAz1())).stdout).toContain(
    "the same prefix 10.8.0.0/24",
  );
  expect(await readJson("trace", "t2-az1-vm1", "10.2.0.11", selectOnlyAz1())).toMatchObject({
    return: { paths: { length: 3 } },
  });
});

test("a mistyped tag is shown with the rule that rejects it, and no fix guesses the intended tag", async () => {
  const setTag = (tag: string) => [`set Logical_Router_Port lrp-vpc-t1-shared options:ic-route-tag=${tag}`];
  await change("az2", setTag("t11"), setTag("t1"));
  for (const args of [
    ["route", "explain", "10.2.0.0/24", "--source=az2/vpc-t1", "--to=az1/vpc-t1"],
    ["trace", "t1-az1-vm1", "t1-az2-vm1"],
  ]) {
    const read = async () => (await icctl(...args)).stdout.replace(/\s+/g, " ");
    await expect
      .poll(read, { timeout: WAIT_TIMEOUT_MS })
      .toContain(`${RULES}=allow:t1; the advertising port has tag t11`);
    expect(await read()).not.toContain("ovn-nbctl");
  }
});

test("a port that allows a second tag shows its requests to the receiving tenant, but not to a third", async () => {
  await addNetwork("az2", "t2", "10.9.0.1/24");
  await change(
    "az1",
    ["set Logical_Router_Port lrp-vpc-t1-shared options:ic-route-filter-learn=10.9.0.0/24"],
    ["remove Logical_Router_Port lrp-vpc-t1-shared options ic-route-filter-learn"],
  );
  await setRules("az1", { t1: "allow:t1,t2" });
  expect(
    await icctl("wait", "--route=10.9.0.0/24@az1/vpc-t1", "--route=10.9.0.0/24@az1/vpc-t2"),
  ).toMatchObject({ status: 0 });
  expect(await readJson("reachability", "--router=az1/vpc-t3")).toMatchObject({
    counts: { reachable: 2, blocked: 0 },
  });
  expect(await readJson("status", "--router=az1/vpc-t2")).toMatchObject({
    transits: ["shared", "shared/t2"].map((name) => ({ name })),
  });
  expect(JSON.stringify(await readJson("reachability", "--router=az1/vpc-t2"))).toContain("vpc-t1");
});

test("status --router counts only the ports and routes of the router's tenant", async () => {
  const summarize = (ports: string, routes: string, learned: number) => ({
    text: expect.stringContaining(`${ports}, ${routes} advertised, ${learned} learned`),
  });
  const [own, all] = [summarize("1 port", "1 route", 1), summarize("3 ports", "3 routes", 3)];
  expect(await readJson("status", "--router=az1/vpc-t1")).toMatchObject({
    zones: [own, own],
    ic: { routes: 2 },
  });
  expect(await readJson("status", "--switch=shared")).toMatchObject({ zones: [all, all], ic: { routes: 6 } });
  expect(await readJson("status", "--router=az1/vpc-t1", selectOnlyAz1())).toMatchObject({
    zones: [own, { text: expect.stringContaining("1 port, 1 route advertised") }],
  });
});

test("a disabled port fails only its own tenant, and does not block another tenant's change", async () => {
  await disableTenant2("az1");
  const transits = expectStates("healthy", "healthy", "failed", "healthy");
  const zone = { state: "healthy" };
  expect(await readJson("status")).toMatchObject({ transits, zones: [zone, zone] });
  expect(await readJson("status", selectOnlyAz1())).toMatchObject({ transits });
  expect(await readJson("topology")).toMatchObject({
    transits: [expect.not.objectContaining({ fault: expect.anything() })],
  });
  const monitor = await startMonitor(sandbox.env, "--interval=0.5");
  await expect
    .poll(() => monitor.read("ovn_ic_tenant_fault"), { timeout: WAIT_TIMEOUT_MS })
    .toEqual({ "route-tag shared/t2 failed tenant IC0412 port-disabled": 1 });
  expect(await monitor.read("ovn_ic_transits")).toEqual({ healthy: 1 });
  for (const prefixes of ["10.1.0.0/16", "all"])
    expect(await icctl("attach", "az1/vpc-t1", "shared", `--advertise=${prefixes}`, "--yes")).toMatchObject({
      status: 0,
      stderr: "",
    });
});

test("the web UI has a page for each tenant by tag, which omits the other tenants", async () => {
  await disableTenant2("az2");
  const file = join(createTempDirectory(), "topology.html");
  writeFileSync(file, (await icctl("topology", "--format=html")).stdout);
  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await openTopology(page, file);
  const follow = async (name: RegExp, title: string) => {
    await page.getByRole("link", { name }).first().click();
    await page.locator("h1", { hasText: title }).waitFor();
    return page.locator("main").innerText();
  };
  await follow(/^shared$/, "shared/t2 has failed");
  const tenant = await follow(/^shared\/t1$/, "shared/t1 is healthy");
  const route = await follow(/^10\.2\.0\./, "10.2.0.0/24");
  expect(tenant).toContain("2 paths reachable");
  expect(tenant + route).not.toMatch(/vpc-t[23]/);
});

test("--router omits the other tenants and their faults", async () => {
  const snapshot = join(createTempDirectory(), "before.json");
  expect(await icctl("snapshot", "save", snapshot)).toMatchObject({ status: 0 });
  await disableTenant2("az2");
  const commands = [
    "status",
    "doctor",
    "reachability -v",
    "topology",
    "route list",
    "route explain 10.2.0.0/24",
    "gateway list -v",
    "export",
  ];
  for (const words of [...commands.map((command) => command.split(" ")), ["snapshot", "diff", snapshot]]) {
    const { status, stdout } = await icctl(...words, "--router=az1/vpc-t1");
    expect
      .soft({ status, stdout }, words.join(" "))
      .toEqual({ status: 0, stdout: expect.not.stringMatching(/\bt[23]\b|broken/) });
  }
  expect(await icctl("status", "--router=az1/vpc-t2")).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^shared\/t2 has failed/),
  });
});

test("the library's reports about one router omit the other tenants and their faults", async () => {
  await disableTenant2("az2");
  const zones = Object.fromEntries([...sandbox.azs].map(([name, { nb, sb }]) => [name, { nb, sb }]));
  const session = await openSession({ icNb: sandbox.icNb, icSb: sandbox.icSb, zones });
  onTestFinished(() => session.close());
  const whole = await session.read();
  const selected = selectDomains(whole, { routers: ["az1/vpc-t1"] });
  for (const analyze of [computeStatus, diagnoseDeployment, listGateways, listRoutes]) {
    expect.soft(JSON.stringify(analyze(whole)), analyze.name).toMatch(/\bt2\b/);
    expect.soft(JSON.stringify(analyze(selected)), analyze.name).not.toMatch(/\bt[23]\b/);
  }
});

test("status --switch accepts the name of a tenant", async () => {
  expect(await readJson("status", "--switch=shared/t3")).toMatchObject({
    transits: [{ name: "shared" }, { name: "shared/t3" }],
  });
});

test.each(["ipam list", "attach --dry-run az1/vpc-t1", "detach --dry-run az1/vpc-t1"])(
  "%s with the name of a tenant suggests its switch",
  async (command) => {
    expect((await icctl(...command.split(" "), "shared/t1")).stderr).toContain('did you mean "shared"?');
  },
);

test("a switch port without a router port makes a selected tenant unknown, and is not shown", async () => {
  await change(
    "az2",
    [
      "lsp-add shared orphan",
      "set Logical_Switch_Port orphan type=router addresses=router options:router-port=deleted",
    ],
    ["lsp-del orphan"],
  );
  expect(await readJson("status", "--router=az1/vpc-t1")).toMatchObject({
    transits: [{ name: "shared" }, { name: "shared/t1", state: "unknown" }],
  });
  const { stdout } = await icctl("doctor", "--router=az1/vpc-t1");
  expect(stdout.replace(/\s+/g, " ")).toContain("its tenant is unknown");
  expect(stdout).not.toContain("orphan");
});

/** Stores assertions on the shared switch until the test ends. */
async function applyAssertions(...assertions: object[]): Promise<void> {
  const apply = (transit_switches: object) =>
    icctl("apply", writeManifest({ name: "checks", transit_switches }), "--yes");
  expect(await apply({ shared: { assertions } })).toMatchObject({ status: 0 });
  onTestFinished(async () => void (await apply({ shared: { assertions: [] } })));
}

test("an unknown assertion leaves the switch and the other tenants healthy", async () => {
  await applyAssertions({
    from: "az1/vpc-t2",
    to: "az2/vpc-t2",
    to_prefix: "192.0.2.0/24",
    expect: "unreachable",
  });
  expect(await readJson("status")).toMatchObject({
    assertions: { unknown: 1 },
    transits: expectStates("healthy", "healthy", "unknown", "healthy"),
  });
  expect(await icctl("status", "--router=az1/vpc-t1")).toMatchObject({ status: 0 });
});

test("a violated assertion counts only against the tenant that it names", async () => {
  await applyAssertions({ from: "az1/vpc-t2", to: "az2/vpc-t2", expect: "reachable" });
  await disableTenant2("az2");
  expect(await readJson("status")).toMatchObject({
    assertions: { violated: 1 },
    transits: expectStates("healthy", "healthy", "failed", "healthy"),
  });
});

test("export writes the learned tags, and apply and attach plan to change them", async () => {
  const { stdout } = await icctl("export", "--json");
  expect(stdout).toContain(`"${RULES}": "allow:t3"`);
  const changed = writeFile("changed.json", stdout.replace("allow:t3", "allow:t3,later"));
  const plan = { status: 2, stdout: expect.stringContaining(`${RULES} allow:t3 → allow:t3,later`) };
  expect(await icctl("apply", changed, "--dry-run")).toMatchObject(plan);
  expect(await icctl("attach", "az1/vpc-t3", "shared", "--learn-tags=t3,later", "--dry-run")).toMatchObject(
    plan,
  );
  expect(await icctl("attach", "az1/vpc-t3", "shared", "--learn-tags=allow:t3")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("comma-separated tags"),
  });
});

test("--router omits a transit switch that only another tenant uses", async () => {
  await sandbox.run("ovn-ic-nbctl", [
    "create",
    "Transit_Switch",
    "name=private",
    "other_config:subnet=169.254.201.0/24",
  ]);
  onTestFinished(async () => {
    expect(await icctl("detach", "az1/vpc-t3", "private", "--yes")).toMatchObject({ status: 0 });
    await sandbox.run("ovn-ic-nbctl", ["ts-del", "private"]);
  });
  await nbctl("az1", "wait-until Logical_Switch private");
  expect(await icctl("attach", "az1/vpc-t3", "private", "--yes")).toMatchObject({ status: 0 });
  for (const command of [["topology"], ["gateway", "list", "-v"]]) {
    expect((await icctl(...command, "--router=az1/vpc-t1")).stdout).not.toContain("private");
    expect((await icctl(...command, "--router=az1/vpc-t3")).stdout).toContain("private");
  }
  expect(await readJson("status", "--router=az1/vpc-t1")).toMatchObject({
    zones: [{ text: expect.stringContaining("1 port, 1 route advertised") }, {}],
    ic: { transitSwitches: 1, routes: 2 },
  });
});

test("attach and apply refuse a tag rule that the zone's controller would ignore", async () => {
  const mixed = await getMixedZones();
  const port = { options: { [RULES]: "allow:t1" } };
  const manifest = writeManifest({
    zones: { az2: { routers: { "vpc-t1": { transit_switches: { "ts-t1": port } } } } },
  });
  for (const args of [
    ["attach", "az2/vpc-t1", "ts-t1", "--learn-tags=t1"],
    ["apply", manifest],
  ])
    expect(await runOvnIc(mixed, ...args, "--yes")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining(`${RULES}=allow:t1 would be ignored`),
    });
});
