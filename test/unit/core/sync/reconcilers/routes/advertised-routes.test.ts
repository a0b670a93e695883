import { describe } from "vitest";
import { advertisedRouteReconciler } from "#core/sync/reconcilers/routes/advertised-routes";
import { expectExplained } from "#test/harness/analysis/cross-checks/rejections";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid } from "#test/harness/memory/memory-zone";
import { itPlans, mergeRows, twoZones } from "../support/table-tests.ts";

const id = (router: string) => fixtureUuid("nb", "Logical_Router", router);

interface RouterFixtureOptions {
  readonly router?: FixtureRow<"nb", "Logical_Router">;
  readonly port?: FixtureRow<"nb", "Logical_Router_Port">;
  readonly route?: FixtureRow<"nb", "Logical_Router_Static_Route">;
  readonly address?: string;
  readonly options?: Readonly<Record<string, string>>;
}

/** Router lr1 with a static route and a port on transit switch ts1, in a zone with advertising enabled. */
function router({ router, port, route, address, options }: RouterFixtureOptions = {}): FixtureRows {
  return mergeRows(twoZones({ "ic-route-adv": "true", ...options }), {
    nb: {
      Logical_Router: [{ name: "lr1", ports: ["lrp1"], static_routes: ["s1"], ...router }],
      Logical_Router_Port: [{ name: "lrp1", networks: ["169.254.1.1/24"], ...port }],
      Logical_Router_Static_Route: [{ _uuid: "s1", ip_prefix: "10.4.0.0/24", nexthop: "10.1.0.7", ...route }],
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["lsp1"] }],
      Logical_Switch_Port: [{ name: "lsp1", type: "router", options: { "router-port": "lrp1" } }],
    },
    icNb: { Transit_Switch: [{ name: "ts1" }] },
    icSb: {
      Port_Binding: [
        {
          logical_port: "lsp1",
          transit_switch: "ts1",
          availability_zone: "az1",
          tunnel_key: 1,
          address: address ?? "02:00:00:00:00:01 169.254.1.1/24 fd01::1/64",
          external_ids: { "router-id": id("lr1") },
        },
      ],
    },
  });
}

function expectedInsert(prefix: string, source: string, more: Readonly<Record<string, string>> = {}): string {
  const { table = '""', nexthop = "169.254.1.1", origin = "static", options = "", tag = "" } = more;
  const set = options === "" ? "" : `, options={${options}}`;
  const mark = tag === "" ? "" : `, ic-route-tag=${tag}`;
  return `icSb + Route transit_switch=ts1, availability_zone=az1, route_table=${table}, ip_prefix=${prefix}, nexthop=${nexthop}, origin=${origin}${set}, external_ids={nb-id=${source}, lr-id=lr1${mark}}`;
}
const expectedStaticInsert = expectedInsert("10.4.0.0/24", "s1");
/** The router column values that remove the static route. */
const noStaticRoutes = { static_routes: [] };
const routerWithoutRoutes = (given: RouterFixtureOptions = {}): FixtureRows => {
  const { nb, ...others } = router({ ...given, router: { ...noStaticRoutes, ...given.router } });
  return { ...others, nb: { ...nb, Logical_Router_Static_Route: [] } };
};
const rejectionLine = (reason: string, by = "") =>
  `explain: ${reason} of Logical_Router_Static_Route s1${by}`;
const byNbGlobal = ", by NB_Global NB_Global";
const byRouterPort = ", by Logical_Router_Port lrp1";

