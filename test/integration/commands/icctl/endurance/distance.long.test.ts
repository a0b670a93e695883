// Commands and the library in a large, distant zone whose ports keep changing. The reference is the same call with
// local servers and without changes.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { attachRouter, computeStatus, detachRouter, openSession } from "#operations/index";
import { joinCtlCommands } from "#sandbox/command-line";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { expireWaits } from "#test/harness/expiring-waits";
import { startMonitor } from "#test/harness/icctl/monitor";
import { shareTenants } from "#test/harness/icctl/tenants";
import { createTempDirectory, OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { expectEventually, WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { startGatewayElection } from "#test/harness/zones/gateway-election";
import { addUnrelatedRows, connectToDistantZone } from "./busy-zone.ts";

const [UNRELATED_PORTS, ROUND_TRIP_MS] = RUNS_ALL_COMBINATIONS ? [10_000, 300] : [600, 40];
/** The limit for one command or one read of the library. A reader that follows each new port never stops. */
const MAX_REQUESTS = 60;

const getSandbox = shareTenants({ tenants: 2 });
const nbctl = async (...commands: string[]) =>
  (await getSandbox()).run("ovn-nbctl", ["--wait=sb", ...joinCtlCommands(...commands)], "az1");

beforeAll(async () => {
  const sandbox = await getSandbox();
  await addUnrelatedRows(sandbox, UNRELATED_PORTS);
  await nbctl(
    "lsp-add net-t1 job",
    "lr-add spare",
    "lrp-add spare spare-net 0a:00:00:00:99:01 10.99.0.1/24",
    "ls-add spare-vms",
    "lsp-add spare-vms net-spare",
    "set Logical_Switch_Port net-spare type=router addresses=router options:router-port=spare-net",
  );
  return startGatewayElection(sandbox, "az1");
}, WAIT_TIMEOUT_MS);

/** Runs `ovn-icctl`, by default with local servers. The output omits the remotes and the durations. */
async function run(line: string, config?: string) {
  const { env } = await getSandbox();
  const { status, stdout, stderr } = await runProgram([...OVN_ICCTL_COMMAND, ...line.split(" ")], {
    PATH: process.env.PATH,
    OVN_IC_CONFIG: config ?? env.OVN_IC_CONFIG,
  });
  const output = stdout.replace(/(unix|tcp):[\w./:-]+/g, "REMOTE").replace(/[\d.]+ m?s\b/g, "DURATION");
  expect(status, stdout + stderr).not.toBe(1);
  return { status, output };
}

interface Conditions {
  readonly maxRequests?: number;
  readonly isBusy?: boolean;
  readonly roundTripMs?: number;
}

/** Calls `perform` with the local and then with the distant config file, and returns their common result. */
async function expectSameResult<R>(
  perform: (config: string) => Promise<R>,
  { maxRequests = MAX_REQUESTS, isBusy = true, roundTripMs = ROUND_TRIP_MS }: Conditions = {},
): Promise<R> {
  const sandbox = await getSandbox();
  const expected = await perform(sandbox.env.OVN_IC_CONFIG ?? "");
  const zone = await connectToDistantZone(sandbox, roundTripMs, isBusy ? maxRequests : 0);
  expect(await perform(zone.config)).toEqual(expected);
  expect(zone.requests).toBeLessThan(maxRequests);
  return expected;
}

async function expectSameChange(line: string, undo: string, conditions?: Conditions): Promise<void> {
  const result = await expectSameResult(async (config) => {
    const applied = await run(`${line} --yes`, config);
    expect(await run(`${undo} --yes`)).toMatchObject({ status: 0 });
    return applied;
  }, conditions);
  expect(result).toMatchObject({ status: 0 });
}

function writeManifest(content: object): string {
  const file = join(createTempDirectory(), "manifest.json");
  writeFileSync(file, JSON.stringify({ version: 1, name: "spare", ...content }));
  return file;
}

/** Stops the controller of a zone until the test ends. */
async function stopController(zone: string): Promise<void> {
  const controller = (await getSandbox()).processes.get(`${zone}/ovn-ic`);
  await controller?.stop();
  onTestFinished(() => controller?.start());
}

describe.sequential("a distant zone in which each reply names a new port", () => {
  test.each([
    "status",
    "status --switch ts-t1",
    "trace t1-az1-vm1 t1-az2-vm1",
    "wait --route=10.2.0.0/24@az1/vpc-t1",
  ])("%s prints the same as in a quiet local zone", async (line) => {
    expect(await expectSameResult((config) => run(line, config))).toMatchObject({ status: 0 });
  });

  test("attach is verified", () => expectSameChange("attach az1/spare ts-t1", "detach az1/spare ts-t1"));

  test.each([
    ["busy", {}],
    // Only in a quiet zone must the reader request the port that the command has written. At this distance, that takes
    // longer than a verification waits before it looks for another client's changes.
    ["quiet", { isBusy: false, roundTripMs: 600 }],
  ])("apply sees its own rows in a %s zone, and is verified", async (_, conditions) => {
    const routers = { spare: { transit_switches: { "ts-new": { networks: ["169.254.9.1/24"] } } } };
    const file = writeManifest({ transit_switches: { "ts-new": {} }, zones: { az1: { routers } } });
    await expectSameChange(`apply ${file}`, `apply --prune ${writeManifest({})}`, conditions);
  });

  test("a drain is verified", () => expectSameChange("gateway drain az1-gw1", "gateway undrain az1-gw1"));

  test("a library session attaches a router, reads the status and detaches the router", async () => {
    const link = { zone: "az1", router: "spare", transit: "ts-t1" };
    const results = await expectSameResult(
      async (config) => {
        const session = await openSession({ config, timeout: WAIT_TIMEOUT_MS });
        onTestFinished(() => session.close());
        const attached = await attachRouter(session, link);
        const { zones } = computeStatus(await session.read());
        const detached = await detachRouter(session, link);
        return [attached.verification, zones.map(({ state }) => state), detached.verification];
      },
      { maxRequests: 2 * MAX_REQUESTS },
    );
    expect(results).toMatchObject([{ result: "verified" }, ["healthy", "healthy"], { result: "verified" }]);
  });

  test("the monitor reports both zones as healthy", async () => {
    const zone = await connectToDistantZone(await getSandbox(), ROUND_TRIP_MS, MAX_REQUESTS);
    const monitor = await startMonitor({ PATH: process.env.PATH, OVN_IC_CONFIG: zone.config });
    await expectEventually(() => monitor.read("ovn_ic_zone_state"), { "az1 healthy": 1, "az2 healthy": 1 });
    expect(zone.requests).toBeLessThan(MAX_REQUESTS);
  });

  test("a drain that az2 does not follow is rolled back, and the rollback is verified", async () => {
    await stopController("az2");
    const result = await expectSameResult(async (config) => {
      const { status, output } = await expireWaits(
        /^(controller az2:|verification: (az2: |.*zone az2 has))/,
        () => run("gateway drain az1-gw1 --yes --force --json", config),
      );
      expect(output).not.toContain("after the rollback");
      return [status, JSON.parse(output).verification.result];
    });
    expect(result).toEqual([4, "rolled-back"]);
  });

  test("sync advertises a new route", async () => {
    await stopController("az1");
    const result = await expectSameResult(async (config) => {
      await run("sync --zone az1");
      await nbctl("lr-route-add vpc-t1 172.16.0.0/16 10.1.0.11");
      const synchronized = await run("sync --zone az1", config);
      await nbctl("lr-route-del vpc-t1 172.16.0.0/16");
      return synchronized;
    });
    expect(result).toMatchObject({ status: 0, output: expect.stringContaining("Route: 1 inserted") });
  });
});
