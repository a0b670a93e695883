import { expect, test } from "vitest";
import { summarizeZoneForwarding } from "#core/sync/impact/forwarding-state";
import { affectsTraffic, computeZoneImpact } from "#core/sync/impact/impact";
import type { FixtureRow } from "#test/harness/memory/memory-zone";
import { createZoneView } from "#test/harness/memory/memory-zone";

type Row<T extends "Logical_Router" | "Logical_Router_Port" | "NAT" | "Logical_Router_Policy"> = FixtureRow<
  "nb",
  T
>;

/** The variable parts of az1, whose router lr1 is attached to ts1. */
interface Variant {
  readonly router?: Row<"Logical_Router">;
  readonly port?: Row<"Logical_Router_Port">;
  readonly routes?: readonly FixtureRow<"nb", "Logical_Router_Static_Route">[];
  readonly policies?: readonly Row<"Logical_Router_Policy">[];
  readonly nat?: readonly Row<"NAT">[];
  readonly advertised?: readonly FixtureRow<"icSb", "Route">[];
  /** The last byte of the address of p2. */
  readonly host?: number;
  /** The columns of p2 in IC-SB; null if IC-SB lacks the port. */
  readonly binding?: FixtureRow<"icSb", "Port_Binding"> | null;
  /** The type of p2 in NB. */
  readonly type?: string;
}

/** Builds the view of az1. The ports p2 and p3 belong to az2, and p4 belongs to az3. */
function buildView(variant: Variant) {
  const { routes = [], policies = [], nat = [], advertised = [], host = 2, type = "remote" } = variant;
  const label = <R>(rows: readonly R[]) => rows.map((row, i) => ({ ...row, _uuid: String(i) }));
  const listLabels = (rows: readonly unknown[]) => rows.map((_, i) => String(i));
  const getAddress = (n: number) => `00:00:00:00:00:0${n} 169.254.0.${n === 2 ? host : n}/24`;
  const references = {
    static_routes: listLabels(routes),
    policies: listLabels(policies),
    nat: listLabels(nat),
  };
  return createZoneView({
    nb: {
      NB_Global: [{ name: "az1" }],
      Logical_Switch: [
        { name: "ts1", ports: ["p1", "p2"], other_config: { "interconn-ts": "ts1" } },
        { name: "ls1" },
      ],
      Logical_Switch_Port: [
        { name: "p1", type: "router", options: { "router-port": "lrp1" } },
        { name: "p2", type, addresses: [getAddress(2)] },
      ],
      Logical_Router: [{ name: "lr1", ports: ["lrp1", "lan"], ...references, ...variant.router }],
      Logical_Router_Port: [
        { name: "lrp1", networks: ["169.254.0.1/24"], ...variant.port },
        { name: "lan", networks: ["10.1.0.1/24"] },
      ],
      Logical_Router_Static_Route: label(routes),
      Logical_Router_Policy: label(policies),
      NAT: label(nat),
    },
    icSb: {
      Availability_Zone: [{ name: "az1" }, { name: "az2" }, { name: "az3" }],
      Port_Binding: (variant.binding === null ? [3, 4] : [2, 3, 4]).map((n) => ({
        logical_port: `p${n}`,
        transit_switch: "ts1",
        availability_zone: n === 4 ? "az3" : "az2",
        tunnel_key: n,
        address: getAddress(n),
        ...(n === 2 && variant.binding),
      })),
      Route: label(advertised),
    },
  });
}

const route = (host: number, prefix = "10.2.0.0/24") => ({ ip_prefix: prefix, nexthop: `169.254.0.${host}` });
const learned = (host: number, prefix?: string) => ({
  ...route(host, prefix),
  external_ids: { "ic-learned-route": "00000000-0000-0000-0000-000000000001" },
});
const advertised = (host: number, zone = "az2") =>
  ({ ...route(host), availability_zone: zone, transit_switch: "ts1", origin: "static" }) as const;
const reroute = (host: number) =>
  ({ action: "reroute", match: "ip4", nexthops: [`169.254.0.${host}`] }) as const;
const SNAT = { type: "snat", external_ip: "169.254.0.1", logical_ip: "10.1.0.0/24" } as const;
const LEARNED = { routes: [learned(2)] };
const LOSS = "az1 loses 1 route via ts1";

