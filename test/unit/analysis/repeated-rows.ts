/** Deployments in which one kind of row, or one kind of ECMP member, occurs many times. */

import type { DeploymentFixture, Row } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addShop } from "./doctor/cases/load-balancers.ts";
import { addPolicy, LEARNED_ROUTE, setRoutes } from "./reachability/fixtures.ts";
import { createDeploymentWithVms } from "./trace/fixtures.ts";

const repeat = <T>(length: number, create: (i: number) => T) => Array.from({ length }, (_, i) => create(i));
const getHost = (network: string, i: number) => `${network}.${1 + (i >> 7)}.${1 + (i & 127)}`;

/** The columns of the route that lr1 has learned. */
export const LEARNED_COLUMNS = {
  ip_prefix: LEARNED_ROUTE,
  nexthop: "169.254.100.2",
  external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", "az2") },
  options: { origin: "connected" },
};

/** Adds large networks for next hops to both ports of lr1. */
function createWideDeployment(): DeploymentFixture {
  return createDeploymentWithVms()
    .set("az1.nb", "NB_Global", "az1", { options: { northd_internal_version: "26.03.1" } })
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: ["169.254.100.1/24", "100.64.0.1/16"] })
    .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "10.1.0.1/16"] });
}

const OWNERS = {
  Logical_Router_Policy: ["Logical_Router", "lr1", "policies"],
  NAT: ["Logical_Router", "lr1", "nat"],
  ACL: ["Logical_Switch", "ls1", "acls"],
  Load_Balancer: ["Logical_Switch", "ls1", "load_balancer"],
} as const;

function withCopies(table: keyof typeof OWNERS, count: number, row: Row): DeploymentFixture {
  const [ownerTable, owner, column] = OWNERS[table];
  const rows = repeat(count, (i) => ({ _uuid: `copy${i}`, ...row }));
  return createDeploymentWithVms()
    .add("az1.nb", table, ...rows)
    .set("az1.nb", ownerTable, owner, { [column]: rows.map(({ _uuid }) => _uuid) });
}

const withRoutes = (count: number, create: (i: number) => Row) =>
  setRoutes(createWideDeployment(), "keep", ...repeat(count, create));

/** Lets az2 advertise its network with many next hops, all of which lr1 has learned. */
function withAdvertisedRoutes(count: number): DeploymentFixture {
  const routes = repeat(count, (i) => ({ ip_prefix: LEARNED_ROUTE, nexthop: getHost("100.64", i) }));
  const common = { transit_switch: "ts1", availability_zone: "az2", origin: "connected" };
  return withRoutes(count, (i) => ({
    ...LEARNED_COLUMNS,
    ...routes[i],
    external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", `member${i}`) },
  })).add("ic.sb", "Route", ...routes.map((route, i) => ({ _uuid: `member${i}`, ...common, ...route })));
}

const MATCH = "ip4.dst == 10.0.2.0/24";
const ACL = { direction: "from-lport", priority: 1, match: MATCH };

