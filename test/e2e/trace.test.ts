/**
 * `ovn-ic trace` beside real packets: what it says gets there does, what it says doesn't gets lost, and
 * ovn-trace(8) says the same.
 *
 *     vm1 -- hv1 == gw1 ==(ts1)== gw2 == hv2 -- vm2
 */
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { readOutput } from "../harness/json-output.ts";
import { OURS, runProgram } from "../harness/programs/ic-daemon.ts";
import { eventually } from "../harness/wait.ts";
import { splitWords } from "../harness/words.ts";
import type { Namespace } from "./network.ts";
import { requireNetworking } from "./network.ts";
import type { Zones } from "./zones.ts";
import { addTopology, installed, PATIENCE, ping, startControllers, startZones } from "./zones.ts";

type Side = "vm1" | "vm2";
const ADDRESSES: Readonly<Record<Side, string>> = { vm1: "10.0.1.10", vm2: "10.0.2.10" };

let zones: Zones;
const machines = new Map<Side, Namespace>();
const toRemove: (() => unknown)[] = [];

beforeAll(async () => {
  await requireNetworking();
  const places = [
    ["hv1", "az1", false],
    ["gw1", "az1", true],
    ["gw2", "az2", true],
    ["hv2", "az2", false],
  ] as const;
  zones = await startZones(places, (remove) => void toRemove.unshift(remove));
  const { sandbox, chassis } = zones;
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await Promise.all([addTopology(sandbox, 1, ["gw1"]), addTopology(sandbox, 2, ["gw2"])]);
  for (const n of [1, 2] as const) {
    const [name, mac, net] = [`vm${n}` as const, `aa:aa:aa:aa:0${n}:10`, `10.0.${n}`];
    const machine = await chassis.get(`hv${n}`)?.addMachine(name, mac, `${net}.10`, `${net}.1`);
    if (machine === undefined) throw new Error(`no hv${n}`);
    toRemove.unshift(() => machine.remove());
    machines.set(name, machine);
  }
  await startControllers(sandbox);
}, PATIENCE);

afterAll(async () => {
  for (const remove of toRemove) await remove();
}, PATIENCE);

function machine(name: Side): Namespace {
  const found = machines.get(name);
  if (found === undefined) throw new Error(`no ${name}`);
  return found;
}

/** How far packets get: whether they arrive, and whether the answers do. */
interface Fate {
  readonly arrives: boolean;
  readonly answered: boolean;
}

/** What the kernel of a machine has counted: echo requests that have come. */
async function requests(name: Side): Promise<number> {
  const text = await machine(name).run("cat", "/proc/self/net/snmp");
  const [names = [], values = []] = text
    .split("\n")
    .filter((line) => line.startsWith("Icmp:"))
    .map((line) => line.split(" "));
  return Number(values[names.indexOf("InEchos")]);
}

async function send(from: Side, to: Side, address: string): Promise<Fate> {
  // What a machine has learned before says nothing about now.
  await machine(from).ip("neigh flush dev eth0");
  const before = await requests(to);
  const answered = !/ 0 received/.test(await ping(machine(from), address, 4));
  return { arrives: (await requests(to)) > before, answered };
}

interface Said extends Fate {
  /** What stops them on their way there, and what the answers on theirs. */
  readonly causes: readonly (string | undefined)[];
}

interface Traced {
  readonly verdict: string;
  readonly ways: readonly { readonly obstacles: readonly { readonly cause: string }[] }[];
}

async function trace(from: Side, target: string, ...options: string[]): Promise<Said> {
  const env = { ...process.env, ...zones.sandbox.env };
  const { stdout, stderr } = await runProgram([...OURS, "trace", from, target, "--json", ...options], env);
  expect(stderr).toBe("");
  const output = readOutput(stdout) as {
    readonly verdict: string;
    readonly forward: Traced;
    readonly return: Traced;
    readonly ovnTrace: readonly { readonly agrees: boolean }[] | null;
  };
  expect(output.ovnTrace?.filter(({ agrees }) => !agrees) ?? []).toEqual([]);
  return {
    arrives: output.forward.verdict === "reachable",
    answered: output.verdict === "reachable",
    causes: [output.forward, output.return].map(({ ways }) => ways[0]?.obstacles[0]?.cause),
  };
}

interface Variant {
  /** Commands of ovn-nbctl, by zone, that break it, and those that mend it. */
  readonly breaks: readonly (readonly [zone: string, command: string])[];
  readonly mends: readonly (readonly [zone: string, command: string])[];
  /** What is in the way from vm1 to vm2, and back. */
  readonly causes: readonly [string | undefined, string | undefined];
  /** What vm1 sends to; default: vm2's address. */
  readonly address?: string;
  /** The zone whose controller sees nothing of it. */
  readonly asleep?: string;
}

