/** `gateway ping` on the platform layouts, with real packets. Only `npm run test:long` runs these tests. */
import { describe, expect, it, onTestFinished } from "vitest";
import { INCUS_LAYOUT } from "#sandbox/layouts/incus";
import { KUBE_OVN_LAYOUT } from "#sandbox/layouts/kube-ovn";
import { NEUTRON_LAYOUT } from "#sandbox/layouts/neutron";
import { joinCtlCommands } from "#test/harness/command-line";
import { parseJsonOutput } from "#test/harness/json-output";
import { programCommand } from "#test/harness/programs/built-programs";
import { runProgram } from "#test/harness/programs/ic-daemon";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import { waitUntil } from "#test/harness/wait";
import type { Chassis } from "../chassis.ts";
import { requireNetworking } from "../namespaces.ts";
import { DATAPLANE_TIMEOUT_MS, isReachable, startDataplaneZones, waitForFlows } from "../zones.ts";

describe("gateway ping", () => {
  it.each([
    ["Incus", "sid", INCUS_LAYOUT, "geneve", 1442],
    ["kube-ovn", "23.03.1", KUBE_OVN_LAYOUT, "geneve", null],
    ["Neutron", "sid", NEUTRON_LAYOUT, "geneve", null],
    ["Neutron VXLAN", "sid", NEUTRON_LAYOUT, "vxlan", null],
  ] as const)(
    "reports a working %s layout on OVN %s as healthy",
    async (_, release, layout, encap, gatewayMtu) => {
      await requireNetworking();
      const zones = [1, 2].map((n) => ({ name: `az${n}`, ...layout.describeZone(`az${n}`, n) }));
      const { sandbox, chassis } = await startDataplaneZones(
        zones.map(({ name, attachment }) => [attachment.gateway, name, true]),
        (remove) => onTestFinished(async () => void (await remove())),
        { ovnRoot: ensureOvnRoot(release) },
      );
      for (const host of chassis.values())
        await host.vsctl("set", "Open_vSwitch", ".", `external_ids:ovn-encap-type=${encap}`);
      const vxlanMode = `set IC_NB_Global . options:vxlan_mode=${encap === "vxlan"}`;
      await sandbox.run("ovn-ic-nbctl", joinCtlCommands(vxlanMode, ...layout.icNbCommands));
      const hosts = await Promise.all(
        zones.map(async ({ name, nbCommands, attachment, vm }, i) => {
          const peer = zones[1 - i];
          const policies = peer?.subnets.flatMap(
            (prefix) => layout.followLearnedRoute?.(prefix, "added") ?? [],
          );
          await sandbox.startController(name, "builtin");
          await sandbox.run("ovn-nbctl", ["wait-until", "Logical_Switch", layout.transitSwitch], name);
          const commands = joinCtlCommands(...nbCommands, ...attachment.nbCommands, ...(policies ?? []));
          await sandbox.run("ovn-nbctl", ["--", ...commands], name);
          const gateway = chassis.get(attachment.gateway) as Chassis;
          const [address = ""] = vm.addresses;
          const namespace = await gateway.addVm(vm.name, vm.mac, address, address.replace(/\d+$/, "1"));
          onTestFinished(() => namespace.remove());
          return { gateway, namespace, peerAddress: peer?.vm.addresses[0] ?? "" };
        }),
      );
      await Promise.all(
        hosts.map(async ({ gateway, namespace, peerAddress }) => {
          const isReady = async () => {
            await waitForFlows(sandbox, [gateway]);
            return isReachable(namespace, peerAddress);
          };
          await waitUntil(isReady, `the VM on ${gateway.name} reaches its peer`, DATAPLANE_TIMEOUT_MS);
          const command = [...programCommand("ovn-icctl"), "gateway", "ping", "--mtu", "--json"];
          const env = { ...gateway.env, OVN_IC_SB_DB: sandbox.icSb };
          const { stdout } = await runProgram(gateway.namespace.inside(command), env);
          const healthy = {
            verdict: "healthy",
            received: 5,
            pathMtu: encap === "vxlan" ? 1450 : 1442,
            gatewayMtu,
          };
          expect(parseJsonOutput(stdout)).toMatchObject({ paths: zones[0]?.subnets.map(() => healthy) });
        }),
      );
    },
  );
});