/** The deployments by description. Each function takes the number of rows or members. */
export const REPEATED_ROWS: Readonly<Record<string, (count: number) => DeploymentFixture>> = {
  "equal learned routes": (count) => withRoutes(count, () => LEARNED_COLUMNS),
  "equal static routes": (count) =>
    withRoutes(count, () => ({ ip_prefix: "10.0.2.0/25", nexthop: "169.254.100.2" })),
  "equal source routes": (count) =>
    withRoutes(count, () => ({ ip_prefix: "10.0.1.0/25", nexthop: "169.254.100.2", policy: "src-ip" })),
  "ECMP routes to the transit switch": (count) =>
    withRoutes(count, (i) => ({ ip_prefix: "10.0.2.0/25", nexthop: getHost("100.64", i) })),
  "ECMP routes that a learned route shadows": (count) =>
    withRoutes(count, (i) => ({ ip_prefix: "10.0.2.0/24", nexthop: getHost("10.1", i) })),
  "ECMP routes to local hosts": (count) =>
    withRoutes(count, (i) => ({ ip_prefix: "10.7.0.0/24", nexthop: getHost("10.1", i) })),
  "learned ECMP routes within a connected network": (count) =>
    withRoutes(count, (i) => ({
      ...LEARNED_COLUMNS,
      ip_prefix: "10.0.1.128/25",
      nexthop: getHost("100.64", i),
    })),
  "default ECMP routes": (count) =>
    withRoutes(count, (i) => ({ ip_prefix: "0.0.0.0/0", nexthop: getHost("10.1", i) })),
  "learned ECMP routes": (count) =>
    withRoutes(count, (i) => ({ ...LEARNED_COLUMNS, nexthop: getHost("100.64", i) })),
  "advertised ECMP routes": withAdvertisedRoutes,
  "learned ECMP routes that a filter rejects": (count) =>
    withAdvertisedRoutes(count).set("az1.nb", "NB_Global", "az1", {
      options: { "ic-route-denylist": "10.0.2.0/24" },
    }),
  "withdrawn members of an ECMP route": (count) =>
    repeat(count / 2, (i) => `member${i}`).reduce(
      (fixture, member) => fixture.drop("ic.sb", "Route", member),
      withAdvertisedRoutes(count),
    ),
  "equal drop policies": (count) =>
    withCopies("Logical_Router_Policy", count, { priority: 1, match: `${MATCH} && tcp`, action: "drop" }),
  "equal reroute policies": (count) =>
    withCopies("Logical_Router_Policy", count, {
      priority: 1,
      match: MATCH,
      action: "reroute",
      nexthops: ["169.254.100.2"],
    }),
  "next hops of a policy": (count) =>
    addPolicy(createWideDeployment(), {
      match: MATCH,
      action: "reroute",
      nexthops: repeat(count, (i) => getHost("100.64", i)),
    }),
  "equal drop ACLs": (count) =>
    withCopies("ACL", count, { ...ACL, match: `${MATCH} && tcp`, action: "drop" }),
  "equal stateful ACLs": (count) => withCopies("ACL", count, { ...ACL, action: "allow-related" }),
  "equal SNAT rules": (count) =>
    withCopies("NAT", count, { type: "snat", external_ip: "169.254.100.9", logical_ip: "10.0.1.0/24" }),
  "equal floating IPs": (count) =>
    withCopies("NAT", count, {
      type: "dnat_and_snat",
      external_ip: "169.254.100.9",
      logical_ip: "10.0.1.10",
    }),
  "equal load balancers": (count) =>
    withCopies("Load_Balancer", count, { vips: { "10.9.9.9:80": "10.0.2.10:80" } }),
  "equal backends": (count) => addShop(createDeploymentWithVms(), repeat(count, () => "10.0.2.10:80").join()),
  "different backends": (count) =>
    addShop(createDeploymentWithVms(), repeat(count, (i) => `10.0.2.10:${1 + i}`).join(), "lr1"),
  "backends with a health check": (count) => {
    const hosts = repeat(count, (i) => getHost("10.8", i));
    return addShop(createDeploymentWithVms(), hosts.map((ip) => `${ip}:80`).join())
      .add("az1.nb", "Load_Balancer_Health_Check", { _uuid: "check", vip: "10.9.9.9:80" })
      .set("az1.nb", "Load_Balancer", "shop", {
        health_check: ["check"],
        ip_port_mappings: Object.fromEntries(hosts.map((ip) => [ip, "vm1:10.0.1.2"])),
      })
      .add(
        "az1.sb",
        "Service_Monitor",
        ...hosts.map((ip) => ({ _uuid: ip, ip, port: 80, logical_port: "vm1" })),
      );
  },
  "backends without a route": (count) =>
    addShop(createDeploymentWithVms(), repeat(count, (i) => `${getHost("10.8", i)}:80`).join()),
};
