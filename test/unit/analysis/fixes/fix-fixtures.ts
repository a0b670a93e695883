/** Looks up the rows of a `DeploymentFixture`, and formats the commands that are built from them. */
import type { RowRef } from "#core/model/index";
import type { Fix } from "#core/util/problem";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "../doctor/cases/mutations.ts";
import { nbUuid } from "../doctor/cases/mutations.ts";
import { DeploymentFixture } from "../doctor/deployment-fixture.ts";

export function requireValue<T>(value: T | null | undefined): T {
  if (value == null) throw new Error("the fixture lacks a row or a zone");
  return value;
}

export function buildFixture(...mutations: readonly FixtureMutation[]): DeploymentFixture {
  const fixture = new DeploymentFixture();
  for (const mutate of mutations) mutate(fixture);
  return fixture;
}

/** Returns az1 with its router lr1 and its transit port lr1-ts1, after some changes to the healthy deployment. */
export function loadAz1(...mutations: readonly FixtureMutation[]) {
  const deployment = new DeploymentState(buildFixture(...mutations).dumps);
  const zone = requireValue(deployment.loadedZones.get("az1"));
  const { view } = zone;
  const router = requireValue(view.nb.Logical_Router.get(nbUuid("Logical_Router", "lr1")));
  const port = requireValue(view.nbIndexes.routerPortByName.get("lr1-ts1"));
  return { deployment, zone, view, router, port };
}

export const nbRef = (table: string, name: string): RowRef => ({
  database: "nb",
  table,
  uuid: nbUuid(table, name),
  name,
});

export const formatFix = ({ argv, condition }: Fix) => argv.join(" ") + (condition ? ` if ${condition}` : "");

export const setRouter = (columns: Record<string, unknown>) => (fixture: DeploymentFixture) =>
  fixture.set("az1.nb", "Logical_Router", "lr1", columns);

export const setRouterPort =
  (name: string, columns: Record<string, unknown>) => (fixture: DeploymentFixture) =>
    fixture.set("az1.nb", "Logical_Router_Port", name, columns);

export const addNbRows =
  (table: string, ...rows: Record<string, unknown>[]) =>
  (fixture: DeploymentFixture) =>
    fixture.add("az1.nb", table, ...rows);

/** Gives lr1 the route `own`, in addition to the route that it has learned. */
export const addOwnRoute =
  (prefix: string, nexthop: string, columns: Record<string, unknown> = {}) =>
  (fixture: DeploymentFixture) =>
    fixture
      .add("az1.nb", "Logical_Router_Static_Route", { _uuid: "own", ip_prefix: prefix, nexthop, ...columns })
      .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "own"] });

export const addNat = (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "NAT", { _uuid: "nat", type: "snat", external_ip: "192.0.2.1", logical_ip: "10.0.1.0/24" })
    .set("az1.nb", "Logical_Router", "lr1", { nat: ["nat"] });

export const addLoadBalancer = (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "Load_Balancer", { name: "lb" })
    .set("az1.nb", "Logical_Router", "lr1", { load_balancer: ["lb"] });

/** Adds a second router that is also named lr1. */
export const addNamesake = addNbRows("Logical_Router", { _uuid: "namesake", name: "lr1" });

export const runOvn = (release: string) => (fixture: DeploymentFixture) =>
  fixture.runOvnController("az1", release);
