/** Changes to the two-zone fixture that the reachability tests share. */
import type { PathNetwork } from "#analysis/paths/paths";
import type { DeploymentFixture, Row } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addChassis } from "#test/unit/deployment/gateway-mutations";

/** The route to az2's network that lr1 has learned. */
export const LEARNED_ROUTE = "10.0.2.1/24";

export function formatPaths(paths: Record<"sources" | "destinations", readonly PathNetwork[]>): string {
  return [paths.sources, paths.destinations]
    .map((ends) => ends.map(({ prefix }) => prefix).sort())
    .join(" > ");
}

export function addPolicy(fixture: DeploymentFixture, row: Row): DeploymentFixture {
  return fixture
    .add("az1.nb", "Logical_Router_Policy", { _uuid: "policy", priority: 1, ...row })
    .set("az1.nb", "Logical_Router", "lr1", { policies: ["policy"] });
}

export function addAcl(fixture: DeploymentFixture, match: string): DeploymentFixture {
  return fixture
    .add("az2.nb", "ACL", {
      _uuid: "acl",
      direction: "to-lport",
      priority: 1,
      action: "drop",
      match: `ip4.dst == 10.0.2.0/24 && ${match}`,
    })
    .set("az2.nb", "Logical_Switch", "ls2", { acls: ["acl"] });
}

/** Replaces the routes of lr1 with the given static routes, and the learned route if it is kept. */
export function setRoutes(
  fixture: DeploymentFixture,
  learned: "keep" | "drop",
  ...routes: Row[]
): DeploymentFixture {
  const rows = routes.map((route, i) => ({ _uuid: `route${i}`, ...route }));
  if (learned === "drop") fixture.drop("az1.nb", "Logical_Router_Static_Route", LEARNED_ROUTE);
  return fixture
    .add("az1.nb", "Logical_Router_Static_Route", ...rows)
    .set("az1.nb", "Logical_Router", "lr1", {
      static_routes: [...rows.map(({ _uuid }) => _uuid), ...(learned === "keep" ? [LEARNED_ROUTE] : [])],
    });
}

/** Gives lr2 static routes via vm2, which az2 advertises and lr1 learns. */
export function addRoutedNetworks(
  fixture: DeploymentFixture,
  prefixes: readonly string[],
): DeploymentFixture {
  for (const prefix of prefixes) {
    const route = { _uuid: prefix, ip_prefix: prefix, nexthop: "169.254.100.2" };
    fixture
      .add("az2.nb", "Logical_Router_Static_Route", { ...route, nexthop: "10.0.2.10" })
      .add("ic.sb", "Route", { ...route, transit_switch: "ts1", availability_zone: "az2", origin: "static" })
      .add("az1.nb", "Logical_Router_Static_Route", {
        ...route,
        external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", prefix) },
      });
  }
  return fixture
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: [LEARNED_ROUTE, ...prefixes] })
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["10.0.1.1/24", ...prefixes] });
}

/** Adds a VM to ls1, on a chassis with one type of tunnel. The gateway has only Geneve. */
export function addSecondChassis(fixture: DeploymentFixture, type: "geneve" | "vxlan"): DeploymentFixture {
  addChassis("hv8", "hypervisor")(fixture);
  return fixture
    .set("az1.sb", "Encap", "hv8", { type })
    .add("az1.nb", "Logical_Switch_Port", { name: "vm8", addresses: ["aa:aa:aa:aa:01:80 10.0.1.80"] })
    .set("az1.nb", "Logical_Switch", "ls1", { ports: ["ls1-lr1", "vm1", "vm8"] })
    .add("az1.sb", "Port_Binding", { logical_port: "vm8", datapath: "ls1", tunnel_key: 8, chassis: "hv8" });
}
