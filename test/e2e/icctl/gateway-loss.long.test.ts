// Compares the failover that `gateway list` predicts with real packets, after the power loss of a gateway.
import { describe, expect, it, onTestFinished } from "vitest";
import { joinCtlCommands } from "#test/harness/command-line";
import { programCommand } from "#test/harness/programs/built-programs";
import { runProgram } from "#test/harness/programs/ic-daemon";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { waitUntil } from "#test/harness/wait";
import { requireNetworking } from "../namespaces.ts";
import type { CleanUp } from "../zones.ts";
import {
  addTopology,
  DATAPLANE_TIMEOUT_MS,
  isReachable,
  startControllers,
  startDataplaneZones,
  waitForFlows,
} from "../zones.ts";
import { getRemoteBinding } from "./redundant-gateways.ts";

/** A router of az1, whose chassis are host1 to host4. */
interface Router {
  /** In order of preference. */
  readonly gateways: readonly string[];
  /** The chassis of the router's VM. */
  readonly vm?: string;
}

interface Layout extends Router {
  /** A router that is not connected to the first one or to a transit switch. */
  readonly other?: Router;
  /** @default "host1" */
  readonly lost?: string;
}

const [TWO, THREE] = [
  ["host1", "host2"],
  ["host1", "host2", "host3"],
];
const LAYOUTS: readonly [title: string, outcome: "survives" | "is released", layout: Layout][] = [
  [
    "two gateways, another router's VM elsewhere",
    "is released",
    { gateways: TWO, vm: "host2", other: { gateways: TWO, vm: "host3" } },
  ],
  ["two gateways, a VM on the standby", "is released", { gateways: TWO, vm: "host2" }],
  [
    "two gateways, another router on the standby and a third gateway",
    "is released",
    { gateways: TWO, vm: "host2", other: { gateways: ["host2", "host3"] } },
  ],
  ["two gateways, no VM", "is released", { gateways: TWO }],
  [
    "two gateways, a VM on the active one, loss of the standby",
    "is released",
    { gateways: TWO, vm: "host1", lost: "host2" },
  ],
  ["two gateways, a VM elsewhere", "survives", { gateways: TWO, vm: "host3" }],
  ["three gateways, no VM", "survives", { gateways: THREE }],
  ["three gateways, a VM on a standby", "survives", { gateways: THREE, vm: "host2" }],
  ["three gateways, a VM elsewhere", "survives", { gateways: THREE, vm: "host4" }],
];

const cleanUp: CleanUp = (remove) => onTestFinished(async () => void (await remove()), DATAPLANE_TIMEOUT_MS);
const waitFor = (what: string, condition: () => Promise<boolean>) =>
  waitUntil(condition, what, DATAPLANE_TIMEOUT_MS);

function otherRouterCommands({ gateways }: Router): string[] {
  return [
    "lr-add other",
    ...[3, 4].flatMap((n) => [
      `ls-add ls${n}`,
      `lrp-add other other-ls${n} aa:aa:aa:aa:0${n}:01 10.0.${n}.1/24`,
      `lsp-add ls${n} ls${n}-other`,
      `set Logical_Switch_Port ls${n}-other type=router addresses=router options:router-port=other-ls${n}`,
    ]),
    "lsp-add ls3 vm3",
    ...gateways.map((name, i) => `lrp-set-gateway-chassis other-ls4 ${name} ${20 - i}`),
  ];
}

/** Starts a layout, and waits until az2 reaches the router's VM through host1. Without a VM, the router replies. */
async function startLayout({ gateways, vm, other }: Layout, ovnRoot: ReturnType<typeof ensureOvnRoot>) {
  const hosts = new Set([THREE, vm ?? [], other?.gateways ?? []].flat());
  const { sandbox, chassis } = await startDataplaneZones(
    [...Array.from(hosts, (name) => [name, "az1", gateways.includes(name)] as const), ["gw2", "az2", true]],
    cleanUp,
    { ovnRoot },
  );
  const addVm = async (host: string, n: number) => {
    const namespace = await chassis
      .get(host)
      ?.addVm(`vm${n}`, `aa:aa:aa:aa:0${n}:10`, `10.0.${n}.10`, `10.0.${n}.1`);
    if (namespace === undefined) throw new Error(`no chassis ${host}`);
    cleanUp(() => namespace.remove());
    await sandbox.run(
      "ovn-nbctl",
      ["--timeout=60", "wait-until", "Logical_Switch_Port", `vm${n}`, "up=true"],
      n === 2 ? "az2" : "az1",
    );
    return namespace;
  };
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await Promise.all([addTopology(sandbox, 1, gateways), addTopology(sandbox, 2, ["gw2"])]);
  if (other !== undefined)
    await sandbox.run("ovn-nbctl", joinCtlCommands(...otherRouterCommands(other)), "az1");
  const [client] = await Promise.all([
    addVm("gw2", 2),
    vm && addVm(vm, 1),
    other?.vm && addVm(other.vm, 3),
    startControllers(sandbox),
  ]);
  await waitForFlows(sandbox, chassis.values());
  for (const host of chassis.values())
    await waitFor(
      `BFD is up on ${host.name}`,
      async () => !(await host.showBfd()).includes("Forwarding: false"),
    );
  const hasReply = () => isReachable(client, vm === undefined ? "10.0.1.1" : "10.0.1.10");
  const waitForTraffic = (gateway: string) =>
    waitFor(
      `packets pass through ${gateway}`,
      async () => (await getRemoteBinding(sandbox)) === gateway && hasReply(),
    );
  await waitForTraffic("host1");
  return { sandbox, chassis, hasReply, waitForTraffic };
}

describe.each(selectReleases("23.03.1", "experimental"))("OVN %s", (release) => {
  it.each(LAYOUTS)(
    "%s: the port %s",
    async (_title, outcome, layout) => {
      await requireNetworking();
      const { sandbox, chassis, hasReply, waitForTraffic } = await startLayout(
        layout,
        ensureOvnRoot(release),
      );
      const { stdout } = await runProgram([...programCommand("ovn-icctl"), "gateway", "list"], {
        ...process.env,
        ...sandbox.env,
      });
      const { lost = "host1" } = layout;
      const survivor = chassis.get(lost === "host1" ? "host2" : "host1");
      if (survivor === undefined) throw new Error("a chassis is missing");
      await chassis.get(lost)?.kill();
      await waitFor(
        "BFD detects the loss",
        async () => (await survivor.vsctl("find", "Interface", "bfd_status:state=down")) !== "",
      );
      if (outcome === "survives") await waitForTraffic(survivor.name);
      else {
        // Wait until the survivor has processed the loss, so that a failover cannot be in progress.
        await survivor.recompute();
        await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "nb_cfg=1000"], "az1");
        await sandbox.run(
          "ovn-sbctl",
          ["--timeout=60", "wait-until", "Chassis_Private", survivor.name, "nb_cfg=1000"],
          "az1",
        );
        const bindings = (await sandbox.run("ovn-sbctl", ["show"], "az1")).split(/^Chassis /m);
        expect(bindings.find((text) => text.startsWith(survivor.name))).not.toContain("cr-lr1-ts1");
        await waitFor("packets are lost", async () => !(await hasReply()));
      }
      expect(stdout.includes("can fail over to host2"), stdout).toBe(outcome === "survives");
    },
    4 * DATAPLANE_TIMEOUT_MS,
  );
});
