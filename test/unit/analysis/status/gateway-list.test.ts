// Tests the gateways of the list, its severity, and the ports that cannot be judged by their own zone's rows.
import { expect, test } from "vitest";
import type { ListedGateway, ListedTransitPort } from "#analysis/status/gateways";
import { findGatewaySeverity, listGateways } from "#analysis/status/gateways";
import { createLagId } from "#core/model/diagnostics/faults";
import type { ObservedFault } from "#core/model/gateways/observed-fault";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { UNRESPONSIVE, WORKING } from "#test/harness/analysis/deployment-fixture";
import { buildFixture, setRouterPort } from "#test/harness/analysis/fixture-mutations";
import {
  addBfdPeer,
  addChassis,
  addTransitRouterPort,
  assign,
} from "#test/unit/deployment/gateway-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { requireValue } from "../fixes/fix-fixtures.ts";

const list = (dumps: DeploymentDumps) => listGateways(new DeploymentState(dumps));
const describePorts = (dumps: DeploymentDumps) =>
  list(dumps).ports.map(({ state, text }) => `${state}: ${text}`);
const buildRedundant = () => buildFixture(addChassis("gw3", "registered"), addBfdPeer, assign("gw1", "gw3"));
const REDUNDANT = "redundant: can fail over to gw3";

const withoutAz2 = (dumps: DeploymentDumps) => ({
  ...dumps,
  zones: dumps.zones.map((zone) => (zone.name === "az2" ? { ...zone, sb: buildUnreachable("sb") } : zone)),
});

test.each<[ListedTransitPort["state"], Partial<ListedGateway>, string | null]>([
  ["redundant", {}, null],
  ["peer", { drain: "unknown" }, null],
  ["unused", { drain: "drained", liveness: UNRESPONSIVE }, null],
  ["redundant", { liveness: WORKING }, null],
  ["redundant", { liveness: UNRESPONSIVE }, "warning"],
  ["redundant", { drain: "still-active" }, "warning"],
  ["no-failover", {}, "warning"],
  ["unknown", {}, "warning"],
  ["down", {}, "error"],
])("a port that is %s and a gateway with %j have the severity %s", (state, changes, severity) => {
  const { gateways, ports } = list(buildRedundant().dumps);
  const [gateway, port] = [requireValue(gateways[0]), requireValue(ports[0])];
  const changed = {
    gateways: [gateway, { ...gateway, ...changes }],
    ports: [port, { ...port, state }],
    faults: [],
  };
  expect(findGatewaySeverity(changed)).toBe(severity);
});

test("a gateway is described from IC-SB, or from SB if it is not registered", () => {
  const { dumps } = buildFixture(addChassis("gw4", "unregistered"), assign("gw1", "gw9"))
    .add("ic.sb", "Encap", { _uuid: "vxlan", type: "vxlan", ip: "10.255.0.1", gateway_name: "gw1" })
    .set("ic.sb", "Gateway", "gw1", { encaps: ["vxlan", "gw1"] })
    .setLiveness("az1", { gateways: [{ name: "gw4", liveness: UNRESPONSIVE }] });
  expect(list(withoutAz2(dumps))).toMatchObject({
    gateways: [
      {
        name: "gw1",
        hostname: "host1",
        encaps: [{ type: "geneve" }, { type: "vxlan" }],
        ipsec: false,
        unusableReason: null,
        drain: "none",
        liveness: null,
      },
      {
        name: "gw4",
        hostname: null,
        encaps: [{ ip: "10.255.1.4" }],
        unusableReason: "is not registered in IC-SB",
        liveness: UNRESPONSIVE,
      },
      { name: "gw9", encaps: [], unusableReason: "does not exist in the zone's SB" },
      { name: "gw2", ipsec: null, unusableReason: null, drain: "unknown" },
    ],
    faults: [],
  });
});

test.each([
  ["gw2", "unknown: the zone's NB or SB was not read"],
  ["", "down: not claimed by any gateway chassis"],
  ["gw1", "down: gw1 is not registered in IC-SB"],
])("a port on %j of a zone that was not read is %s", (gateway, expected) => {
  const { dumps } = buildFixture().set("ic.sb", "Port_Binding", "ts1-az2", { gateway });
  expect(describePorts(withoutAz2(dumps))[1]).toBe(expected);
  expect(list(withoutAz2(dumps)).ports[1]?.standby).toBeNull();
});

test("a transit router port has no standby, and is down if its chassis is not a gateway", () => {
  const fixture = buildFixture(addTransitRouterPort);
  const findPort = () => list(fixture.dumps).ports.find(({ name }) => name === "tr1-a");
  expect(findPort()).toMatchObject({ standby: [], text: "the port is pinned to one chassis" });
  fixture.set("az1.sb", "Chassis", "gw1", { other_config: { "is-interconn": "false" } });
  expect(findPort()).toMatchObject({ state: "down", text: "gw1 is not an interconnection gateway" });
});

test("a port is not reported as unbound if IC-SB was not read", () => {
  const { dumps } = buildFixture(addTransitRouterPort);
  expect(
    list({ ...dumps, icSb: buildUnreachable("icSb") }).ports.filter(({ zone }) => zone === null),
  ).toEqual([]);
});

test("a port that is down keeps its own reason if its gateway has failed too", () => {
  const fixture = setRouterPort(1, "lr1-ts1", { enabled: false })(buildRedundant());
  fixture.setLiveness("az1", { gateways: [{ name: "gw1", liveness: UNRESPONSIVE }] });
  expect(describePorts(fixture.dumps)[0]).toMatch(/^down: .*disabled/);
});

test("a port is redundant if its controller and its standby were read from files", () => {
  const offline = { state: "unknown", text: "was not tested", hint: "", isOffline: true } as const;
  const fixture = buildRedundant().setLiveness("az1", {
    controller: offline,
    gateways: [{ name: "gw3", liveness: offline }],
  });
  expect(describePorts(fixture.dumps)[0]).toBe(REDUNDANT);
});

test.each<[Partial<ObservedFault>, string]>([
  [{}, "down: observed"],
  [{ kind: "hypervisors-unreachable", tunnels: [] }, "down: observed"],
  [{ kind: "hypervisors-unreachable", gateways: ["gw3"] }, "no-failover: observed"],
  [{ kind: "hypervisors-unreachable", gateways: ["gw9"] }, REDUNDANT],
  [{ kind: "large-packets-lost" }, REDUNDANT],
  [{ isMuted: true }, REDUNDANT],
  [{ tunnels: [["gw1", "gw9"]] }, REDUNDANT],
])("a failed tunnel from gw1 to gw2 with %j makes a port on gw1 %s", (changes, expected) => {
  const fault: ObservedFault = {
    kind: "tunnel-down",
    id: createLagId("az1"),
    zone: "az1",
    suspects: [{ zone: "az1", gateway: "gw1" }],
    gateways: ["gw1", "gw2"],
    tunnels: [["gw1", "gw2"]],
    text: "observed",
    reasons: [],
    moves: [],
    causedBy: [],
    ...changes,
  };
  expect(describePorts({ ...buildRedundant().dumps, observedFaults: [fault] })[0]).toBe(expected);
});
