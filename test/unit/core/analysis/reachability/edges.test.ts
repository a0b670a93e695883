/** Tests faults between a router and the hosts of its networks. test/oracle/mutation finds them with real packets. */
import { expect, test } from "vitest";
import { analyzeReachability, compareReachability } from "#core/analysis/reachability/index";
import { FleetState } from "#core/deployment/state/fleet-state";
import type { FleetFixture } from "../doctor/fleet-fixture.ts";
import { createFleetWithVms } from "../trace/fixtures.ts";
import { addRoutedNetworks } from "./fixtures.ts";

type Change = (fixture: FleetFixture) => FleetFixture;

const ROUTED = "172.16.0.0/24";
const OTHER_MAC = "02:00:00:00:00:99";

/** Returns the verdict and the causes of the path from az1 to a network of az2. */
function summarize({ dumps }: FleetFixture, destination: string): string {
  const group = analyzeReachability(new FleetState(dumps)).groups.find(({ destinations }) =>
    destinations.some(({ prefix }) => prefix === destination),
  );
  return [group?.verdict, ...(group?.causes.map(({ cause }) => cause) ?? [])].join(" ");
}

const setPort =
  (name: string, columns: Record<string, unknown>): Change =>
  (fixture) =>
    fixture.set("az2.nb", "Logical_Switch_Port", name, columns);

test.each<[string, string, Change]>([
  ["works", "reachable", (fixture) => fixture],
  ["has another address", "broken no-neighbour", setPort("vm2", { addresses: [`${OTHER_MAC} 10.0.2.11`] })],
  ["is disabled", "broken port-disabled", setPort("vm2", { enabled: false })],
  ["is not bound", "broken port-not-bound", (f) => f.set("az2.sb", "Port_Binding", "vm2", { chassis: [] })],
  [
    "may use only its own address",
    "broken port-security",
    setPort("vm2", { port_security: ["aa:aa:aa:aa:02:10 10.0.2.10"] }),
  ],
  [
    "is behind a missing peer",
    "broken no-switch-port",
    (f) =>
      setPort("ls2-lr2", { type: "" })(f).set("az2.nb", "Logical_Router_Port", "lr2-ls1", {
        peer: "missing",
      }),
  ],
])("a routed network whose next hop %s is %s", (_, expected, change) => {
  expect(summarize(change(addRoutedNetworks(createFleetWithVms(), [ROUTED])), ROUTED)).toBe(expected);
});

test.each<[string, string, Record<string, unknown>]>([
  ["names a missing router port", "broken no-switch-port", { options: { "router-port": "missing" } }],
  ["has no addresses", "broken mac-mismatch", { addresses: [] }],
  ["allows only another MAC", "broken port-security", { port_security: [OTHER_MAC] }],
])("a network whose port to the router %s is %s", (_, expected, columns) => {
  expect(summarize(setPort("ls2-lr2", columns)(createFleetWithVms()), "10.0.2.0/24")).toBe(expected);
});

test.each([
  ["10.0.2.10", "reachable"],
  ["10.0.2.77", "broken no-neighbour"],
  ["192.0.2.1", "broken no-route"],
])("a DNAT address for %s is %s", (address, expected) => {
  const fixture = createFleetWithVms()
    .add("az2.nb", "NAT", { _uuid: "nat", type: "dnat", external_ip: "10.0.2.200", logical_ip: address })
    .set("az2.nb", "Logical_Router", "lr2", { nat: ["nat"] });
  expect(summarize(fixture, "10.0.2.200/32")).toBe(expected);
});

test("changing the protocol of a VIP loses its path", () => {
  const createFleet = (protocol: string) => {
    const { dumps } = createFleetWithVms()
      .add("az2.nb", "Load_Balancer", { name: "lb", protocol, vips: { "10.0.2.200:80": "10.0.2.10:80" } })
      .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["lb"] });
    return new FleetState(dumps);
  };
  expect(compareReachability(createFleet("udp"), createFleet("tcp"))).toMatchObject([
    { effect: "lost", destinations: [{ prefix: "10.0.2.200/32" }], causes: [{ cause: "no-service" }] },
  ]);
});