test.each<[string, Variant, Variant, string[]]>([
  ["no change", LEARNED, LEARNED, []],
  [
    "two new routes",
    {},
    { routes: [learned(2), learned(2, "10.3.0.0/24")] },
    ["az1 learns 2 routes via ts1"],
  ],
  ["a deleted route", LEARNED, {}, [LOSS]],
  ["a disabled router", LEARNED, { ...LEARNED, router: { enabled: false } }, [LOSS]],
  ["a disabled port", LEARNED, { ...LEARNED, port: { enabled: false } }, [LOSS]],
  [
    "a new address of the next hop",
    LEARNED,
    { host: 9, routes: [learned(9)] },
    ["az1 changes the next hop of 1 route via ts1"],
  ],
  [
    "the loss of one of two paths to a zone",
    { routes: [learned(2), learned(3)] },
    LEARNED,
    ["az1 loses a redundant path for 1 route via ts1"],
  ],
  ["the loss of the path to one of two zones", { routes: [learned(2), learned(4)] }, LEARNED, [LOSS]],
  ["a port that only IC-SB has lost", LEARNED, { ...LEARNED, binding: null }, []],
  [
    "a port that IC-SB has lost and that is not remote",
    LEARNED,
    { ...LEARNED, binding: null, type: "" },
    [LOSS],
  ],
  [
    "a new static route",
    {},
    { routes: [route(2)] },
    ["az1 can reach the next hop of 1 static route via ts1"],
  ],
  [
    "a static route whose next hop moves away",
    { routes: [route(2)] },
    { routes: [route(2)], host: 9 },
    ["az1 loses the next hop of 1 static route via ts1"],
  ],
  ["a static route that follows its port", { routes: [route(2)] }, { routes: [route(9)], host: 9 }, []],
  ["a local static route", {}, { routes: [{ ...route(2), nexthop: "10.1.0.9" }] }, []],
  [
    "a new reroute policy",
    {},
    { policies: [reroute(2)] },
    ["az1 can reach the next hop of 1 policy via ts1"],
  ],
  ["a policy with an absent next hop", {}, { policies: [reroute(9)] }, []],
  ["a drop policy", {}, { policies: [{ ...reroute(2), action: "drop" }] }, []],
  ["a NAT rule without a gateway", {}, { nat: [SNAT] }, []],
  [
    "a NAT rule on a gateway router",
    { nat: [SNAT] },
    { nat: [SNAT], router: { options: { chassis: "gw1" } } },
    ["az1 starts applying 1 NAT rule at port lan", "az1 starts applying 1 NAT rule at port lrp1"],
  ],
  [
    "a new transit router",
    {},
    { router: { options: { "interconn-tr": "tr1" } } },
    ["az1 gains 2 networks on tr1"],
  ],
  [
    "a route on a transit router",
    { router: { options: { "interconn-tr": "tr1" } } },
    { router: { options: { "interconn-tr": "tr1" } }, routes: [learned(9)] },
    ["az1 learns 1 route via tr1"],
  ],
  ["a first gateway", {}, { binding: { gateway: "a" } }, ["az2 binds 1 port to gateway a"]],
  [
    "a gateway move",
    { binding: { gateway: "b" } },
    { binding: { gateway: "a" } },
    ["az2 unbinds 1 port from gateway b", "az2 binds 1 port to gateway a"],
  ],
  [
    "an advertisement with a new next hop",
    { advertised: [advertised(2)] },
    { advertised: [advertised(3)] },
    ["az2 advertises a new next hop for 1 route on ts1"],
  ],
  [
    "a prefix that moves to another zone",
    { advertised: [advertised(4, "az3")] },
    { advertised: [advertised(2)] },
    ["az2 advertises 1 route on ts1", "az3 withdraws 1 route from ts1"],
  ],
])("the impact of %s", (_, before, after, texts) => {
  expect(computeZoneImpact(buildView(before), buildView(after)).map(({ text }) => text)).toEqual(texts);
});

test("an impact lists each prefix and router once, in order", () => {
  const before = buildView({ routes: [learned(2, "10.3.0.1/24"), learned(2), learned(3)] });
  expect(computeZoneImpact(before, buildView({}))).toMatchObject([
    { effect: "removed", transitSwitch: "ts1", routers: ["lr1"], items: ["10.2.0.0/24", "10.3.0.0/24"] },
  ]);
});

test("zones, switches and ports are entries without an effect on traffic, except for transit router ports", () => {
  const entries = [
    ...summarizeZoneForwarding(buildView({ binding: { type: "transit-router-port" } })).values(),
  ];
  expect(entries.map(({ kind, name }) => `${kind} ${name}`).sort()).toEqual([
    "port p3",
    "port p4",
    "remote-port p2",
    "switch ts1",
    "zone az1",
    "zone az2",
    "zone az3",
  ]);
  expect(entries.filter(affectsTraffic)).toEqual([]);
  expect([...summarizeZoneForwarding(buildView(LEARNED)).values()].filter(affectsTraffic)).toMatchObject([
    { kind: "learned-route", nexthopPort: "p2" },
  ]);
});
