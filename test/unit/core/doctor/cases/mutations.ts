/** What cases are made of: changes of two zones that are in order. */
import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { FleetFixture } from "../fleet-fixture.ts";

export type FixtureMutation = (fixture: FleetFixture) => unknown;

/** Code, what is wrong, the commands that are proposed then, and what is almost as wrong. */
export type CheckCase = readonly [
  code: string,
  wrong: FixtureMutation,
  fix: readonly string[],
  almost: FixtureMutation,
];

/** Nothing else comes near. */
export const noChange: FixtureMutation = () => {};

/** The uuid of a row of az1's northbound database. */
export const nbUuid = (table: string, name: string) => labelToUuid("nb", table, name);

/** Options of az1. */
export const setZoneOptions = (more: object) => (fixture: FleetFixture) =>
  fixture.set("az1.nb", "NB_Global", "az1", { options: more });

/** Options of az1's router port on the transit switch. */
export const setPortOptions = (more: object) => (fixture: FleetFixture) =>
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { options: more });
