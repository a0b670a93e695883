/** Builds deployment states from changes to a `DeploymentFixture`. */
import { assert } from "vitest";
import type { Problem } from "#core/util/problem";
import type { LoadedZone } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";

/** The zones whose NB and SB are not read. Default: none. */
export type ZoneAccess = Readonly<Record<string, "unreachable" | "peer">>;

export function buildState(
  mutations: readonly FixtureMutation[] = [],
  access: ZoneAccess = {},
): DeploymentState {
  const fixture = new DeploymentFixture();
  for (const mutate of mutations) mutate(fixture);
  const { dumps } = fixture;
  const fail = (database: "nb" | "sb") => ({
    database,
    remote: "unix:none",
    kind: "unreachable" as const,
    reason: "connection refused",
  });
  const zones = dumps.zones.flatMap((zone) => {
    const kind = access[zone.name ?? ""];
    if (kind === undefined) return zone;
    return kind === "peer" ? [] : { ...zone, nb: fail("nb"), sb: fail("sb") };
  });
  return new DeploymentState({ ...dumps, zones });
}

export function requireZone(deployment: DeploymentState, name = "az1"): LoadedZone {
  const zone = deployment.loadedZones.get(name);
  assert(zone !== undefined, `zone ${name} is not loaded`);
  return zone;
}

export const listTexts = (problems: readonly { readonly text: string }[]) => problems.map(({ text }) => text);

/** Formats each problem as `ZONE: TEXT`. */
export const formatProblems = (problems: readonly Problem[]) =>
  problems.map(({ zone, text }) => (zone === null ? text : `${zone}: ${text}`));
