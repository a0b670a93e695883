/**
 * Checks that the `trace` subcommand agrees with real packets and with ovn-trace(8).
 *
 *     vm1 -- hv1 == gw1 ==(ts1)== gw2 == hv2 -- vm2
 */
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { sampleCases } from "#test/harness/combinations";
import { splitCommandLine } from "#test/harness/command-line";
import { parseJsonOutput } from "#test/harness/json-output";
import { OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { expectEventually } from "#test/harness/wait";
import type { Namespace } from "../namespaces.ts";
import { requireNetworking } from "../namespaces.ts";
import type { DataplaneZones } from "../zones.ts";
import {
  addTopology,
  DATAPLANE_TIMEOUT_MS,
  ping,
  startControllers,
  startDataplaneZones,
  waitForFlows,
} from "../zones.ts";

type VmName = "vm1" | "vm2";
const ADDRESSES: Readonly<Record<VmName, string>> = { vm1: "10.0.1.10", vm2: "10.0.2.10" };

let zones: DataplaneZones;
const vms = new Map<VmName, Namespace>();
const cleanUps: (() => unknown)[] = [];

beforeAll(async () => {
  await requireNetworking();
  const places = [
    ["hv1", "az1", false],
    ["gw1", "az1", true],
    ["gw2", "az2", true],
    ["hv2", "az2", false],
  ] as const;
  zones = await startDataplaneZones(places, (remove) => void cleanUps.unshift(remove));
  const { sandbox, chassis } = zones;
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await Promise.all([addTopology(sandbox, 1, ["gw1"]), addTopology(sandbox, 2, ["gw2"])]);
  for (const n of [1, 2] as const) {
    const [name, mac, net] = [`vm${n}` as const, `aa:aa:aa:aa:0${n}:10`, `10.0.${n}`];
    const machine = await chassis.get(`hv${n}`)?.addVm(name, mac, `${net}.10`, `${net}.1`);
    if (machine === undefined) throw new Error(`no hv${n}`);
    cleanUps.unshift(() => machine.remove());
    vms.set(name, machine);
  }
  await startControllers(sandbox);
}, DATAPLANE_TIMEOUT_MS);

afterAll(async () => {
  for (const remove of cleanUps) await remove();
}, DATAPLANE_TIMEOUT_MS);

function getVm(name: VmName): Namespace {
  const found = vms.get(name);
  if (found === undefined) throw new Error(`no ${name}`);
  return found;
}

/** Whether the request and the reply arrive. */
interface DeliveryResult {
  readonly arrives: boolean;
  readonly answered: boolean;
}

/** Returns the number of echo requests that a VM's kernel has received. */
async function countEchoRequests(name: VmName): Promise<number> {
  const text = await getVm(name).run("cat", "/proc/self/net/snmp");
  const [names = [], values = []] = text
    .split("\n")
    .filter((line) => line.startsWith("Icmp:"))
    .map((line) => line.split(" "));
  return Number(values[names.indexOf("InEchos")]);
}

async function sendPing(from: VmName, to: VmName, address: string): Promise<DeliveryResult> {
  // Discard neighbor entries from earlier cases.
  await getVm(from).ip("neigh flush dev eth0");
  const before = await countEchoRequests(to);
  const answered = !/ 0 received/.test(await ping(getVm(from), address, 4));
  return { arrives: (await countEchoRequests(to)) > before, answered };
}

interface TracePrediction extends DeliveryResult {
  /** The drop causes of the request and the reply. */
  readonly causes: readonly (string | undefined)[];
}

interface TraceOutput {
  readonly verdict: string;
  readonly paths: readonly { readonly obstacles: readonly { readonly cause: string }[] }[];
}

async function runTrace(from: VmName, target: string, ...options: string[]): Promise<TracePrediction> {
  const env = { ...process.env, ...zones.sandbox.env };
  const { stdout, stderr } = await runProgram(
    [...OVN_IC_COMMAND, "trace", from, target, "--json", ...options],
    env,
  );
  expect(stderr).toBe("");
  const output = parseJsonOutput(stdout) as {
    readonly verdict: string;
    readonly forward: TraceOutput;
    readonly return: TraceOutput;
    readonly ovnTrace: readonly { readonly agrees: boolean }[] | null;
  };
  expect(output.ovnTrace?.filter(({ agrees }) => !agrees) ?? []).toEqual([]);
  return {
    arrives: output.forward.verdict === "reachable",
    answered: output.verdict === "reachable",
    causes: [output.forward, output.return].map(({ paths }) => paths[0]?.obstacles[0]?.cause),
  };
}

interface TraceCase {
  /**
   * The ovn-nbctl commands that introduce the fault. Each entry also specifies the zone in which the command
   * runs. `fixCommands` reverts the fault.
   */
  readonly breakCommands: readonly (readonly [zone: string, command: string])[];
  readonly fixCommands: readonly (readonly [zone: string, command: string])[];
  /** The expected drop causes in each direction: from vm1 to vm2, and from vm2 to vm1. */
  readonly causes: readonly [string | undefined, string | undefined];
  /** The destination for vm1. Defaults to the address of vm2. */
  readonly address?: string;
  /** The zone whose controller is suspended during the case. */
  readonly asleep?: string;
}

const TRACE_CASES: Readonly<Record<string, TraceCase>> = {
  "a deny list filters the forward route": {
    breakCommands: [["az1", "set NB_Global . options:ic-route-denylist=10.0.2.0/24"]],
    fixCommands: [["az1", "remove NB_Global . options ic-route-denylist"]],
    causes: ["no-route", undefined],
  },
  "a deny list filters the return route": {
    breakCommands: [["az1", "set NB_Global . options:ic-route-denylist=10.0.1.0/24"]],
    fixCommands: [["az1", "remove NB_Global . options ic-route-denylist"]],
    causes: [undefined, "no-route"],
  },
  "a router policy drops the request": {
    breakCommands: [["az2", "lr-policy-add lr2 100 'ip4.src == 10.0.1.0/24' drop"]],
    fixCommands: [["az2", "lr-policy-del lr2"]],
    causes: ["policy", undefined],
  },
  "an ACL drops requests but allows replies": {
    breakCommands: [
      ["az2", "acl-add ls2 to-lport 1000 'outport == \"vm2\" && ip4' drop"],
      ["az2", "acl-add ls2 from-lport 1000 'inport == \"vm2\" && ip4' allow-related"],
    ],
    fixCommands: [["az2", "acl-del ls2"]],
    causes: ["acl", undefined],
  },
  "port security rejects the VM's address": {
    breakCommands: [["az2", "lsp-set-port-security vm2 'aa:aa:aa:aa:02:10 10.0.2.11'"]],
    fixCommands: [["az2", "lsp-set-port-security vm2"]],
    causes: ["port-security", "port-security"],
  },
  "a router port has no gateway chassis": {
    breakCommands: [["az2", "lrp-del-gateway-chassis lr2-ts1 gw2"]],
    fixCommands: [["az2", "lrp-set-gateway-chassis lr2-ts1 gw2"]],
    causes: ["no-gateway-chassis", "no-gateway-chassis"],
  },
  "SNAT to a reachable address delivers the reply": {
    breakCommands: [["az1", "lr-nat-add lr1 snat 169.254.100.1 10.0.1.0/24"]],
    fixCommands: [["az1", "lr-nat-del lr1"]],
    causes: [undefined, undefined],
  },
  "SNAT to an unreachable address drops the reply": {
    breakCommands: [["az1", "lr-nat-add lr1 snat 172.16.0.1 10.0.1.0/24"]],
    fixCommands: [["az1", "lr-nat-del lr1"]],
    causes: [undefined, "no-route"],
  },
  "a load balancer forwards the request": {
    breakCommands: [
      ["az1", "lb-add lb1 192.0.2.1 10.0.2.10"],
      ["az1", "ls-lb-add ls1 lb1"],
    ],
    fixCommands: [["az1", "lb-del lb1"]],
    causes: [undefined, undefined],
    address: "192.0.2.1",
  },
  "a next hop is outside the router's networks": {
    breakCommands: [["az1", "lr-route-add lr1 10.0.2.10/32 169.254.200.2 lr1-ts1"]],
    fixCommands: [["az1", "lr-route-del lr1 10.0.2.10/32"]],
    causes: ["no-neighbor", undefined],
  },
  "the remote zone has a stale MAC address for a router port": {
    asleep: "az1",
    breakCommands: [["az2", 'set Logical_Router_Port lr2-ts1 mac="aa:aa:aa:aa:aa:22"']],
    fixCommands: [["az2", 'set Logical_Router_Port lr2-ts1 mac="aa:aa:aa:aa:aa:02"']],
    causes: ["mac-mismatch", undefined],
  },
};

async function applyCommands(commands: TraceCase["breakCommands"]): Promise<void> {
  for (const [zone, command] of commands)
    await zones.sandbox.run("ovn-nbctl", splitCommandLine(command), zone);
}

/**
 * Sends packets in both directions until the delivery results are as expected. `fateOf` returns the expected
 * results.
 */
async function sendPackets(
  fateOf: (from: VmName, target: string) => Promise<DeliveryResult>,
  address?: string,
): Promise<void> {
  const routes = [
    ["vm1", "vm2", address ?? ADDRESSES.vm2],
    ["vm2", "vm1", ADDRESSES.vm1],
  ] as const;
  await waitForFlows(zones.sandbox, zones.chassis.values());
  await Promise.all(
    routes.map(async ([from, to, target]) => {
      const { arrives, answered } = await fateOf(from, target);
      await expectEventually(() => sendPing(from, to, target), { arrives, answered });
    }),
  );
}

/** Waits until the trace reports `causes`, then checks that real packets behave as the trace predicts. */
async function compareTraceWithPackets(causes: TraceCase["causes"], address?: string): Promise<void> {
  await expectEventually(async () => (await runTrace("vm1", address ?? ADDRESSES.vm2)).causes, causes);
  await sendPackets((from, target) => runTrace(from, target, "--ovn-trace"), address);
}

beforeEach(() => sendPackets(async () => ({ arrives: true, answered: true })), DATAPLANE_TIMEOUT_MS);

test("packets arrive in a healthy deployment", () => compareTraceWithPackets([undefined, undefined]));

// The tests in test/oracle/analysis/trace compare more cases with packets, on dummy devices.
test.each(sampleCases(Object.entries(TRACE_CASES), 3))(
  "%s",
  async (_, { breakCommands: breaks, fixCommands: fixes, causes, address, asleep }) => {
    const controller = zones.sandbox.processes.get(`${asleep}/ovn-ic`);
    controller?.kill("SIGSTOP");
    try {
      await applyCommands(breaks);
      await compareTraceWithPackets(causes, address);
    } finally {
      controller?.kill("SIGCONT");
      await applyCommands(fixes);
    }
  },
);

test("packets are dropped after a zone's only gateway leaves", async () => {
  await zones.chassis.get("gw2")?.leave();
  zones.chassis.delete("gw2");
  await compareTraceWithPackets(["gateway-not-bound", "gateway-not-bound"]);
});
