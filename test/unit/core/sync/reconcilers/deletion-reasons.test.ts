/** The reason that each reconciler reports for a deletion. */
import { describe, expect, it } from "vitest";
import { DATABASE_NAMES } from "#core/model/index";
import type { Reconciler } from "#core/sync/plan/index";
import { listAllKeys } from "#core/sync/plan/reconciler";
import { addressSetReconciler } from "#core/sync/reconcilers/address-sets/address-sets";
import { gatewayReconciler } from "#core/sync/reconcilers/gateways/gateways";
import { portBindingReconciler } from "#core/sync/reconcilers/ports/port-bindings";
import { advertisedRouteReconciler } from "#core/sync/reconcilers/routes/advertised-routes";
import { learnedRouteReconciler } from "#core/sync/reconcilers/routes/learned-routes";
import { serviceMonitorReconciler } from "#core/sync/reconcilers/service-monitors/service-monitors";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { planItem } from "./support/plan-summary.ts";
import { attachedRouter, mergeRows, twoZones } from "./support/table-tests.ts";

type Options = Readonly<Record<string, string>>;

/**
 * Returns the reasons for all deletions from `table`. The reasons must be the same with and without
 * `plan.explain`.
 */
function deletionReasons(reconciler: Reconciler, table: string, ...fixtures: FixtureRows[]): string[] {
  const { view } = new MemoryZone(mergeRows(...fixtures));
  const collect = (explain: boolean) =>
    [...listAllKeys(reconciler, view)]
      .map((key) => planItem(reconciler, key, view, explain).plan)
      .flatMap(({ operations }) => DATABASE_NAMES.flatMap((name) => operations[name]))
      .filter((operation) => operation.kind === "delete" && operation.table === table)
      .map(({ why }) => why);
  const reasons = collect(false);
  expect(collect(true)).toEqual(reasons);
  return reasons;
}

const transitSwitch: FixtureRows = { icNb: { Transit_Switch: [{ name: "ts1" }] } };

/** Router lr1, attached to ts1 through port lrp1, with static route s1. */
const router = (portOptions: Options = {}) => attachedRouter(["s1"], portOptions);

function icRoute(zone: string, nexthop: string, prefix = "10.2.0.0/24"): FixtureRows {
  const columns = { transit_switch: "ts1", availability_zone: zone, ip_prefix: prefix, nexthop };
  return { icSb: { Route: [{ _uuid: "r1", origin: "static", ...columns }] } };
}

function staticRoute(nexthop: string, external_ids: Options = {}): FixtureRows {
  const route = { _uuid: "s1", ip_prefix: "10.2.0.0/24", nexthop, external_ids };
  return { nb: { Logical_Router_Static_Route: [route] } };
}

describe("a learned route", () => {
  const learned = staticRoute("169.254.1.2", { "ic-learned-route": fixtureUuid("icSb", "Route", "r1") });
  const reasons = (options: Options, ...fixtures: FixtureRows[]) =>
    deletionReasons(
      learnedRouteReconciler,
      "Logical_Router_Static_Route",
      twoZones({ "ic-route-learn": "true", ...options }),
      learned,
      ...fixtures,
    );

  it.each<[Options, Options, string]>([
    [{ "ic-route-learn": "false" }, {}, "learning-off (NB_Global options:ic-route-learn=false)"],
    [{ "ic-max-routes": "0" }, {}, "too-many-routes (NB_Global options:ic-max-routes=0)"],
    [
      {},
      { "ic-route-filter-learn": "10.3.0.0/16" },
      "allow-list (Logical_Router_Port lrp1 options:ic-route-filter-learn=10.3.0.0/16)",
    ],
    [
      { "ic-route-learn-min-plen": "25" },
      {},
      "prefix-too-short (NB_Global options:ic-route-learn-min-plen=25)",
    ],
    [
      { "ic-route-denylist": "10.2.0.0/16,".repeat(9) },
      {},
      `deny-list (NB_Global options:ic-route-denylist=${"10.2.0.0/16,".repeat(6)}10.2.0.0…)`,
    ],
  ])("names the rule with zone options %j and port options %j", (options, portOptions, rule) => {
    expect(reasons(options, router(portOptions), icRoute("az2", "169.254.1.2"))).toEqual([
      `learned-routes: IC-SB Route 10.2.0.0/24 via 169.254.1.2 on ts1 for router lr1 is rejected: ${rule}`,
    ]);
  });

  it("reports a missing IC-SB Route if the next hop has changed", () => {
    expect(reasons({}, router(), icRoute("az2", "169.254.1.3"))).toEqual([
      "learned-routes: no IC-SB Route 10.2.0.0/24 via 169.254.1.2 on a transit switch that router lr1 is attached to",
    ]);
  });
});

