/** Looks up the rows of a `DeploymentFixture`, and formats the commands that are built from them. */
import type { RowRef } from "#core/model/index";
import type { Fix } from "#core/util/problem";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addLoadBalancers,
  addNat,
  addNb,
  buildDeployment,
  nat,
} from "#test/harness/analysis/fixture-mutations";
import { nbUuid } from "../doctor/cases/mutations.ts";

export function requireValue<T>(value: T | null | undefined): T {
  if (value == null) throw new Error("the fixture lacks a row or a zone");
  return value;
}

/** Returns az1 with its router lr1 and its transit port lr1-ts1, after some changes to the healthy deployment. */
export function loadAz1(...mutations: readonly FixtureMutation[]) {
  const deployment = buildDeployment(...mutations);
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

export const addSnat = addNat(1, nat("snat", "192.0.2.1", "10.0.1.0/24", { _uuid: "nat" }));

export const addLoadBalancer = addLoadBalancers(1, "lr1", { name: "lb" });

/** Adds a second router that is also named lr1. */
export const addNamesake = addNb(1, "Logical_Router", { _uuid: "namesake", name: "lr1" });