describe("a static route", () => {
  itPlans(
    advertisedRouteReconciler,
    [
      { name: "is advertised", given: router(), operations: [expectedStaticInsert] },
      {
        name: "of a disabled router is advertised while its port has an address",
        given: router({ router: { enabled: false } }),
        operations: [expectedStaticInsert],
      },
      {
        name: "with the next hop discard is advertised",
        given: router({ route: { nexthop: "discard" } }),
        operations: [expectedStaticInsert],
      },
      {
        name: "is advertised with its port's tag",
        given: router({ port: { options: { "ic-route-tag": "t1" } } }),
        operations: [expectedInsert("10.4.0.0/24", "s1", { tag: "t1" })],
      },
      {
        name: "is advertised with override-connected",
        given: router({ route: { options: { "override-connected": "true" } } }),
        operations: [expectedInsert("10.4.0.0/24", "s1", { options: "override-connected=true" })],
      },
      {
        name: "is advertised without override-connected if the schema has no options column",
        given: router({ route: { options: { "override-connected": "true" } } }),
        without: ["icSb.Route.options"],
        operations: [expectedStaticInsert],
      },
      {
        name: "is advertised with an IPv6 next hop if the router requests it",
        given: router({ router: { options: { "ic-route-ipv4-next-hop-ipv6": "true" } } }),
        operations: [expectedInsert("10.4.0.0/24", "s1", { nexthop: "fd01::1" })],
      },
      {
        name: "is withdrawn when its source is deleted",
        given: mergeRows(routerWithoutRoutes(), {
          icSb: {
            Route: [
              {
                _uuid: "r1",
                transit_switch: "ts1",
                availability_zone: "az1",
                ip_prefix: "10.4.0.0/24",
                origin: "static",
              },
            ],
          },
        }),
        operations: ["icSb - Route r1"],
      },
      ...[2, 100].map((count) => ({
        name: `is the only one withdrawn of ${count} routes to its network`,
        given: mergeRows(routerWithoutRoutes(), {
          icSb: {
            Route: Array.from({ length: count }, (_, n) => ({
              _uuid: `r${n}`,
              transit_switch: "ts1",
              availability_zone: n === 0 ? "az1" : "az2",
              ip_prefix: "10.4.0.1/24",
              nexthop: `169.254.1.${n + 1}`,
              origin: "static" as const,
            })),
          },
        }),
        operations: ["icSb - Route r0"],
      })),
      {
        name: "that was learned is not advertised",
        given: router({ route: { external_ids: { "ic-learned-route": id("x") } } }),
      },
      {
        name: "is not advertised if advertising is disabled",
        given: router({ options: { "ic-route-adv": "false" } }),
        messages: [rejectionLine("advertising-off", `${byNbGlobal} ic-route-adv=false`)],
      },
      {
        name: "with the policy src-ip is not advertised",
        given: router({ route: { policy: "src-ip" } }),
        messages: [rejectionLine("source-policy")],
      },
      {
        name: "in a different route table than the port is not advertised",
        given: router({ route: { route_table: "blue" } }),
        messages: [rejectionLine("route-table-mismatch", `${byRouterPort} route_table=`)],
      },
      {
        name: "with an invalid next hop is not advertised",
        given: router({ route: { nexthop: "bad" } }),
        messages: [
          "warn: invalid-nexthop of Logical_Router_Static_Route s1",
          rejectionLine("invalid-nexthop"),
        ],
      },
      {
        name: "with an output port and no next hop is skipped without a warning",
        given: router({ route: { nexthop: "", output_port: "lr1-ls1" } }),
        messages: [rejectionLine("no-nexthop")],
      },
      {
        name: "with neither a next hop nor an output port is invalid",
        given: router({ route: { nexthop: "" } }),
        messages: [
          "warn: invalid-nexthop of Logical_Router_Static_Route s1",
          rejectionLine("invalid-nexthop"),
        ],
      },
      {
        name: "whose next hop is link-local is not advertised",
        given: router({ route: { nexthop: "fe80::1" } }),
        messages: [rejectionLine("link-local-nexthop")],
      },
      {
        name: "with an invalid prefix is not advertised",
        given: router({ route: { ip_prefix: "bad" } }),
        messages: ["warn: invalid-prefix of Logical_Router_Static_Route s1", rejectionLine("invalid-prefix")],
      },
      {
        name: "that is a default route is not advertised by default",
        given: router({ route: { ip_prefix: "0.0.0.0/0" } }),
        messages: [rejectionLine("default-route-not-allowed", `${byNbGlobal} ic-route-adv-default`)],
      },
      {
        name: "with a link-local prefix is not advertised",
        given: router({ route: { ip_prefix: "169.254.7.0/24" } }),
        messages: [rejectionLine("link-local-prefix")],
      },
      {
        name: "that matches the zone's deny list is not advertised",
        given: router({ options: { "ic-route-denylist": "10.0.0.0/8" } }),
        messages: [rejectionLine("deny-list", `${byNbGlobal} ic-route-denylist=10.0.0.0/8`)],
      },
      {
        name: "that matches the port's deny list is not advertised",
        given: router({ port: { options: { "ic-route-deny-adv": "10.0.0.0/8" } } }),
        messages: [rejectionLine("deny-list", `${byRouterPort} ic-route-deny-adv=10.0.0.0/8`)],
      },
      {
        name: "that misses the router's allow list is not advertised",
        given: router({ router: { options: { "ic-route-filter-adv": "10.9.0.0/16" } } }),
        messages: [rejectionLine("allow-list", ", by Logical_Router lr1 ic-route-filter-adv=10.9.0.0/16")],
      },
      {
        name: "is not advertised if the port has no address of its family",
        given: router({
          route: { ip_prefix: "fd04::/64", nexthop: "fd09::1" },
          address: "02:00:00:00:00:01 169.254.1.1/24",
        }),
        messages: [rejectionLine("no-ipv6-address-on-port", byRouterPort)],
      },
      {
        name: "that is duplicated is advertised once",
        given: mergeRows(router({ router: { static_routes: ["s1", "s2"] } }), {
          nb: {
            Logical_Router_Static_Route: [{ _uuid: "s2", ip_prefix: "10.4.0.0/24", nexthop: "10.1.0.8" }],
          },
        }),
        operations: [
          fixtureUuid("nb", "Logical_Router_Static_Route", "s1") <
          fixtureUuid("nb", "Logical_Router_Static_Route", "s2")
            ? expectedStaticInsert
            : expectedInsert("10.4.0.0/24", "s2"),
        ],
        messages: [
          fixtureUuid("nb", "Logical_Router_Static_Route", "s1") <
          fixtureUuid("nb", "Logical_Router_Static_Route", "s2")
            ? "warn: duplicate-route of Logical_Router_Static_Route s2, by Logical_Router_Static_Route s1"
            : "warn: duplicate-route of Logical_Router_Static_Route s1, by Logical_Router_Static_Route s2",
        ],
      },
    ],
    expectExplained,
  );
});