describe("an advertised route", () => {
  const on = twoZones({ "ic-route-adv": "true" });
  const advertised = icRoute("az1", "169.254.1.1");
  const source = "Logical_Router_Static_Route 10.2.0.0/24 of router lr1 on ts1";

  it.each<[string, FixtureRows[], string]>([
    [
      "advertising is off",
      [twoZones(), transitSwitch, router(), advertised],
      "10.2.0.0/24 via 169.254.1.1 on ts1 is rejected: advertising-off (NB_Global options:ic-route-adv is not set)",
    ],
    [
      "a deny list matches",
      [on, transitSwitch, router({ "ic-route-deny-adv": "10.0.0.0/8" }), advertised],
      `${source} is rejected: deny-list (Logical_Router_Port lrp1 options:ic-route-deny-adv=10.0.0.0/8)`,
    ],
    [
      "the next hop has changed",
      [on, transitSwitch, router(), icRoute("az1", "169.254.1.9")],
      `${source} is advertised by another IC-SB Route`,
    ],
    ["the transit switch is gone", [on, router(), advertised], "no IC-NB Transit_Switch ts1"],
    [
      "the source is gone",
      [on, transitSwitch, router(), icRoute("az1", "169.254.1.1", "10.3.0.0/24")],
      "the source of 10.3.0.0/24 via 169.254.1.1 on ts1 was deleted, is now a transit port, or belongs to a detached router",
    ],
  ])("reports that %s", (_name, fixtures, reason) => {
    expect(deletionReasons(advertisedRouteReconciler, "Route", staticRoute("10.1.0.9"), ...fixtures)).toEqual(
      [`advertised-routes: ${reason}`],
    );
  });
});

describe("a remote chassis", () => {
  const encap = { _uuid: "e1", type: "geneve", ip: "10.0.0.2" } as const;
  const gateway: FixtureRows = {
    sb: {
      Encap: [{ ...encap, chassis_name: "gw2" }],
      Chassis: [{ name: "gw2", encaps: ["e1"], other_config: { "is-remote": "true" } }],
    },
    icSb: {
      Encap: [{ ...encap, gateway_name: "gw2" }],
      Gateway: [{ name: "gw2", availability_zone: "az2", encaps: ["e1"] }],
    },
  };

  it.each([
    ["ic-max-gateways", "0", "too-many-gateways"],
    ["ic-encap-filter", "10.9.0.0/16", "encap-filter"],
  ])("names %s=%s", (option, value, rule) => {
    expect(deletionReasons(gatewayReconciler, "Chassis", twoZones({ [option]: value }), gateway)).toEqual([
      `gateways: IC-SB Gateway gw2 of another zone is rejected: ${rule} (NB_Global options:${option}=${value})`,
    ]);
  });
});

describe("a remote port", () => {
  const address = "02:00:00:00:00:02 169.254.1.2";
  const ports: FixtureRows = {
    nb: {
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["vm1", "lsp2"] }],
      Logical_Switch_Port: [
        { name: "vm1", addresses: [address] },
        { name: "lsp2", type: "remote" },
      ],
    },
  };
  const binding: FixtureRows = {
    icSb: {
      Port_Binding: [
        { logical_port: "lsp2", transit_switch: "ts1", availability_zone: "az2", tunnel_key: 2, address },
      ],
    },
  };
  const namesake: FixtureRows = {
    nb: { Logical_Router: [{ name: "lr1", ports: ["lsp2"] }], Logical_Router_Port: [{ name: "lsp2" }] },
  };
  const rejected = "IC-SB Port_Binding lsp2 on ts1 is rejected:";

  it.each<[string, FixtureRows[], string]>([
    ["a missing binding", [twoZones(), transitSwitch], "no other zone has a port lsp2"],
    ["a missing transit switch", [twoZones(), binding], "no IC-NB Transit_Switch ts1"],
    [
      "the quota",
      [twoZones({ "ic-max-ports": "0" }), transitSwitch, binding],
      `${rejected} too-many-ports (NB_Global options:ic-max-ports=0)`,
    ],
    [
      "an address conflict",
      [twoZones({ "ic-port-address-check": "true" }), transitSwitch, binding],
      `${rejected} port-address-taken (NB_Global options:ic-port-address-check=true)`,
    ],
    [
      "a name conflict",
      [twoZones(), transitSwitch, binding, namesake],
      `${rejected} port-name-taken (Logical_Router_Port lsp2)`,
    ],
  ])("reports %s", (_name, fixtures, reason) => {
    expect(deletionReasons(portBindingReconciler, "Logical_Switch_Port", ports, ...fixtures)).toEqual([
      `port-bindings: ${reason}`,
    ]);
  });
});

