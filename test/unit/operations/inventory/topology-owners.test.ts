/** Tests the owners in the topology and in its tree. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS } from "#analysis/doctor/index";
import { runChecks } from "#analysis/doctor/run/run-checks";
import type { ObjectOwner, Topology } from "#analysis/topology/index";
import { buildTopology } from "#analysis/topology/index";
import { renderTree } from "#commands/icctl/subcommands/topology/tree";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { addOwners } from "#operations/inventory/topology-owners";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  buildFixture,
  combine,
  setRouterPort,
  setSwitchPort,
} from "#test/harness/analysis/fixture-mutations";
import { addTransitRouterPort, declarePort } from "#test/unit/deployment/gateway-mutations";

function buildWithOwners(dumps: DeploymentDumps): Topology {
  const state = new DeploymentState(dumps);
  return addOwners(state, buildTopology(state, runChecks(state, DOCTOR_CHECKS)));
}

/** Returns the name of each object's owner, or its kind if it has no name. */
function getOwners({ transits }: Topology): Record<string, string | undefined> {
  const label = (owner?: ObjectOwner) =>
    owner && "name" in owner ? `${owner.kind}:${owner.name}` : owner?.kind;
  const objects = transits.flatMap((transit) => [transit, ...transit.ports]);
  return Object.fromEntries(objects.map(({ name, owner }) => [name, label(owner)]));
}

const markSwitch =
  (external_ids: object): FixtureMutation =>
  (fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", { external_ids });
const RED = { "ovn-ic-apply": "red" };
const markPort = setSwitchPort(1, "ts1-az1", { external_ids: RED });

test.each<[string, FixtureMutation, Record<string, string>]>([
  ["no marks", combine(), { ts1: "none", "ts1-az1": "none" }],
  ["a manifest's switch", markSwitch(RED), { ts1: "manifest:red", "ts1-az1": "none" }],
  [
    "a manifest's port on a switch of kube-ovn",
    combine(markSwitch({ vendor: "kube-ovn" }), markPort),
    { ts1: "platform:kube-ovn", "ts1-az1": "manifest:red", "ts1-az2": "platform:kube-ovn" },
  ],
  [
    "a switch of Incus",
    markSwitch({ "incus-managed": "true" }),
    { ts1: "platform:Incus", "ts1-az1": "platform:Incus" },
  ],
  [
    "a router port of Neutron",
    setRouterPort(1, "lr1-ts1", { external_ids: { "neutron:revision_number": "1" } }),
    { ts1: "none", "ts1-az1": "platform:Neutron", "ts1-az2": "none" },
  ],
  [
    "a port that IC-NB declares",
    combine(declarePort("gw1"), (fixture) =>
      fixture.set("ic.nb", "Transit_Switch_Port", "ts1-az1", { external_ids: RED }),
    ),
    { "ts1-az1": "manifest:red" },
  ],
  [
    "a transit router",
    combine(addTransitRouterPort, (fixture) =>
      fixture
        .set("ic.sb", "Port_Binding", "tr1-a", { transit_switch: "tr1" })
        .set("ic.nb", "Transit_Router", "tr1", { external_ids: RED })
        .set("ic.nb", "Transit_Router_Port", "tr1-a", { other_config: { "ovn-ic-apply": "blue" } }),
    ),
    { tr1: "manifest:red", "tr1-a": "manifest:blue" },
  ],
])("finds the owners with %s", (_, mutation, expected) => {
  expect(getOwners(buildWithOwners(buildFixture(mutation).dumps))).toMatchObject(expected);
});

test("an owner is unknown if its database was not read", () => {
  const { dumps } = buildFixture(markSwitch(RED), markPort);
  const withPeer = buildWithOwners({ ...dumps, zones: dumps.zones.slice(0, 1) });
  expect(getOwners(withPeer)).toEqual({
    ts1: "manifest:red",
    "ts1-az1": "manifest:red",
    "ts1-az2": "unknown",
  });
  const icNb = {
    database: "icNb",
    remote: "unix:ic-nb.sock",
    kind: "unreachable",
    reason: "connection refused",
  } as const;
  expect(new Set(Object.values(getOwners(buildWithOwners({ ...dumps, icNb }))))).toEqual(
    new Set(["unknown"]),
  );
});

test("the tree escapes the name of an owner, and has no labels without any owner", () => {
  const render = (...mutations: FixtureMutation[]) =>
    renderTree(buildWithOwners(buildFixture(...mutations).dumps), PLAIN_PALETTE);
  const external_ids = { "ovn-ic-apply": "red\u001b[2J" };
  const tree = render(markSwitch(external_ids), setSwitchPort(1, "ts1-az1", { external_ids }));
  expect(tree.match(/manifest red|no owner/g)).toEqual(["manifest red", "manifest red", "no owner"]);
  expect(tree).not.toContain("\u001b");
  expect(render()).not.toContain("owner");
});
