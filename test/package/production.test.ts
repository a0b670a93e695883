// Follows the guides for real hosts on three Debian machines, from the tutorial to a reboot, while a VM in az1 pings
// the other zones. Each test continues from the state that the previous one left, and fails if this toolkit's programs
// log an unexpected warning. The commands and their output are written to .cache/production-guide-SUITE.log.

import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { readTutorialSteps } from "../e2e/docs/tutorial-steps.ts";
import { ROOT } from "../harness/programs/built-programs.ts";
import { INSTALL_TIMEOUT_MS } from "../harness/programs/debian.ts";
import { runOrThrow } from "../harness/programs/process.ts";
import { WAIT_TIMEOUT_MS, waitUntil } from "../harness/wait.ts";
import { DEBIAN_PACKAGE } from "./built-packages.ts";
import { ContinuousPing } from "./continuous-ping.ts";
import { HostGuide, readCodeBlock } from "./host-guide.ts";
import { LoggedWarnings } from "./logged-warnings.ts";
import type { Host, HostName, ProductionHosts, ProductionHostsOptions } from "./production-hosts.ts";
import { getVmAddress, HOST_NAMES, rebootCentralNode, startProductionHosts } from "./production-hosts.ts";

vi.setConfig({ testTimeout: 2 * INSTALL_TIMEOUT_MS });

const CRON_INTERVAL_MS = 60_000;
const STOP_SERVERS = "systemctl stop ovn-ovsdb-server-ic-{nb,sb}";
const DELETE_FILES = `${STOP_SERVERS}; rm /var/lib/ovn/ovn_ic_?b_db.db`;

/** The warnings of a step that stops or starts servers. Whether they appear depends on how long the step takes. */
const DISCONNECTED = /\|OVN_\w+ has been disconnected for /;
const RELAY_UNUSABLE = /\|no usable relay in |:6666: .*; not reading from this server/;

const guide = new HostGuide(
  ["docs/production.md", "docs/recovery.md", "docs/certificates.md", "docs/upgrades.md"],
  on,
);
const cleanUps: (() => unknown)[] = [];
const pings = new Map<HostName, ContinuousPing>();
const warnings = new Map<HostName, LoggedWarnings>();
let expectedWarnings: RegExp[] = [];
let directory: string;
let transcript: string;
let deployment: ProductionHosts;
let failedTest: string | null = null;
let routeCount = 0;

function on(name: HostName): Host {
  return deployment[name].host;
}

const cleanUp = (remove: () => unknown) => void cleanUps.unshift(remove);

/** Allows warnings until the end of the current test. */
const allowWarnings = (...patterns: RegExp[]) => void expectedWarnings.push(...patterns);

/** Boots the hosts for the tests of the enclosing block. */
function useHosts(suite: ProductionHostsOptions["suite"]): void {
  beforeAll(async () => {
    [failedTest, routeCount] = [null, 0];
    directory = mkdtempSync(join(tmpdir(), "production-"));
    cleanUp(() => rmSync(directory, { recursive: true, force: true }));
    transcript = join(ROOT, `.cache/production-guide-${suite}.log`);
    writeFileSync(transcript, "");
    const options = { suite, directory, cleanUp, debianPackage: DEBIAN_PACKAGE, transcript };
    deployment = await startProductionHosts(options);
    for (const name of HOST_NAMES) warnings.set(name, await LoggedWarnings.watch(on(name).machine));
  }, INSTALL_TIMEOUT_MS);

  afterAll(async () => {
    for (const remove of cleanUps.splice(0)) await remove();
  });

  beforeEach(({ task }) => {
    if (failedTest !== null) throw new Error(`cannot continue after the failure of: ${failedTest}`);
    appendFileSync(transcript, `\n==== ${task.name}\n`);
    expectedWarnings = [];
  });

  afterEach(async ({ task }) => {
    // An unexpected warning does not prevent the next test.
    if (task.result?.state === "fail") failedTest ??= task.name;
    const lines: string[] = [];
    for (const [name, log] of warnings) for (const line of await log.take()) lines.push(`${name}: ${line}`);
    for (const line of lines) appendFileSync(transcript, `logged on ${line}\n`);
    const unexpected = lines.filter((line) => !expectedWarnings.some((pattern) => pattern.test(line)));
    expect(unexpected, "unexpected warnings").toEqual([]);
  });
}