describe("a service monitor that runs for another zone", () => {
  const monitor = {
    ip: "10.1.0.5",
    port: 80,
    protocol: "tcp",
    logical_port: "vm1",
    src_ip: "10.9.0.1",
  } as const;
  const running: FixtureRows = {
    sb: {
      SB_Global: [{ options: { svc_monitor_mac: "02:00:00:00:00:99" } }],
      Service_Monitor: [{ _uuid: "m1", ...monitor, ic_learned: true }],
    },
  };
  const request: FixtureRows = {
    icSb: {
      Service_Monitor: [
        { _uuid: "g1", ...monitor, source_availability_zone: "az2", target_availability_zone: "az1" },
      ],
    },
  };
  const backend: FixtureRows = {
    sb: {
      Datapath_Binding: [{ _uuid: "d1", tunnel_key: 1 }],
      Port_Binding: [{ logical_port: "vm1", datapath: "d1", tunnel_key: 1, up: true }],
    },
  };
  const reasons = (...fixtures: FixtureRows[]) =>
    deletionReasons(serviceMonitorReconciler, "Service_Monitor", running, ...fixtures);

  it.each([
    ["ic-svc-monitor-learn", "false", "monitor-learning-off"],
    ["ic-svc-monitor-deny", "az2", "monitor-zone-denied"],
    ["ic-max-svc-monitors", "0", "too-many-monitors"],
  ])("names %s=%s", (option, value, rule) => {
    expect(reasons(twoZones({ [option]: value }), request, backend)).toEqual([
      `service-monitors: IC-SB Service_Monitor of vm1 from zone az2 is rejected: ${rule} (NB_Global options:${option}=${value})`,
    ]);
  });

  it("distinguishes a missing request from a missing backend", () => {
    expect(reasons(twoZones(), backend)).toEqual([
      "service-monitors: no other zone requests this service monitor for port vm1",
    ]);
    expect(reasons(twoZones(), request)).toEqual([
      "service-monitors: port vm1 is missing from SB or is not up",
    ]);
  });
});

describe("an address set", () => {
  const inIcSb = (zone: string): FixtureRows => ({
    icSb: { Address_Set: [{ name: "pg_ip4", availability_zone: zone }] },
  });
  const source: FixtureRows = { sb: { Address_Set: [{ name: "pg_ip4", options: { "ic-adv": "true" } }] } };
  const learned: FixtureRows = {
    nb: { Address_Set: [{ name: "pg_ip4", external_ids: { "ic-learnt": "true" } }] },
  };
  const learning = twoZones({ "ic-as-learn": "true" });

  it.each<[string, FixtureRows[], string]>([
    [
      "advertising is off",
      [twoZones(), source, inIcSb("az1")],
      "SB Address_Set pg_ip4 is rejected: address-set-advertising-off (NB_Global options:ic-as-adv is not set)",
    ],
    [
      "learning is off",
      [twoZones(), learned, inIcSb("az2")],
      "Address_Set pg_ip4 is rejected: address-set-learning-off (NB_Global options:ic-as-learn is not set)",
    ],
    ["it is no longer advertised", [learning, learned], "no other zone advertises Address_Set pg_ip4"],
    [
      "a port group has taken its name",
      [learning, learned, inIcSb("az2"), { nb: { Port_Group: [{ name: "pg" }] } }],
      "IC-SB Address_Set pg_ip4 is rejected: address-set-name-taken (ovn-northd generates a set with this name for port group pg)",
    ],
  ])("reports that %s", (_name, fixtures, reason) => {
    expect(deletionReasons(addressSetReconciler, "Address_Set", ...fixtures)).toEqual([
      `address-sets: ${reason}`,
    ]);
  });
});
