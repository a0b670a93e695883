/**
 * Tests three zones that run a mix of OVN 23.03.1, sid's OVN and this controller. They must converge to the
 * same rows as three zones that all run this controller. The IC databases use sid's schemas, and az1 uses
 * the 23.03 schemas.
 */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { DatabaseContents } from "#test/harness/databases/normalize";
import { diffRows, normalizeContents } from "#test/harness/databases/normalize";
import type { ControllerImplementation, Lab } from "#test/harness/lab/lab";
import { startMixedLab } from "#test/harness/lab/releases";
import { attachCommands, gatewayCommands, routerCommands } from "#test/harness/lab/topology";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { maskKnownDifferences } from "./differences.ts";

/** The controller of each zone. "upstream" is OVN 23.03.1 in az1 and sid's OVN in the other zones. */
const DEPLOYMENTS: readonly Readonly<Record<string, ControllerImplementation>>[] = [
  { az1: "upstream", az2: "upstream", az3: "ovn-ic-tools" },
  { az1: "upstream", az2: "ovn-ic-tools", az3: "upstream" },
  { az1: "upstream", az2: "ovn-ic-tools", az3: "ovn-ic-tools" },
  { az1: "ovn-ic-tools", az2: "upstream", az3: "upstream" },
];

const STEPS: readonly (readonly string[])[] = [
  [
    "ic ts-add ts1",
    "ic ts-add ts2",
    ...["az1", "az2", "az3"].flatMap((zone, i) => [
      ...gatewayCommands(zone, `gw${i + 1}`, `10.255.0.${i + 1}`),
      ...routerCommands(zone, i + 1),
    ]),
  ],
  ["az1", "az2", "az3"].flatMap((zone, i) => attachCommands(zone, i + 1)),
  [...attachCommands("az1", 1, 2), ...attachCommands("az3", 3, 2)],
  ["az1 lr-route-add lr1 172.16.0.0/16 10.0.1.9", "az2 lr-route-add lr2 172.17.0.0/16 10.0.2.9"],
  ["az2 lrp-set-gateway-chassis lr2-ts1 gw2 10", "az1 lrp-set-gateway-chassis lr1-ts1 gw1 10"],
  ["az2.sb lsp-bind cr-lr2-ts1 gw2", "az1.sb lsp-bind cr-lr1-ts1 gw1"],
  ["az1 lr-route-del lr1 172.16.0.0/16", "az3 lr-route-add lr3 172.18.0.0/16 10.0.3.9", "ic ts-add ts3"],
  ["ic.sb --all destroy Port_Binding"],
  ["ic.sb --all destroy Datapath_Binding"],
  ["az1.sb chassis-del gw1", "az3.sb set Chassis gw3 hostname=host3"],
  ["ic ts-del ts3"],
  // All zones allocate tunnel keys for the same switches and ports at the same time.
  [
    ...[4, 5, 6, 7, 8, 9].map((k) => `ic ts-add ts${k}`),
    "ic.sb --all destroy Port_Binding",
    "ic.sb --all destroy Datapath_Binding",
  ],
];

/** Asserts that tunnel keys are unique among datapaths, and among the ports of each switch. */
function expectUniqueKeys(contents: DatabaseContents): void {
  const tables = contents.get("ic.sb");
  const keys = [
    ...(tables?.get("Datapath_Binding") ?? []).map((row) => `${row.tunnel_key}`),
    ...(tables?.get("Port_Binding") ?? []).map((row) => `${row.transit_switch} ${row.tunnel_key}`),
  ];
  expect(keys.filter((key, i) => keys.indexOf(key) !== i)).toEqual([]);
}

describe("a mixed deployment", () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await startMixedLab();
  }, INSTALL_TIMEOUT_MS);

  afterAll(() => lab?.stop());

  /** Returns the database contents after each step. */
  async function runSteps(deployment: (zone: string) => ControllerImplementation): Promise<string[][]> {
    await lab.reset();
    await lab.startControllers(deployment);
    const history: string[][] = [];
    for (const commands of STEPS) {
      await lab.run(commands);
      await lab.settle();
      expect(lab.listPendingWrites(), commands.join("\n")).toEqual([]);
      const contents = await lab.contents();
      expectUniqueKeys(contents);
      maskKnownDifferences(contents);
      history.push(normalizeContents(contents, lab.newer));
    }
    return history;
  }

  let uniform: string[][] | undefined;

  it.each(DEPLOYMENTS)(
    "az1 $az1, az2 $az2, az3 $az3",
    { timeout: 2 * WAIT_TIMEOUT_MS },
    async (deployment) => {
      const mixed = await runSteps((zone) => deployment[zone] ?? "ovn-ic-tools");
      uniform ??= await runSteps(() => "ovn-ic-tools");
      for (const [i, commands] of STEPS.entries()) {
        expect(
          diffRows(uniform[i] ?? [], mixed[i] ?? [], ["ovn-ic-tools only", "mixed"]),
          commands.join("\n"),
        ).toEqual([]);
      }
    },
  );
});