const joinCluster = (...newServers: HostName[]) => guide.runSection("Joining the cluster", { newServers });

/** Waits until the guide's check passes. Servers and controllers reconnect with a backoff. */
async function waitUntilHealthy(): Promise<void> {
  const check = () => guide.runSection("6. Check the result");
  await vi.waitFor(check, { timeout: 2 * WAIT_TIMEOUT_MS, interval: 500 });
}

/** Advertises a new route from each zone, and waits until the next zone has learned it. */
async function expectRoutesToPropagate(): Promise<void> {
  routeCount++;
  const getPrefix = (index: number) => `172.${16 + index}.${routeCount}.0/24`;
  // Add all routes first, so that one run of a cron job suffices.
  for (const [index, name] of HOST_NAMES.entries())
    await on(name).runScript(
      `ovn-nbctl lr-route-add lr${index + 1} ${getPrefix(index)} ${getVmAddress(name)}`,
    );
  for (const index of HOST_NAMES.keys()) {
    const prefix = getPrefix(index);
    const next = on(HOST_NAMES[index + 1] ?? "az1");
    const listRoutes = () => next.machine.run("ovn-nbctl", "list", "Logical_Router_Static_Route");
    await waitUntil(
      async () => (await listRoutes()).includes(prefix),
      `${next.name} learns ${prefix}`,
      CRON_INTERVAL_MS + WAIT_TIMEOUT_MS,
    );
  }
}

/** Returns the number of lost packets of each ping since the previous call. @throws Error if a ping gets no replies */
async function countLostPackets(): Promise<number[]> {
  const losses: number[] = [];
  for (const [name, ping] of pings) {
    const { sent, lost } = await ping.count();
    appendFileSync(transcript, `ping from az1 to ${name}: ${sent} sent, ${lost} lost\n`);
    losses.push(lost);
  }
  return losses;
}

/** Checks the result of a procedure: the zones are healthy, changes propagate, and no packet was lost. */
async function expectWorkingDeployment(): Promise<void> {
  await waitUntilHealthy();
  await expectRoutesToPropagate();
  expect(await countLostPackets(), "lost packets to az2 and az3").toEqual([0, 0]);
}

/** A zone that runs from cron is healthy only after the job's next run, which also propagates the routes. */
async function expectWorkingCronDeployment(): Promise<void> {
  // Until then, the monitor can report the routes as pending.
  allowWarnings(/monitor: warning: IC0206 az1:/);
  await expectRoutesToPropagate();
  await waitUntilHealthy();
  expect(await countLostPackets(), "lost packets to az2 and az3").toEqual([0, 0]);
}

async function expectMonitorToReadZones(): Promise<void> {
  const metric = /^ovn_ic_database_state\{az="az3",.*state="working"\} 1$/m;
  await expect.poll(() => on("az2").machine.scrape(9477), { interval: 500 }).toMatch(metric);
}

async function expectRbac(state: "enabled" | "disabled"): Promise<void> {
  expect(await on("az1").runScript("ovn-icctl rbac status")).toMatch(new RegExp(`^RBAC is ${state}`));
}

async function expectRelayInUse(): Promise<void> {
  const readStatus = () => on("az2").machine.run("ovn-appctl", "-t", "ovn-ic", "status");
  await expect.poll(readStatus, { timeout: 2 * WAIT_TIMEOUT_MS, interval: 500 }).toContain("192.0.2.2:6666");
}

/** Returns the SHA-256 fingerprint of the certificate that each listener of the IC databases presents. */
async function listServedCertificates(): Promise<Set<string>> {
  const output = await on("az1").runScript(`
    for address in 192.0.2.{1,2,3}:{6645,6646}; do
      openssl s_client -connect $address 2>/dev/null | openssl x509 -noout -fingerprint -sha256
    done`);
  return new Set(output.trim().split("\n"));
}