const network: FixtureRows = { nb: { Logical_Router_Port: [{ name: "lrp2", networks: ["10.1.0.1/24"] }] } };
const loadBalancer: FixtureRows = {
  nb: { Load_Balancer: [{ name: "lb1", vips: { "192.0.2.1:80": "10.1.0.5:80" } }] },
};
const dynamic: FixtureRows = {
  sb: {
    Datapath_Binding: [{ _uuid: "d1", tunnel_key: 1, nb_uuid: id("lr1") }],
    Port_Binding: [{ logical_port: "x", datapath: "d1", tunnel_key: 1 }],
    Learned_Route: [{ _uuid: "l1", datapath: "d1", logical_port: "x", ip_prefix: "10.8.0.0/24" }],
  },
};

describe("other route sources", () => {
  itPlans(
    advertisedRouteReconciler,
    [
      {
        name: "connected networks are advertised, except the transit network",
        given: mergeRows(routerWithoutRoutes({ router: { ports: ["lrp1", "lrp2"] } }), network),
        operations: [expectedInsert("10.1.0.1/24", "lrp2", { origin: "connected" })],
      },
      {
        name: "connected networks are also advertised in the port's route table",
        given: mergeRows(
          routerWithoutRoutes({
            router: { ports: ["lrp1", "lrp2"] },
            port: { options: { route_table: "blue" } },
          }),
          network,
        ),
        operations: [
          expectedInsert("10.1.0.1/24", "lrp2", { origin: "connected" }),
          expectedInsert("10.1.0.1/24", "lrp2", {
            origin: "connected",
            table: "blue",
            options: "override-connected=true",
          }),
        ],
      },
      {
        name: "VIPs are advertised if ic-route-adv-lb is on",
        given: mergeRows(
          routerWithoutRoutes({ router: { load_balancer: ["lb1"] }, options: { "ic-route-adv-lb": "true" } }),
          loadBalancer,
        ),
        operations: [expectedInsert("192.0.2.1/32", "lb1", { origin: "loadbalancer" })],
      },
      {
        name: "a connected network takes precedence over a VIP",
        given: mergeRows(
          routerWithoutRoutes({
            router: { ports: ["lrp1", "lrp2"], load_balancer: ["lb1"] },
            options: { "ic-route-adv-lb": "true" },
          }),
          { nb: { Logical_Router_Port: [{ name: "lrp2", networks: ["192.0.2.1/32"] }] } },
          loadBalancer,
        ),
        operations: [expectedInsert("192.0.2.1/32", "lrp2", { origin: "connected" })],
        messages: ["warn: duplicate-route of Load_Balancer lb1, by Logical_Router_Port lrp2"],
      },
      {
        name: "VIPs are not advertised if ic-route-adv-lb is off",
        given: mergeRows(routerWithoutRoutes({ router: { load_balancer: ["lb1"] } }), loadBalancer),
        messages: [`explain: load-balancer-not-allowed of Load_Balancer lb1${byNbGlobal} ic-route-adv-lb`],
      },
      {
        name: "VIPs are not advertised if the schema lacks their origin",
        given: mergeRows(
          routerWithoutRoutes({ router: { load_balancer: ["lb1"] }, options: { "ic-route-adv-lb": "true" } }),
          loadBalancer,
        ),
        enums: { "icSb.Route.origin": ["static", "connected"] },
        messages: ["explain: schema-too-old of Load_Balancer lb1"],
      },
      {
        name: "VIPs of load balancer groups are advertised",
        given: mergeRows(
          routerWithoutRoutes({
            router: { load_balancer_group: ["lbg1"] },
            options: { "ic-route-adv-lb": "true" },
          }),
          loadBalancer,
          { nb: { Load_Balancer_Group: [{ name: "lbg1", load_balancer: ["lb1"] }] } },
        ),
        operations: [expectedInsert("192.0.2.1/32", "lb1", { origin: "loadbalancer" })],
      },
      {
        name: "dynamic routes are advertised",
        given: mergeRows(routerWithoutRoutes(), dynamic),
        operations: [expectedInsert("10.8.0.0/24", "lr1", { origin: "connected-dynamic" })],
      },
      {
        name: "a static route takes precedence over a dynamic route",
        given: mergeRows(router({ route: { ip_prefix: "10.8.0.0/24" } }), dynamic),
        operations: [expectedInsert("10.8.0.0/24", "s1")],
        messages: ["warn: duplicate-route of Logical_Router lr1, by Logical_Router_Static_Route s1"],
      },
      {
        name: "dynamic routes have the origin connected with an older schema",
        given: mergeRows(routerWithoutRoutes(), dynamic),
        enums: { "icSb.Route.origin": ["static", "connected"] },
        operations: [expectedInsert("10.8.0.0/24", "lr1", { origin: "connected" })],
      },
    ],
    expectExplained,
  );
});
