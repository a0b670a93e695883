// Long-running processes follow many changes. Their heaps must not grow, and their results must not drift.

import { beforeAll, expect, onTestFinished, test } from "vitest";
import { startProxy } from "#client/test/fixtures/proxy";
import { attachRouter, openSession } from "#operations/index";
import { joinCtlCommands } from "#sandbox/command-line";
import type { Sandbox } from "#sandbox/index";
import { addTenantSwitch, describeTenant } from "#sandbox/layouts/tenants";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import { getSandboxRemotes } from "#test/harness/databases/names";
import type { RunningMonitor } from "#test/harness/icctl/monitor";
import { startMonitor } from "#test/harness/icctl/monitor";
import { shareTenants } from "#test/harness/icctl/tenants";
import { IS_NATIVE } from "#test/harness/programs/built-programs";
import { OVN_IC_COMMAND } from "#test/harness/programs/ic-daemon";
import { runSyncCommand } from "#test/harness/programs/sync-command";
import { testIf } from "#test/harness/test-if";
import { expectEventually, MAX_TEST_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { buildUnattachedTenants } from "#test/harness/zones/unattached-tenants";
import type { Followers } from "./followers.ts";
import { startFollowers } from "./followers.ts";
import { HEAP_PROBE_OPTIONS, measureHeap } from "./heap-sizes.ts";

/** The number of changes after the warm-up. One half concerns tenants, and the other half VM ports. */
const CHANGES = Number(process.env.OVSDB_TEST_AGE_CHANGES ?? 64);
/** The transactions of `addTenant` and `deleteTenant`. */
const CHANGES_PER_TENANT = 8;
/**
 * Allows for bounded growth, such as a table that is later replicated in full. The limit is the same for any number of
 * changes, so a longer run finds smaller leaks.
 */
const MAX_GROWTH_KIB = 1536;

const ZONES = [1, 2].map((n) => ({ name: `az${n}`, n }));
const PERMANENT_TENANTS = 2;
const PERMANENT_LINK = { zone: "az1", router: "vpc-t1", transit: "ts-t1" };

/** The metrics that depend only on the current rows, unlike those of lost paths. */
const COMPARED_METRICS = ["paths", "transits", "transit_ports", "zone_state", "doctor_findings"];

const getSandbox = shareTenants({
  tenants: PERMANENT_TENANTS,
  vms: 120,
  ovnIc: ["env", `NODE_OPTIONS=${HEAP_PROBE_OPTIONS}`, ...OVN_IC_COMMAND, "daemon"],
});
const nbctl = async (zone: string, ...commands: readonly string[]) =>
  (await getSandbox()).run("ovn-nbctl", joinCtlCommands(...commands), zone);

// Make az1 large enough for conditional reads. The tables of az2 are replicated in full.
beforeAll(async () => {
  const databases = new DatabaseClients(getSandboxRemotes(await getSandbox()));
  await databases
    .transact("az1.nb", buildUnattachedTenants({ tenants: 70, vms: 1 }))
    .finally(() => databases.close());
  await nbctl("az1", "--wait=sb sync");
});

/** Waits until the monitor has evaluated this many tenants, each with one working path in each direction. */
function waitForTenants({ monitor }: Followers, count: number): Promise<void> {
  return expectEventually(() => monitor.read("ovn_ic_paths"), { reachable: 2 * count });
}

let lastTenant = PERMANENT_TENANTS;

/** Adds a tenant whose names have never been used, and returns its number. */
async function addTenant(followers: Followers): Promise<number> {
  const sandbox = await getSandbox();
  const tenant = ++lastTenant;
  await sandbox.run("ovn-ic-nbctl", joinCtlCommands(...addTenantSwitch(tenant)));
  for (const zone of ZONES) {
    const { transitSwitch, nbCommands, bindings } = describeTenant(tenant, zone);
    await nbctl(zone.name, `wait-until Logical_Switch ${transitSwitch}`);
    await nbctl(zone.name, "--wait=sb sync", ...nbCommands);
    const claims = bindings.map(({ port, chassis }) => `lsp-bind ${port} ${chassis}`);
    await sandbox.run("ovn-sbctl", joinCtlCommands(...claims), zone.name);
  }
  await waitForTenants(followers, PERMANENT_TENANTS + 1);
  await followers.session.send({ zone: "az1", router: `vpc-t${tenant}`, transit: `ts-t${tenant}` });
  return tenant;
}

async function deleteTenant(followers: Followers, tenant: number): Promise<void> {
  for (const { name } of ZONES) await nbctl(name, `lr-del vpc-t${tenant}`, `ls-del net-t${tenant}`);
  await (await getSandbox()).run("ovn-ic-nbctl", ["ts-del", `ts-t${tenant}`]);
  await waitForTenants(followers, PERMANENT_TENANTS);
  await followers.session.send("status");
}

async function replaceTenants(followers: Followers, changes: number): Promise<void> {
  for (let made = 0; made < changes; made += CHANGES_PER_TENANT)
    await deleteTenant(followers, await addTenant(followers));
}

let lastRevision = 0;

/** Changes a VM port and its router in one zone at a time, so that each state shares tables with the previous one. */
async function changePorts({ monitor, session }: Followers, changes: number): Promise<void> {
  const countEvaluations = async () => (await monitor.read("ovn_ic_analysis_evaluations_total"))[""];
  for (let made = 0; made < changes; made++) {
    const zone = `az${1 + (made % ZONES.length)}`;
    const revision = `external_ids:revision=${++lastRevision}`;
    const before = await countEvaluations();
    await nbctl(
      zone,
      `set Logical_Switch_Port t1-${zone}-vm1 ${revision}`,
      `set Logical_Router vpc-t1 ${revision}`,
    );
    await session.send(PERMANENT_LINK);
    await waitUntil(async () => (await countEvaluations()) !== before, "the monitor evaluates the change");
  }
}

/** Measures all processes, and returns a function that asserts that their heaps have not grown since. */
async function recordHeaps(followers: Followers) {
  const { processes } = await getSandbox();
  const measured = Object.entries({ ...followers, controller: processes.get("az1/ovn-ic") });
  const sizes = await Promise.all(
    measured.map(async ([name, program]) => ({
      name,
      pid: program?.pid,
      before: await measureHeap(program?.pid),
    })),
  );
  return async (phase: string) => {
    for (const { name, pid, before } of sizes) {
      const measureGrowth = async () => {
        const growth = (await measureHeap(pid)) - before;
        if (process.env.OVSDB_TEST_REPORT === "1")
          console.log(`${name} after ${phase}: ${before} + ${growth} KiB`);
        return growth;
      };
      // The data of a running evaluation is released soon, whereas a leak stays.
      const message = `heap growth of ${name} after ${phase}, in KiB`;
      await expect.poll(measureGrowth, { message, interval: 1000 }).toBeLessThan(MAX_GROWTH_KIB);
    }
  };
}

/** Returns the results of all programs. The row changes of `watch` have no times, and are sorted. */
async function readResults({ monitor, watch, status, session }: Followers, tenant: number) {
  return {
    metrics: await Promise.all(COMPARED_METRICS.map((name) => monitor.read(`ovn_ic_${name}`))),
    events: watch.lines
      .filter((line) => line.includes("172.16.0.0/16") && !line.includes(" finding "))
      .map((line) => line.replace(/^\S+ /, ""))
      .sort(),
    status: JSON.parse(status.lines.at(-1) ?? "null"),
    sessionStatus: await session.send("status"),
    plan: await session.send({ zone: "az1", router: `vpc-t${tenant}`, transit: `ts-t${tenant}` }),
  };
}

test("a session stops requesting the names that its earlier operations have used", async () => {
  const { icNb, icSb, azs } = await getSandbox();
  const { nb = "", sb = "" } = azs.get("az1") ?? {};
  const proxy = await startProxy({ target: nb });
  onTestFinished(() => proxy.stop());
  const requests: string[] = [];
  proxy.onMessage(({ text }) => {
    if (text.includes('"monitor_cond_change"')) requests.push(text);
  });
  await using session = await openSession({ icNb, icSb, zones: { az1: { nb: proxy.remote, sb } } });
  for (const n of [1, 2, 3, 4]) {
    await nbctl("az1", `set Logical_Router vpc-t1 external_ids:operation=${n}`);
    const spec = { zone: "az1", router: "vpc-u1", transit: "ts-t1", switchPort: `planned-${n}` };
    await attachRouter(session, spec, { dryRun: true, force: true });
  }
  const names = requests.findLast((text) => text.includes("planned-"))?.match(/planned-\d/g);
  expect(names).toContain("planned-4");
  expect(names).not.toContain("planned-1");
});

/** Reads the metrics that show whether a monitor remembers a loss. */
function readStates(monitor: RunningMonitor) {
  const names = [...COMPARED_METRICS, "lost_paths", "fault"];
  return Promise.all(names.map((name) => monitor.read(`ovn_ic_${name}`)));
}

const startImpatientMonitor = ({ env }: Sandbox) => startMonitor(env, "--interval=1", "--timeout=3");

async function expectResultsOfNewMonitor(sandbox: Sandbox, aged: RunningMonitor, reachable: number) {
  const fresh = await startImpatientMonitor(sandbox);
  await waitUntil(async () => {
    const paths = await aged.read("ovn_ic_paths");
    return paths.reachable === reachable && paths.unknown === undefined;
  }, "the paths have recovered");
  // A loss is reported after a delay. Once a later loss is reported, any earlier one is too.
  await sandbox.run("ovn-nbctl", ["lr-policy-add", "vpc-t1", "901", "udp", "drop"], "az2");
  await waitUntil(async () => "closed" in (await aged.read("ovn_ic_lost_paths")), "the loss is reported");
  await sandbox.run("ovn-nbctl", ["lr-policy-del", "vpc-t1", "901"], "az2");
  await expect
    .poll(async () => {
      const [actual, expected] = await Promise.all([readStates(aged), readStates(fresh)]);
      expect(actual).toEqual(expected);
      return actual[0];
    })
    .toMatchObject({ reachable });
}

test("after a mistaken route has been deleted, a monitor has the results of a new one", async () => {
  const sandbox = await getSandbox();
  const aged = await startImpatientMonitor(sandbox);
  await nbctl("az1", "lr-route-add vpc-t1 10.2.0.0/25 10.1.0.11");
  await expectEventually(() => aged.read("ovn_ic_lost_paths"), { closed: 2 });
  await nbctl("az1", "lr-route-del vpc-t1 10.2.0.0/25");
  await expectResultsOfNewMonitor(sandbox, aged, 2 * PERMANENT_TENANTS);
});

const getThreeZones = shareTenants({ tenants: 1, vms: 1, azs: ["az1", "az2", "az3"] });

test("after an outage of a zone's NB, a monitor has the results of a new one", async () => {
  const sandbox = await getThreeZones();
  // A destination that may be a VIP makes the monitor compare the state during the outage with the next one.
  await sandbox.run("ovn-nbctl", ["lr-route-add", "vpc-t1", "10.9.0.1/32", "10.2.0.11"], "az2");
  // The paths of az3 never work, and are unknown during the outage.
  await sandbox.run("ovn-nbctl", ["lr-policy-add", "vpc-t1", "900", "ip4", "drop"], "az3");
  const aged = await startImpatientMonitor(sandbox);
  await waitUntil(async () => (await aged.read("ovn_ic_paths")).reachable === 3, "the route is learned");
  const server = sandbox.processes.get("az3/nb");
  await server?.stop();
  await waitUntil(async () => "unknown" in (await aged.read("ovn_ic_paths")), "the paths are unknown");
  await server?.start();
  await expectResultsOfNewMonitor(sandbox, aged, 3);
});

// The executable does not run on Node.js, so it cannot load the heap probe.
testIf(!IS_NATIVE)(
  `after ${CHANGES} changes, each long-running program has the same heap size, and the results of a new process`,
  async () => {
    const sandbox = await getSandbox();
    const aged = await startFollowers(sandbox);
    await replaceTenants(aged, 2 * CHANGES_PER_TENANT);
    await changePorts(aged, 4);
    await waitUntil(() => aged.status.lines.length > 0, "status --watch prints a status");
    const expectNoGrowth = await recordHeaps(aged);

    // Each phase has its own measurement, because one kind of change can release the data that the other has leaked.
    await replaceTenants(aged, CHANGES / 2);
    await expectNoGrowth("changes of tenants");
    await changePorts(aged, CHANGES / 2);
    await expectNoGrowth("changes of ports");

    const tenant = await addTenant(aged);
    const fresh = await startFollowers(sandbox);
    await nbctl("az2", `lr-route-add vpc-t${tenant} 172.16.0.0/16 10.2.0.11`);
    await expect
      .poll(
        async () => {
          const [actual, expected] = await Promise.all([
            readResults(aged, tenant),
            readResults(fresh, tenant),
          ]);
          expect(expected.events).toHaveLength(2);
          expect(expected.plan).toMatchObject({ status: "planned" });
          expect(actual).toEqual(expected);
          return actual.status;
        },
        { interval: 1000 },
      )
      .toMatchObject({ ic: { transitSwitches: PERMANENT_TENANTS + 1 } });
    // A new controller would change nothing.
    expect(await runSyncCommand(sandbox, "--dry-run")).toMatchObject({ status: 0 });
  },
  MAX_TEST_TIMEOUT_MS,
);