/** Runs a command in a new shell on a central node or a gateway. */
function runAtPrompt(prompt: string, command: string): Promise<string> {
  for (const { host, gateway } of Object.values(deployment)) {
    if (prompt === host.name) return host.runScript(command);
    if (prompt === gateway.name) return runOrThrow(["sh", "-ec", command], gateway.env);
  }
  throw new Error(`unknown host in a prompt: ${prompt}`);
}

async function followTutorial(): Promise<void> {
  const steps = readTutorialSteps();
  for (const { host, command, excerpts } of steps) {
    const output = await runAtPrompt(host, command);
    for (const excerpt of excerpts) expect(output, command).toContain(excerpt);
  }
  // The production guide has a third zone, which keeps OVN's controller.
  const toThirdZone = (text: string) => text.replace(/\b(az|gw|lr)2\b/g, (_, kind) => `${kind}3`);
  for (const { host, command } of steps.filter((step) => step.host.endsWith("2")))
    await runAtPrompt(toThirdZone(host), toThirdZone(command).replace("ovn-ic-tools use && ", ""));

  for (const name of ["az2", "az3"] as const) {
    const ping = new ContinuousPing(deployment.az1.vm, getVmAddress(name), join(directory, `${name}.ping`));
    cleanUp(() => ping.stop());
    pings.set(name, ping);
    // The first requests are lost while the gateways resolve each other's addresses.
    await ping.count();
  }
}

async function setUpCluster(): Promise<void> {
  allowWarnings(DISCONNECTED);
  for (const heading of ["Setup", "1. Create certificates", "2. Create the cluster"])
    await guide.runSection(heading);
  await joinCluster("az2", "az3");
  await guide.runSection("3. Restart the controllers");
  await guide.runSection("4. Serve each zone's NB and SB over TLS");
  await guide.runSection("5. Configure the commands");
  await expectWorkingDeployment();
  expect(await on("az3").runScript("ovn-appctl -t ovn-ic version")).not.toContain("ovn-ic-tools");

  const keys = "-p /etc/ovn/pki/az2-privkey.pem -c /etc/ovn/pki/az2-cert.pem -C /etc/ovn/pki/all-ca.pem";
  const readOtherZone = on("az2").runScript(`ovn-nbctl --db=ssl:192.0.2.1:6641 ${keys} show`);
  await expect(readOtherZone).rejects.toThrow("database connection failed");
}

async function enableRbacAndRelay(): Promise<void> {
  allowWarnings(RELAY_UNUSABLE);
  await guide.runSection("Enabling RBAC");
  await guide.runSection("Relays");
  await expectWorkingDeployment();
  await expectRbac("enabled");
  await expectRelayInUse();
}

async function rebuildCluster(): Promise<void> {
  allowWarnings(DISCONNECTED, RELAY_UNUSABLE);
  for (const name of ["az2", "az3"] as const) await on(name).runScript(DELETE_FILES);
  const steps = guide.getSteps("Recovering from the loss of two servers");
  const [preparation, creation] = [steps.slice(0, -1), steps.slice(-1)];
  await guide.runSteps(preparation);

  // An interactive shell continues with the next line after a failure.
  const { machine } = on("az1");
  await machine.run("mv", "/var/lib/ovn/ovn_ic_sb_db.db", "/root");
  await expect(machine.run("bash", "-c", creation[0]?.commands ?? "")).rejects.toThrow("ovn_ic_sb_db.db");
  await expect(machine.run("systemctl", "is-active", "ovn-ovsdb-server-ic-nb")).rejects.toThrow("inactive");
  await machine.run("mv", "/root/ovn_ic_sb_db.db", "/var/lib/ovn");

  await guide.runSteps(creation);
  await joinCluster("az2", "az3");
  expect(await guide.runSection("Completing a new cluster")).toBe("");
  await expectWorkingDeployment();
  await expectRbac("enabled");
  await expectRelayInUse();
}

