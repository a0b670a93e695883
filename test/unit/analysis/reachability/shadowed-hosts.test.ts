/** Tests the paths of a VM whose address is within a more specific network. */
import { expect, test } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { compareReachability, predictReachability } from "#analysis/reachability/reachability";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { expectPathsOfEveryPair, expectPredictionOfEveryPair } from "#test/harness/analysis/every-pair";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { formatPaths, setRoutes } from "./fixtures.ts";

const PATH = "10.0.1.0/24 > 10.0.2.0/24";

/** Connects the switch `old` to the router of zone N, with a running VM if an address is given. */
function addNetwork(n: 1 | 2, network: string, vm?: string, fixture = createDeploymentWithVms()) {
  const nb = `az${n}.nb` as const;
  fixture
    .add(nb, "Logical_Router_Port", { name: "lr-old", mac: "aa:aa:aa:aa:09:01", networks: [network] })
    .set(nb, "Logical_Router", `lr${n}`, { ports: [`lr${n}-ts1`, `lr${n}-ls1`, "lr-old"] })
    .add(nb, "Logical_Switch", { name: "old", ports: vm ? ["old-lr", "vm9"] : ["old-lr"] })
    .add(nb, "Logical_Switch_Port", {
      name: "old-lr",
      type: "router",
      addresses: ["router"],
      options: { "router-port": "lr-old" },
    });
  if (vm === undefined) return fixture;
  return fixture
    .add(nb, "Logical_Switch_Port", { name: "vm9", addresses: [`aa:aa:aa:aa:09:10 ${vm}`] })
    .add(`az${n}.sb`, "Port_Binding", {
      logical_port: "vm9",
      datapath: `ls${n}`,
      tunnel_key: 9,
      chassis: `gw${n}`,
    });
}

const toState = ({ dumps }: DeploymentFixture) => new DeploymentState(dumps);
const findPath = (state: DeploymentState) =>
  analyzeReachability(state).groups.find(
    ({ sources, destinations }) =>
      sources.some(({ prefix }) => prefix === "10.0.1.0/24") &&
      destinations.some(({ prefix }) => prefix === "10.0.2.0/24"),
  );

test.each([
  ["is empty", "partly-broken", () => addNetwork(1, "10.0.2.1/25")],
  ["has another VM", "partly-broken", () => addNetwork(1, "10.0.2.1/25", "10.0.2.20")],
  ["is on the VM's own router", "partly-broken", () => addNetwork(2, "10.0.2.2/25", "10.0.2.20")],
  ["does not contain the VM's address", "reachable", () => addNetwork(1, "10.0.2.129/25")],
  ["has a port with the VM's address", "reachable", () => addNetwork(1, "10.0.2.1/25", "10.0.2.10")],
  [
    "is on the VM's own switch",
    "reachable",
    () =>
      createDeploymentWithVms().set("az2.nb", "Logical_Router_Port", "lr2-ls1", {
        networks: ["10.0.2.1/24", "10.0.2.2/25"],
      }),
  ],
  [
    "is in a zone that learns no routes",
    "not-connected",
    () =>
      setRoutes(addNetwork(1, "10.0.2.1/25"), "drop").set("az1.nb", "NB_Global", "az1", {
        options: { "ic-route-learn": "false" },
      }),
  ],
])("if a more specific network %s, the path is %s", (_, verdict, create) => {
  const state = toState(create());
  expect(findPath(state)?.verdict).toBe(verdict);
  expectPathsOfEveryPair(state);
  expectPredictionOfEveryPair(toState(createDeploymentWithVms()), state);
});

test("a new network that hides a VM loses its path, and the cause names both", () => {
  const [before, after] = [toState(createDeploymentWithVms()), toState(addNetwork(1, "10.0.2.1/25"))];
  const lost = compareReachability(before, after).filter(({ effect }) => effect === "lost");
  expect(lost.map(formatPaths).sort()).toEqual([PATH, "10.0.2.0/24 > 10.0.1.0/24"]);
  expect(lost[0]?.causes.map(({ text }) => text)).toEqual([
    "the more specific network 10.0.2.0/25 of switch old takes the traffic for 10.0.2.10 of port vm2 in zone az2",
  ]);
  expect(
    predictReachability(before, after)
      .broken.filter(({ wasUsed }) => wasUsed)
      .map(formatPaths),
  ).toContain(PATH);
});
