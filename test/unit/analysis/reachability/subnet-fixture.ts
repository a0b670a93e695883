/** Builds two zones whose routers have many networks and rules. */
import { getProbedPairs } from "#analysis/reachability/probed-paths";
import { runSteps } from "#core/util/steps";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { Row } from "#test/harness/analysis/deployment-fixture";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

export type ZoneRules = Partial<
  Record<"policies" | "nat" | "static_routes" | "load_balancer" | "acls", Row[]>
>;

export const range = (length: number) => Array.from({ length }, (_, i) => i);
const ROUTER_TABLES = {
  policies: "Logical_Router_Policy",
  nat: "NAT",
  static_routes: "Logical_Router_Static_Route",
  load_balancer: "Load_Balancer",
} as const;

/** Gives the router of zone N the networks 10.N.I.0, and a static route to the other zone. */
export function buildDeployment(
  count: number,
  length: number,
  getRules: (zone: 1 | 2) => ZoneRules,
  isDistinct = false,
) {
  const fixture = new DeploymentFixture();
  let added = 0;
  for (const n of [1, 2] as const) {
    const [nb, router] = [`az${n}.nb`, `lr${n}`] as const;
    const add = (table: string, rows: readonly Row[] = []) =>
      rows.map((row) => {
        fixture.add(nb, table, { _uuid: `row${++added}`, ...row });
        return `row${added}`;
      });
    fixture.drop(nb, "Logical_Router_Port", `${router}-ls1`).drop(nb, "Logical_Router_Static_Route");
    const rules = getRules(n);
    rules.static_routes = [
      { ip_prefix: `10.${3 - n}.0.0/16`, nexthop: `169.254.100.${3 - n}` },
      ...(rules.static_routes ?? []),
    ];
    for (const i of range(count))
      fixture
        .add(nb, "Logical_Router_Port", {
          name: `r${i}`,
          mac: "02:00:00:00:00:01",
          networks: [`10.${n}.${i}.1/${length}`],
          options: isDistinct ? { gateway_mtu: `${1000 + i}` } : {},
        })
        .add(nb, "Logical_Switch_Port", {
          name: `s${i}`,
          type: "router",
          addresses: ["router"],
          options: { "router-port": `r${i}` },
        })
        .add(nb, "Logical_Switch", {
          name: `net${i}`,
          ports: [`s${i}`],
          acls: i === 2 ? [] : add("ACL", rules.acls),
        });
    fixture
      .add(nb, "Gateway_Chassis", { name: "gateway", chassis_name: `gw${n}` })
      .set(nb, "Logical_Router_Port", `${router}-ts1`, { gateway_chassis: ["gateway"] })
      .set(nb, "Logical_Router", router, { ports: [`${router}-ts1`, ...range(count).map((i) => `r${i}`)] });
    for (const column of ["policies", "nat", "static_routes", "load_balancer"] as const)
      fixture.set(nb, "Logical_Router", router, { [column]: add(ROUTER_TABLES[column], rules[column]) });
  }
  return new DeploymentState(fixture.dumps);
}

export function countTraces(deployment: DeploymentState): number {
  return runSteps(getProbedPairs(deployment)).flatMap(({ classes }) =>
    classes.flatMap(({ probes }) => probes),
  ).length;
}
