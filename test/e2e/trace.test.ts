/**
 * `ovn-ic trace` beside real packets: what it says gets there does, what it says doesn't gets lost, and
 * ovn-trace(8) says the same.
 *
 *     vm1 -- hv1 == gw1 ==(ts1)== gw2 == hv2 -- vm2
 */
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { splitCommandLine } from "../harness/command-line.ts";
import { parseJsonOutput } from "../harness/json-output.ts";
import { OVN_IC_COMMAND, runProgram } from "../harness/programs/ic-daemon.ts";
import { expectEventually } from "../harness/wait.ts";
import type { Namespace } from "./namespaces.ts";
import { requireNetworking } from "./namespaces.ts";
import type { DataplaneZones } from "./zones.ts";
import {
  addTopology,
  DATAPLANE_TIMEOUT_MS,
  ping,
  startControllers,
  startDataplaneZones,
  waitForFlows,
} from "./zones.ts";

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

/** How far packets get: whether they arrive, and whether the answers do. */
interface DeliveryResult {
  readonly arrives: boolean;
  readonly answered: boolean;
}

/** What the kernel of a machine has counted: echo requests that have come. */
async function countEchoRequests(name: VmName): Promise<number> {
  const text = await getVm(name).run("cat", "/proc/self/net/snmp");
  const [names = [], values = []] = text
    .split("\n")
    .filter((line) => line.startsWith("Icmp:"))
    .map((line) => line.split(" "));
  return Number(values[names.indexOf("InEchos")]);
}

async function sendPing(from: VmName, to: VmName, address: string): Promise<DeliveryResult> {
  // What a machine has learned before says nothing about now.
  await getVm(from).ip("neigh flush dev eth0");
  const before = await countEchoRequests(to);
  const answered = !/ 0 received/.test(await ping(getVm(from), address, 4));
  return { arrives: (await countEchoRequests(to)) > before, answered };
}

interface TracePrediction extends DeliveryResult {
  /** What stops them on their way there, and what the answers on theirs. */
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
  /** Commands of ovn-nbctl, by zone, that break it, and those that mend it. */
  readonly breakCommands: readonly (readonly [zone: string, command: string])[];
  readonly fixCommands: readonly (readonly [zone: string, command: string])[];
  /** What is in the way from vm1 to vm2, and back. */
  readonly causes: readonly [string | undefined, string | undefined];
  /** What vm1 sends to; default: vm2's address. */
  readonly address?: string;
  /** The zone whose controller sees nothing of it. */
  readonly asleep?: string;
}

const TRACE_CASES: Readonly<Record<string, TraceCase>> = {
  "a filter keeps a route away": {
    breakCommands: [["az1", "set NB_Global . options:ic-route-denylist=10.0.2.0/24"]],
    fixCommands: [["az1", "remove NB_Global . options ic-route-denylist"]],
    causes: ["no-route", undefined],
  },
  "there is no route back": {
    breakCommands: [["az1", "set NB_Global . options:ic-route-denylist=10.0.1.0/24"]],
    fixCommands: [["az1", "remove NB_Global . options ic-route-denylist"]],
    causes: [undefined, "no-route"],
  },
  "a router's policy drops it": {
    breakCommands: [["az2", "lr-policy-add lr2 100 'ip4.src == 10.0.1.0/24' drop"]],
    fixCommands: [["az2", "lr-policy-del lr2"]],
    causes: ["policy", undefined],
  },
  "an ACL drops it, and lets answers pass": {
    breakCommands: [
      ["az2", "acl-add ls2 to-lport 1000 'outport == \"vm2\" && ip4' drop"],
      ["az2", "acl-add ls2 from-lport 1000 'inport == \"vm2\" && ip4' allow-related"],
    ],
    fixCommands: [["az2", "acl-del ls2"]],
    causes: ["acl", undefined],
  },
  "a machine may not have its address": {
    breakCommands: [["az2", "lsp-set-port-security vm2 'aa:aa:aa:aa:02:10 10.0.2.11'"]],
    fixCommands: [["az2", "lsp-set-port-security vm2"]],
    causes: ["port-security", "port-security"],
  },
  "a router's port has no gateway chassis": {
    breakCommands: [["az2", "lrp-del-gateway-chassis lr2-ts1 gw2"]],
    fixCommands: [["az2", "lrp-set-gateway-chassis lr2-ts1 gw2"]],
    causes: ["no-gateway-chassis", "no-gateway-chassis"],
  },
  "NAT hides the network, and answers are sent to where it is known": {
    breakCommands: [["az1", "lr-nat-add lr1 snat 169.254.100.1 10.0.1.0/24"]],
    fixCommands: [["az1", "lr-nat-del lr1"]],
    causes: [undefined, undefined],
  },
  "NAT gives it an address that nobody has a route to": {
    breakCommands: [["az1", "lr-nat-add lr1 snat 172.16.0.1 10.0.1.0/24"]],
    fixCommands: [["az1", "lr-nat-del lr1"]],
    causes: [undefined, "no-route"],
  },
  "a load balancer sends it on": {
    breakCommands: [
      ["az1", "lb-add lb1 192.0.2.1 10.0.2.10"],
      ["az1", "ls-lb-add ls1 lb1"],
    ],
    fixCommands: [["az1", "lb-del lb1"]],
    causes: [undefined, undefined],
    address: "192.0.2.1",
  },
  "a next hop is on none of the router's networks": {
    breakCommands: [["az1", "lr-route-add lr1 10.0.2.10/32 169.254.200.2 lr1-ts1"]],
    fixCommands: [["az1", "lr-route-del lr1 10.0.2.10/32"]],
    causes: ["no-neighbour", undefined],
  },
  "a router's port has another MAC than the other zone was told": {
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

/** Sends packets both ways until they fare as they should. */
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

/** Waits until rows say this; then packets have to agree. */
async function compareTraceWithPackets(causes: TraceCase["causes"], address?: string): Promise<void> {
  await expectEventually(async () => (await runTrace("vm1", address ?? ADDRESSES.vm2)).causes, causes);
  await sendPackets((from, target) => runTrace(from, target, "--ovn-trace"), address);
}

beforeEach(() => sendPackets(async () => ({ arrives: true, answered: true })), DATAPLANE_TIMEOUT_MS);

test("all is well", () => compareTraceWithPackets([undefined, undefined]));

test.each(Object.entries(TRACE_CASES))(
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

test("the only gateway of a zone takes leave", async () => {
  await zones.chassis.get("gw2")?.leave();
  zones.chassis.delete("gw2");
  await compareTraceWithPackets(["gateway-not-bound", "gateway-not-bound"]);
});