describe("on Debian 13", () => {
  useHosts("trixie");

  test("the tutorial connects the zones", followTutorial);

  test("the setup moves standalone databases to a cluster with TLS", setUpCluster);

  test("RBAC restricts az2, whose controller then reads from a relay", enableRbacAndRelay);

  test("a server that has lost its files does not start", async () => {
    allowWarnings(DISCONNECTED, RELAY_UNUSABLE);
    await on("az1").runScript(DELETE_FILES);
    for (const unit of ["ovn-ovsdb-server-ic-nb", "ovn-ovsdb-server-ic-sb"])
      await expect(on("az1").machine.run("systemctl", "start", unit)).rejects.toThrow(
        `${unit}.service failed`,
      );
    await on("az1").runScript(STOP_SERVERS);
  });

  test("a first server that has created its own cluster is replaced", async () => {
    allowWarnings(DISCONNECTED, RELAY_UNUSABLE);
    // Without this guide, the first server has neither the drop-in nor a remote address.
    const dropIn = "/etc/systemd/system/ovn-ovsdb-server-ic-.service.d/file.conf";
    await on("az1").runScript(`
    mv ${dropIn} /root; systemctl daemon-reload
    sed -Ei.saved 's/--db-ic-.b-cluster-remote-addr=[^ ]+//g' /etc/default/ovn-ic
    systemctl start ovn-ovsdb-server-ic-{nb,sb}
    ovsdb-client -t 30 wait unix:/run/ovn/ovn_ic_nb_db.sock OVN_IC_Northbound connected
    ovsdb-client -t 30 wait unix:/run/ovn/ovn_ic_sb_db.sock OVN_IC_Southbound connected`);
    await expectRoutesToPropagate();
    expect(await on("az1").runScript("ovn-icctl doctor --check IC0907")).toContain(
      "Replacing a failed server",
    );

    const output = await guide.runSection("Replacing a failed server");
    expect(new Set(output.match(/^Cluster ID: .*/gm)).size).toBe(2);
    await joinCluster("az1");
    await expectWorkingDeployment();
    const members =
      "ovn-appctl -t /run/ovn/ovn_ic_sb_db.ctl cluster/status OVN_IC_Southbound | grep -c ' at ssl:'";
    expect(await on("az1").runScript(members)).toBe("3\n");
    await on("az1").runScript(
      `mv /etc/default/ovn-ic{.saved,}; mv file.conf ${dropIn}; systemctl daemon-reload`,
    );
    await expectRelayInUse();
  });

  test(
    "the cluster is rebuilt after the loss of two servers, and no server starts after a failed step",
    rebuildCluster,
  );

  test("a snapshot restores the IC databases after the loss of all files, and a newer transit switch keeps its port", async () => {
    allowWarnings(DISCONNECTED, RELAY_UNUSABLE, /IC-[NS]B was recreated/);
    await guide.runSection("Backups");
    await on("az1").runScript(`
    ovn-ic-nbctl --db=unix:/run/ovn/ovn_ic_nb_db.sock --no-leader-only ts-add ts2
    ovn-nbctl --timeout=60 wait-until Logical_Switch ts2 -- lr-add tenant
    ovn-icctl attach az1/tenant ts2 --address 169.254.101.1/24 --yes`);
    const listPorts = () => on("az1").runScript("ovn-nbctl lsp-list ts2");
    const ports = await listPorts();
    for (const name of HOST_NAMES) await on(name).runScript(DELETE_FILES);

    await guide.runSection("Restoring the IC databases");
    await joinCluster("az2", "az3");
    const commands = await guide.runSteps(guide.getSteps("Completing a new cluster").slice(0, 1));
    expect(commands).toMatch(/^ovn-ic-nbctl .* 'name=ts2'\n$/);
    await on("az1").runScript(commands);
    expect(await guide.runSection("Completing a new cluster")).toBe("");
    await waitUntilHealthy();
    expect(await listPorts()).toBe(ports);
    await expectWorkingDeployment();
    await expectRbac("enabled");
    await expectRelayInUse();
  });

  test("every server presents a renewed certificate without a restart", async () => {
    const before = await listServedCertificates();
    await guide.runSection("Renewing certificates");
    const renewed = await on("az1").runScript("openssl x509 -in pki/ic-cert.pem -noout -fingerprint -sha256");
    expect(before).not.toContain(renewed.trim());
    await expect
      .poll(listServedCertificates, { timeout: WAIT_TIMEOUT_MS })
      .toEqual(new Set([renewed.trim()]));
    await expectWorkingDeployment();
  });

  test("renewing the CAs clears the warning about their expiry", async () => {
    allowWarnings(DISCONNECTED, RELAY_UNUSABLE);
    const [renewal] = guide.getSteps("Renewing the CAs");
    await on("az1").runScript(renewal?.commands.replace("-days 3650", "-days 2") ?? "");
    expect(await on("az1").runScript("ovn-icctl doctor --check IC0904")).toContain("IC0904");

    await guide.runSection("Renewing the CAs");
    await guide.runSection("Loading a new CA certificate", { afterEach: waitUntilHealthy });
    expect(await on("az1").runScript("ovn-icctl doctor --check IC0904")).not.toContain("IC0904");
    await expectWorkingDeployment();
  });

  test("every server refuses the certificate of a revoked zone", async () => {
    allowWarnings(DISCONNECTED, RELAY_UNUSABLE);
    await on("az1").runScript("cd pki; ovs-pki --dir=ca --batch --unique req+sign az4 switch");
    const listAcceptingServers = () =>
      on("az1").runScript(`
      cd pki
      for server in ssl:192.0.2.{1,2,3}:6646 ssl:192.0.2.2:6666; do
        ovsdb-client -t 10 -p az4-privkey.pem -c az4-cert.pem -C servers-ca.pem list-dbs $server | grep OVN | cat
      done`);
    expect(await listAcceptingServers()).toBe("OVN_IC_Southbound\n".repeat(4));

    await guide.runSection("Revoking a zone");
    await guide.runSection("Loading a new CA certificate");
    await expectWorkingDeployment();
    expect(await listAcceptingServers()).toBe("");
  });

  test("az3 changes to this toolkit's controller and back", async () => {
    const readVersion = () => on("az3").runScript("ovn-appctl -t ovn-ic version");
    const readSettings = () => on("az3").runScript("ovn-nbctl get NB_Global . options external_ids");
    const before = await readSettings();
    await guide.runSection("Rolling upgrade of the controllers");
    expect(await readVersion()).toContain("ovn-ic-tools");
    await guide.runSection("Returning to OVN's controller");
    expect(await readVersion()).not.toContain("ovn-ic-tools");
    expect(await readSettings()).toBe(before);
    await expectWorkingDeployment();
  });

  test("a restricted zone is renamed", async () => {
    allowWarnings(/^az2: .*the zone is named west .* in its certificate is az2/);
    await guide.runSection("Renaming a restricted zone");
    for (const name of HOST_NAMES) await on(name).runScript("sed -i 's/^az2 =/west =/' /etc/ovn/ovn-ic.toml");
    await expectWorkingDeployment();
  });

  test("RBAC is disabled", async () => {
    allowWarnings(RELAY_UNUSABLE);
    await guide.runSection("Disabling RBAC");
    await expectWorkingDeployment();
    await expectRbac("disabled");
  });

  test("a backup restores a route that was deleted from a zone's NB", async () => {
    await guide.runSection("Backups");
    await on("az2").runScript("ovn-nbctl lr-route-del lr2 172.17.1.0/24");
    await guide.runSection("Restoring a zone's NB");
    expect(await on("az2").runScript("ovn-nbctl lr-route-list lr2")).toContain("172.17.1.0/24");
    await waitUntilHealthy();
    await expectRoutesToPropagate();
    // The guide states that this interrupts traffic, so the replies only have to resume.
    await countLostPackets();
  });

  test("az3 passes the migration checks, and changes to this toolkit's controller", async () => {
    await on("az3").runScript("ovn-icctl doctor");
    // Status 2 means that the plan has changes.
    const plan = on("az3").machine.run("sh", "-c", "ovn-icctl sync --dry-run --zone az3 || [ $? = 2 ]");
    expect(await plan).toContain("Impact: no routes");
    const commands = readCodeBlock("docs/installation.md", "Switching the controller", "text");
    expect(await on("az3").runScript(commands)).toContain("(ovn-ic-tools)");
    await expectWorkingDeployment();
  });

  test("az2 changes to the unit with a watchdog, and starts the monitor", async () => {
    await guide.runSection("Running the controller with a watchdog");
    await expectWorkingDeployment();
    await on("az2").runScript("systemctl enable --now ovn-ic-monitor");
    await expectMonitorToReadZones();
  });

  test("the crontab line replaces the controller of az1", async () => {
    // The zone has no controller until the first run.
    allowWarnings(/monitor: error: IC02\d\d az1: /);
    const crontab = readCodeBlock("docs/synchronization.md", "Running sync from cron", "crontab");
    await on("az1").runScript(`systemctl disable --now ovn-ic; crontab - <<'END'\n${crontab}END`);
    await expectWorkingCronDeployment();
  });

  test("the servers, the controllers, the cron job and the monitor resume after a reboot of all hosts", async () => {
    allowWarnings(DISCONNECTED, RELAY_UNUSABLE);
    // The monitor reports the outage, and so does a cron job that runs during it.
    allowWarnings(/monitor: (error|no longer reported): /, /^az1: .*discarding output/);
    await Promise.all(Object.values(deployment).map(rebootCentralNode));
    await expectWorkingCronDeployment();
    await expectRelayInUse();
    await expectMonitorToReadZones();
    const readStates = (name: HostName) =>
      on(name).runScript("systemctl is-active ovn-ic ovn-ic-tools | xargs");
    expect(await Promise.all(HOST_NAMES.map(readStates))).toEqual([
      "inactive inactive\n",
      "inactive active\n",
      "active inactive\n",
    ]);
    expect(await on("az3").runScript("ovn-appctl -t ovn-ic version")).toContain("(ovn-ic-tools)");
  });
});

