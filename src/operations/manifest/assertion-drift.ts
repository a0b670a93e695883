/** Finds the stored assertions of manifests that do not hold, and that a change does not repair. */

import { getStoredAssertionKey } from "#analysis/doctor/index";
import type { AssertionResult } from "#analysis/reachability/index";
import {
  describeAssertionResult,
  evaluateAssertions,
  isProved,
  listAssertedZones,
  selectChangedDomains,
} from "#analysis/reachability/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { Assertion } from "#core/model/transit/assertions";
import { suggestArgv } from "#core/util/suggested-commands";
import { findAssertedRouters } from "#deployment/domains/asserted-routers";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import { restrictToDomains } from "#deployment/scope/select-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { SimulatedDeployment } from "../pipeline/index.ts";
import type { Drift, DriftContext } from "./drift.ts";
import { describeEntry } from "./drift.ts";
import type { ManifestLocation } from "./location.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";

/**
 * Lists the drift of the assertions of a directory. The validation of the plan judges the assertions that the change
 * adds or newly violates.
 *
 * @param edits all edits of the change
 */
export async function findAssertionDrift(
  context: DriftContext,
  manifests: readonly Manifest[],
  edits: readonly DatabaseEdit[],
): Promise<Drift[]> {
  const { deployment } = context;
  const locations = locateAssertions(context, manifests);
  if (locations.size === 0) return [];
  const failing = new Map(
    evaluateAssertions(deployment)
      .map((result) => [identify(result.transitSwitch.name, result.assertion), result] as const)
      .filter(([key, result]) => locations.has(key) && isFailing(result)),
  );
  const repaired = await listRepaired(deployment, [...failing.values()], edits);
  return [...failing].flatMap(([key, result]): Drift[] => {
    const location = locations.get(key);
    if (location === undefined || repaired.has(result.key)) return [];
    const { state, zone, trace } = result;
    return [
      {
        kind: state === "violated" ? "violated-assertion" : "unknown-assertion",
        manifest: location[0],
        port: "",
        zone,
        text: describeAssertionResult(result),
        hints: [
          { text: "to find the cause", argv: trace ? suggestArgv("trace", ...trace) : suggestArgv("doctor") },
          `if the assertion is outdated, change it in ${describeEntry(context, location)}`,
        ],
      },
    ];
  });
}

function identify(transitSwitch: string, assertion: Assertion): string {
  return JSON.stringify(getStoredAssertionKey(transitSwitch, assertion));
}

/** An assertion that depends on a peer is never decided here, so like the ports of a peer it does not count. */
function isFailing(result: AssertionResult): boolean {
  return !isProved(result) && result.state !== "undecided";
}

/** Locates the assertions that have an end in a selected zone. One about a missing router has the same cause as that. */
function locateAssertions(
  { isComplete, zones, requests }: DriftContext,
  manifests: readonly Manifest[],
): Map<string, ManifestLocation> {
  const missing = new Set(
    requests.flatMap(({ zone, suspended = [] }) => suspended.map(({ router }) => `${zone}/${router}`)),
  );
  const isChecked = (assertion: Assertion) =>
    listAssertedZones(assertion).some((zone) => zones?.includes(zone) !== false) &&
    ![assertion.from, assertion.to].some((end) => missing.has(end));
  const locations = new Map<string, ManifestLocation>();
  for (const manifest of isComplete ? manifests : [])
    for (const [name, spec] of Object.entries(manifest.transit_switches ?? {}))
      for (const [i, assertion] of (spec?.assertions ?? []).entries())
        if (isChecked(assertion))
          locations.set(identify(name, assertion), [
            getManifestName(manifest),
            "transit_switches",
            name,
            "assertions",
            String(i),
          ]);
  return locations;
}

/** Omits the assertions whose switch and routers are in one routing domain, if no edited row affects that domain. */
function selectAffected(
  deployment: DeploymentState,
  edited: DeploymentState,
  results: readonly AssertionResult[],
): AssertionResult[] {
  const isChanged = selectChangedDomains(deployment, edited);
  const isUnaffected = (state: DeploymentState, { transitSwitch: { name }, assertion }: AssertionResult) => {
    const domain = findRoutingDomain(state, { kind: "transit-switch", name });
    if (domain === null || isChanged({ deployment: state, domain })) return false;
    return [assertion.from, assertion.to].every((end) => {
      const [router, ...others] = findAssertedRouters(state, end);
      return others.length === 0 && domain.routers.some(({ uuid }) => uuid === router?._uuid);
    });
  };
  return results.filter((result) => ![deployment, edited].every((state) => isUnaffected(state, result)));
}

/** Returns the keys of the assertions that hold after the edits, but would not hold without them. */
async function listRepaired(
  deployment: DeploymentState,
  failing: readonly AssertionResult[],
  edits: readonly DatabaseEdit[],
): Promise<Set<string>> {
  if (failing.length === 0) return new Set();
  const editing = new SimulatedDeployment(deployment);
  let changes = 0;
  for (const edit of edits) changes += (await editing.apply(edit)).changes.length;
  if (changes === 0) return new Set();
  const edited = editing.getState();
  const candidates = selectAffected(deployment, edited, failing);
  if (candidates.length === 0) return new Set();
  const scope = { switches: [...new Set(candidates.map(({ transitSwitch }) => transitSwitch.name))] };
  const scoped = restrictToDomains(deployment, scope);
  const listHolding = async (state: DeploymentState) => {
    const simulation = new SimulatedDeployment(scoped, [], state.rows);
    const { converged } = await simulation.converge();
    const results = converged ? evaluateAssertions(simulation.getState()) : [];
    return new Set(results.flatMap((result) => (isFailing(result) ? [] : result.key)));
  };
  const holding = await listHolding(restrictToDomains(edited, scope));
  // The simulation also does the work of a stopped controller, which the change does not start.
  if (candidates.some(({ key }) => holding.has(key)))
    for (const key of await listHolding(scoped)) holding.delete(key);
  return holding;
}
