/** Checks `status` and `attach` for false alarms on deployments that other projects have published. */
import { beforeAll, describe, expect, test, vi } from "vitest";
import { getSandboxConfigPath } from "#sandbox/directory";
import type { PathCountReport } from "#test/harness/analysis/unknown-paths";
import { checkUnknownPaths } from "#test/harness/analysis/unknown-paths";
import { checkZoneViews } from "#test/harness/analysis/zone-view";
import { readLabState } from "#test/harness/deployment/lab-state";
import { parseJsonOutput } from "#test/harness/json-output";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { runIcctl } from "#test/oracle/operations/change/in-process";
import type { PublicSetup } from "./setup.ts";
import { getPortNames, linkCommands, routeTableCommands } from "./setup.ts";
import { KUBE_OVN } from "./setups/kube-ovn.ts";
import { KUBE_OVN_OPENSTACK } from "./setups/kube-ovn-openstack.ts";
import { OVN_FAKE_MULTINODE } from "./setups/ovn-fake-multinode.ts";
import { OVN_HEATER } from "./setups/ovn-heater.ts";
import { OVN_TUTORIAL } from "./setups/ovn-tutorial.ts";
import { PEERED_VPCS } from "./setups/peered-vpcs.ts";
import { ROUTE_TABLES } from "./setups/route-tables.ts";
import { TWO_PLANES } from "./setups/two-planes.ts";

vi.mock("#daemon/stdio", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  writeStdio: (await import("#test/oracle/operations/change/captured-output")).captureOutput,
}));

const SETUPS = [
  OVN_TUTORIAL,
  OVN_HEATER,
  OVN_FAKE_MULTINODE,
  KUBE_OVN,
  KUBE_OVN_OPENSTACK,
  ROUTE_TABLES,
  PEERED_VPCS,
  TWO_PLANES,
];
const ZONES = ["az1", "az2"];

interface ReachabilityReport extends PathCountReport {
  readonly causes: readonly { readonly verdict: string; readonly cause: string }[];
}

describe.each(selectReleases("sid"))("OVN %s", (release) => {
  let oracle: PacketOracle;

  beforeAll(async () => {
    oracle = await PacketOracle.start(release, ZONES);
    vi.stubEnv("OVN_IC_CONFIG", getSandboxConfigPath(oracle.lab.sandbox));
    return () => oracle.stop();
  }, INSTALL_TIMEOUT_MS);

  async function checkPackets({ flows, defects }: PublicSetup, isFixed = false): Promise<void> {
    const defective = defects?.lostFlows ?? [];
    const lost = [];
    for (const flow of [...flows, ...defective]) if (!(await oracle.send(flow)).works) lost.push(flow);
    expect.soft(lost).toEqual(isFixed ? [] : defective);
  }

  async function checkStatus({ defects }: PublicSetup): Promise<void> {
    const status = parseJsonOutput((await runIcctl(["status", "--json"])).stdout);
    const states = defects?.states ?? ZONES.map(() => "healthy");
    expect
      .soft(status)
      .toMatchObject({ ic: { state: "healthy" }, zones: states.map((state) => ({ state })) });
    const report = parseJsonOutput((await runIcctl(["reachability", "--json"])).stdout) as ReachabilityReport;
    checkUnknownPaths(report, defects?.maxUnknownPaths);
    const alarms = report.causes.filter(({ verdict }) => verdict === "broken" || verdict === "unknown");
    expect
      .soft(new Set(alarms.map(({ verdict, cause }) => `${verdict}: ${cause}`)))
      .toEqual(new Set(defects?.causes));
    const counts = { reachable: expect.toSatisfy((count: number) => count > 0) };
    expect.soft(report).toMatchObject({ zonePairs: [{ counts }, { counts }] });
  }

  /** Deletes the transit ports, and recreates them with `attach`. */
  async function reattach({ transitLinks, attachOptions = [] }: PublicSetup): Promise<void> {
    await oracle.lab.run(
      transitLinks.flatMap((link) => {
        const { routerPort, switchPort } = getPortNames(link);
        return [`${link.zone} lrp-del ${routerPort}`, `${link.zone} lsp-del ${switchPort}`];
      }),
    );
    await oracle.lab.settle();
    for (const link of transitLinks) {
      const { routerPort, switchPort } = getPortNames(link);
      const { status, stderr } = await runIcctl([
        ...["attach", `${link.zone}/${link.router}`, link.switch, "--yes", ...attachOptions],
        ...[
          `--address=${link.networks.join()}`,
          `--router-port=${routerPort}`,
          `--switch-port=${switchPort}`,
        ],
        ...(link.gateways ?? []).map((name, i) => `--gateway=${name}:${100 - i}`),
      ]);
      expect(status, stderr).toBe(0);
      // A port with several gateways is claimed only after the oracle has carried their BFD packets.
      if ((link.gateways?.length ?? 0) > 1) await oracle.waitForFlows([link.zone]);
    }
    // `attach` has no option for the route table.
    await oracle.change(transitLinks.flatMap(routeTableCommands));
  }

  test.each(SETUPS)(
    "$name: status agrees with real packets, and attach makes the same connection",
    async (setup) => {
      const { commands, transitLinks } = setup;
      const switches = new Set(transitLinks.map((link) => `ic ts-add ${link.switch}`));
      await oracle.deploy({
        ...setup,
        zones: ZONES,
        steps: [[...switches], commands, transitLinks.flatMap(linkCommands)],
      });
      await checkPackets(setup);
      await checkStatus(setup);
      checkZoneViews(await readLabState(oracle.lab, {}));
      const fix = setup.defects?.fix ?? [];
      await oracle.lab.run(fix);
      await reattach(setup);
      await checkPackets(setup, fix.length > 0);
    },
  );
});