const VARIANTS: Readonly<Record<string, Variant>> = {
  "a filter keeps a route away": {
    breaks: [["az1", "set NB_Global . options:ic-route-denylist=10.0.2.0/24"]],
    mends: [["az1", "remove NB_Global . options ic-route-denylist"]],
    causes: ["no-route", undefined],
  },
  "there is no route back": {
    breaks: [["az1", "set NB_Global . options:ic-route-denylist=10.0.1.0/24"]],
    mends: [["az1", "remove NB_Global . options ic-route-denylist"]],
    causes: [undefined, "no-route"],
  },
  "a router's policy drops it": {
    breaks: [["az2", "lr-policy-add lr2 100 'ip4.src == 10.0.1.0/24' drop"]],
    mends: [["az2", "lr-policy-del lr2"]],
    causes: ["policy", undefined],
  },
  "an ACL drops it, and lets answers pass": {
    breaks: [
      ["az2", "acl-add ls2 to-lport 1000 'outport == \"vm2\" && ip4' drop"],
      ["az2", "acl-add ls2 from-lport 1000 'inport == \"vm2\" && ip4' allow-related"],
    ],
    mends: [["az2", "acl-del ls2"]],
    causes: ["acl", undefined],
  },
  "a machine may not have its address": {
    breaks: [["az2", "lsp-set-port-security vm2 'aa:aa:aa:aa:02:10 10.0.2.11'"]],
    mends: [["az2", "lsp-set-port-security vm2"]],
    causes: ["port-security", "port-security"],
  },
  "a router's port has no gateway chassis": {
    breaks: [["az2", "lrp-del-gateway-chassis lr2-ts1 gw2"]],
    mends: [["az2", "lrp-set-gateway-chassis lr2-ts1 gw2"]],
    causes: ["no-gateway-chassis", "no-gateway-chassis"],
  },
  "NAT hides the network, and answers are sent to where it is known": {
    breaks: [["az1", "lr-nat-add lr1 snat 169.254.100.1 10.0.1.0/24"]],
    mends: [["az1", "lr-nat-del lr1"]],
    causes: [undefined, undefined],
  },
  "NAT gives it an address that nobody has a route to": {
    breaks: [["az1", "lr-nat-add lr1 snat 172.16.0.1 10.0.1.0/24"]],
    mends: [["az1", "lr-nat-del lr1"]],
    causes: [undefined, "no-route"],
  },
  "a load balancer sends it on": {
    breaks: [
      ["az1", "lb-add lb1 192.0.2.1 10.0.2.10"],
      ["az1", "ls-lb-add ls1 lb1"],
    ],
    mends: [["az1", "lb-del lb1"]],
    causes: [undefined, undefined],
    address: "192.0.2.1",
  },
  "a next hop is on none of the router's networks": {
    breaks: [["az1", "lr-route-add lr1 10.0.2.10/32 169.254.200.2 lr1-ts1"]],
    mends: [["az1", "lr-route-del lr1 10.0.2.10/32"]],
    causes: ["no-neighbour", undefined],
  },
  "a router's port has another MAC than the other zone was told": {
    asleep: "az1",
    breaks: [["az2", 'set Logical_Router_Port lr2-ts1 mac="aa:aa:aa:aa:aa:22"']],
    mends: [["az2", 'set Logical_Router_Port lr2-ts1 mac="aa:aa:aa:aa:aa:02"']],
    causes: ["mac-differs", undefined],
  },
};

async function change(commands: Variant["breaks"]): Promise<void> {
  for (const [zone, command] of commands) await zones.sandbox.run("ovn-nbctl", splitWords(command), zone);
}

/** Sends packets both ways until they fare as they should. */
async function packets(
  fateOf: (from: Side, target: string) => Promise<Fate>,
  address?: string,
): Promise<void> {
  const routes = [
    ["vm1", "vm2", address ?? ADDRESSES.vm2],
    ["vm2", "vm1", ADDRESSES.vm1],
  ] as const;
  await installed(zones.sandbox, zones.chassis.values());
  await Promise.all(
    routes.map(async ([from, to, target]) => {
      const { arrives, answered } = await fateOf(from, target);
      await eventually(() => send(from, to, target), { arrives, answered });
    }),
  );
}

/** Waits until rows say this; then packets have to agree. */
async function compare(causes: Variant["causes"], address?: string): Promise<void> {
  await eventually(async () => (await trace("vm1", address ?? ADDRESSES.vm2)).causes, causes);
  await packets((from, target) => trace(from, target, "--ovn-trace"), address);
}

beforeEach(() => packets(async () => ({ arrives: true, answered: true })), PATIENCE);

test("all is well", () => compare([undefined, undefined]));

test.each(Object.entries(VARIANTS))("%s", async (_, { breaks, mends, causes, address, asleep }) => {
  const controller = zones.sandbox.processes.get(`${asleep}/ovn-ic`);
  controller?.kill("SIGSTOP");
  try {
    await change(breaks);
    await compare(causes, address);
  } finally {
    controller?.kill("SIGCONT");
    await change(mends);
  }
});

test("the only gateway of a zone takes leave", async () => {
  await zones.chassis.get("gw2")?.leave();
  zones.chassis.delete("gw2");
  await compare(["gateway-not-bound", "gateway-not-bound"]);
});
