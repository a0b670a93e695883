import { expect, test } from "vitest";
import { describePort } from "#analysis/reachability/ends/port-traits";
import { analyzeReachability } from "#analysis/reachability/index";
import { omitIrrelevantSettings } from "#core/schema/forwarding-settings";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { expectPathsOfEveryPair } from "#test/harness/analysis/every-pair";
import { buildHubFixture } from "./hub-fixture.ts";

type Change = (fixture: DeploymentFixture, k: number) => unknown;

/** Router r2-1 has the networks 10.2.0.0/24 and 10.2.1.0/24, each with an ACL that allows all traffic. */
function buildDeployment(change: Change, networks: readonly number[]): DeploymentState {
  const createRoute = (n: number) => ({ ip_prefix: `10.${n}.0.0/16`, nexthop: `169.254.${n}.1` });
  const fixture = buildHubFixture({
    1: [{ networks: ["10.1.0.1/24"], static_routes: [createRoute(2)] }],
    2: [
      {
        networks: ["10.2.0.1/24", "10.2.1.1/24"],
        static_routes: [createRoute(1)],
        acls: [{ direction: "to-lport", priority: 1, match: "ip4", action: "allow" }],
      },
    ],
  }).add("az2.nb", "Port_Group", { name: "vms", ports: ["r2-1-s0-host", "r2-1-s1-host"] });
  for (const k of networks) change(fixture, k);
  return new DeploymentState(fixture.dumps);
}

function addDrop(direction: string, match: string): Change {
  return (fixture, k) =>
    fixture
      .add("az2.nb", "ACL", { _uuid: `drop${k}`, direction, match, priority: 100, action: "drop" })
      .set("az2.nb", "Logical_Switch", `r2-1-s${k}`, { acls: [`r2-1-s${k}-0`, `drop${k}`] });
}

function setColumns(table: string, suffix: string, columns: Record<string, unknown>): Change {
  return (fixture, k) => fixture.set("az2.nb", table, `r2-1-${suffix.replace("K", `${k}`)}`, columns);
}

function listBrokenNetworks(deployment: DeploymentState): string[] {
  const prefixes = analyzeReachability(deployment)
    .groups.filter(({ verdict }) => verdict !== "reachable")
    .flatMap(({ sources, destinations }) => [...sources, ...destinations])
    .flatMap(({ zone, prefix }) => (zone === "az2" ? prefix : []));
  return [...new Set(prefixes)].sort();
}

function countTraits({ loadedZones }: DeploymentState): number {
  const view = loadedZones.get("az2")?.view;
  const ports = [0, 1].flatMap((k) => view?.nbIndexes.routerPortByName.get(`r2-1-p${k}`) ?? []);
  return new Set(ports.map((port) => view && describePort(view, port))).size;
}

test.for<[string, Change]>([
  ["an ACL for a port group or a source", addDrop("to-lport", "outport == @vms || ip4.src == 10.1.0.0/16")],
  ["an ACL for the ports outside a group", addDrop("to-lport", "!(outport == @vms) && ip4")],
  ["an ACL with a port group in a comment", addDrop("from-lport", "ip4 /* inport == @vms */")],
  [
    "a VM that has the router's address",
    (fixture, k) =>
      fixture
        .set("az2.nb", "Logical_Switch_Port", `r2-1-s${k}-host`, {
          addresses: [`02:00:00:00:00:09 10.2.${k}.1`],
        })
        .set("az2.nb", "Logical_Switch", `r2-1-s${k}`, { ports: [`r2-1-s${k}-host`, `r2-1-s${k}`] }),
  ],
  ["a disabled link", setColumns("Logical_Switch_Port", "sK", { enabled: false })],
  ["a disabled router port", setColumns("Logical_Router_Port", "pK", { enabled: false })],
  [
    "a QoS mark that the userspace datapath may drop",
    (fixture, k) =>
      fixture
        .set("az2.sb", "Chassis", "gw2", {
          other_config: { "is-interconn": "true", "datapath-type": "netdev" },
        })
        .add("az2.nb", "QoS", {
          _uuid: `mark${k}`,
          direction: "from-lport",
          match: "ip4",
          action: { mark: 1 },
        })
        .set("az2.nb", "Logical_Switch", `r2-1-s${k}`, { qos_rules: [`mark${k}`] }),
  ],
  [
    "an option that is not simulated",
    setColumns("Logical_Router_Port", "pK", { options: { "requested-encap-ip": "192.0.2.9" } }),
  ],
])("%s affects only its own network, and is named for each network that has it", ([, change]) => {
  for (const networks of [[0], [1], [0, 1]]) {
    const deployment = buildDeployment(change, networks);
    expect(listBrokenNetworks(deployment)).toEqual(networks.map((k) => `10.2.${k}.0/24`));
    expectPathsOfEveryPair(deployment);
  }
});

test.for<[string, Change]>([
  [
    "ACLs for their own VMs",
    (fixture, k) => addDrop("to-lport", `outport == "r2-1-s${k}-host" && ip4`)(fixture, k),
  ],
  [
    "settings for address assignment",
    (fixture, k) =>
      fixture.set("az2.nb", "Logical_Switch", `r2-1-s${k}`, {
        other_config: { subnet: `10.2.${k}.0/24`, gateway: `10.2.${k}.1` },
      }),
  ],
  [
    "links that list their router's addresses",
    (fixture, k) =>
      fixture.set("az2.nb", "Logical_Switch_Port", `r2-1-s${k}`, {
        addresses: [`02:00:02:01:0${k}:01 10.2.${k}.1`],
      }),
  ],
])("networks with %s share their traces", ([, change]) => {
  expect(countTraits(buildDeployment(change, [0, 1]))).toBe(1);
});

test("of two networks with ACLs for a port group, only the one whose ACL also drops a source is blocked", () => {
  for (const blocked of [0, 1]) {
    const getMatch = (k: number) => `outport == @vms${k === blocked ? " || ip4.src == 10.1.0.0/16" : ""}`;
    const change: Change = (fixture, k) => addDrop("to-lport", getMatch(k))(fixture, k);
    expect(listBrokenNetworks(buildDeployment(change, [0, 1]))).toEqual([`10.2.${blocked}.0/24`]);
  }
});

test("a column or an option without a class is a trait", () => {
  const options = new Map(Object.entries({ mcast_flood: "true", future: "1" }));
  const row = { _uuid: "", external_ids: options, options, future_column: 2 };
  expect(omitIrrelevantSettings("Logical_Router_Port", row)).toEqual({
    options: [["future", "1"]],
    future_column: 2,
  });
});