// The upgrade guide starts from this release, and its Open vSwitch needs further steps to recover a cluster.
describe("on Debian 12", () => {
  useHosts("bookworm");

  test("the tutorial connects the zones", followTutorial);

  test("the setup moves standalone databases to a cluster with TLS", setUpCluster);

  test("RBAC restricts az2, whose controller then reads from a relay", enableRbacAndRelay);

  test(
    "the cluster is rebuilt after the loss of two servers, and no server starts after a failed step",
    rebuildCluster,
  );

  test("the cluster is upgraded from Debian 12 to Debian 13, and keeps RBAC", async () => {
    allowWarnings(DISCONNECTED, RELAY_UNUSABLE);
    const readSchemaVersion = () =>
      on("az2").runScript("ovsdb-client --no-leader-only get-schema-version unix:/run/ovn/ovn_ic_sb_db.sock");
    const before = await readSchemaVersion();
    for (const name of HOST_NAMES)
      await on(name).runScript("sed -i s/bookworm/trixie/ /etc/apt/sources.list");

    expect(await guide.runSection("1. Plan the upgrade")).toContain("ovsdb(7)");
    const steps = guide.getSteps("2. Upgrade the servers");
    await guide.runSteps(steps.slice(0, 1), { afterEach: waitUntilHealthy });
    for (const name of HOST_NAMES)
      for (const server of ["/run/ovn/ovn_ic_nb_db", "/run/ovn/ovn_ic_sb_db"]) {
        const script = `ovn-appctl -t ${server}.ctl version; xargs -0 </proc/$(<${server}.pid)/cmdline`;
        expect(await on(name).runScript(script)).toMatch(/ 3\.5\.\d.*--disable-file-no-data-conversion/s);
      }
    await guide.runSteps(steps.slice(1));
    expect(await on("az3").runScript("ovn-appctl -t ovn-ic version")).toContain("25.03");
    expect(await readSchemaVersion()).toBe(before);
    await guide.runSection("3. Convert the schemas");
    expect(await readSchemaVersion()).not.toBe(before);
    await expectWorkingDeployment();
    await expectRbac("enabled");
    await expectRelayInUse();
  });
});

test("every command of the guides has run", () => {
  expect(guide.listSkippedSteps()).toEqual([]);
});
