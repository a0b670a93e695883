/** Finds an order in which the IC databases and the zones can be upgraded without a harmful mix of releases. */

import { NEWEST_KNOWN_RELEASE } from "#core/model/releases/release-table";
import { detectSchemaRelease, getRelease } from "#core/model/releases/releases";
import { compareNatural } from "#core/util/natural-order";
import type { Problem } from "#core/util/problem";
import { supportsOption } from "#deployment/state/controller-release";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listPeerZones, listUnavailableDatabases, withMemoization } from "#deployment/state/deployment-state";
import { listIgnoredOptions, omitIgnoredOptions } from "#deployment/state/ignored-options";
import { gateFixes } from "../fixes/fix-gate.ts";
import { findIncompatibilities, isHarmful, subtractIncompatibilities } from "./compatibility-table.ts";
import type { Incompatibility } from "./incompatibility.ts";
import type { ReleaseMix } from "./release-mix.ts";
import { detectReleaseMix, upgradeZoneRelease } from "./release-mix.ts";

/** The upgrade of the IC databases or of one zone. */
export interface UpgradeStep {
  /** null for the IC databases. */
  readonly zone: string | null;
  /** The conflicts that start with this step. Those that lose traffic or changes are errors. */
  readonly findings: readonly Required<Pick<Problem, "zone" | "severity" | "text" | "hints" | "fix">>[];
}

/** The result of `planUpgrade`. See `upgrade` in json-schema/doctor.json. */
export interface UpgradePlan {
  readonly target: string;
  /** `unknown` if `steps` has no known conflict, but `unknown` is not empty. */
  readonly verdict: "safe" | "unsafe" | "unknown";
  /** The steps that are safe, in order. */
  readonly steps: readonly UpgradeStep[];
  /** The remaining steps, each of which would be harmful as the next one. */
  readonly blocked: readonly UpgradeStep[];
  /** The reasons why the evaluation is incomplete. */
  readonly unknown: readonly string[];
  /** The procedures that the steps need in order to be safe. */
  readonly precautions: readonly string[];
}

/** The first OVN release after Open vSwitch 3.2, which changed the format of the Raft log. */
const RELEASE_WITH_OVS_3_2 = "23.09";

const CLUSTER_PRECAUTION =
  "if a cluster runs Open vSwitch 3.1 or earlier (see ovsdb-server --version), upgrade its servers as described " +
  'under "Upgrading from version 3.1 and earlier to 3.2 and later" in ovsdb(7); ovn-ctl does not do so by itself';

/**
 * Plans the upgrade of a deployment to an OVN version, such as `25.03.2`. Each zone keeps its kind of controller.
 *
 * A step can only be harmful as long as another part is not upgraded yet, so a safe step never blocks a later one.
 * Taking the first safe step each time therefore finds an order if there is one.
 */
export function planUpgrade(rawDeployment: DeploymentState, target: string): UpgradePlan {
  const deployment = omitIgnoredOptions(rawDeployment);
  const evaluate = (mix: ReleaseMix) =>
    withMemoization(deployment, () => findIncompatibilities({ deployment, mix }));
  let mix = detectReleaseMix(deployment);
  let known = evaluate(mix);
  const unknown = [
    ...listUnknowns(deployment, mix, target),
    ...describeActivatedOptions(rawDeployment, target),
  ];
  const queue = listOutdatedParts(deployment, mix, target);
  const steps: UpgradeStep[] = [];
  const blocked: UpgradeStep[] = [];
  for (let zone = queue.shift(); zone !== undefined; zone = queue.shift()) {
    const next = applyStep(mix, zone, target);
    const found = evaluate(next);
    const added = subtractIncompatibilities(found, known);
    const step = {
      zone,
      findings: added.map((incompatibility) => toStepFinding(deployment, incompatibility)),
    };
    if (added.some(isHarmful)) {
      blocked.push(step);
      continue;
    }
    steps.push(step);
    [mix, known] = [next, found];
    for (const retried of blocked.splice(0)) queue.push(retried.zone);
  }
  const verdict = unknown.length > 0 ? "unknown" : "safe";
  const isUpgrade = steps.length + blocked.length > 0;
  const precautions = isUpgrade ? listPrecautions(rawDeployment, target) : [];
  return { target, verdict: blocked.length > 0 ? "unsafe" : verdict, steps, blocked, unknown, precautions };
}

/**
 * Returns the precaution for clustered databases if the upgrade may need it. Every database that is not known
 * to be standalone counts. A server does not report its version, and a relay does not report the service
 * model of its source.
 */
function listPrecautions({ dumps }: DeploymentState, target: string): string[] {
  const mayHaveCluster = [dumps.icNb, dumps.icSb, ...dumps.zones.flatMap(({ nb, sb }) => [nb, sb])].some(
    (dump) => !isDatabaseDump(dump) || dump.server?.model !== "standalone",
  );
  return mayHaveCluster && getRelease(target) >= RELEASE_WITH_OVS_3_2 ? [CLUSTER_PRECAUTION] : [];
}

/** Lists the IC databases (as null) and the zones that may be older than the target, in the preferred order. */
function listOutdatedParts(
  deployment: DeploymentState,
  { zones }: ReleaseMix,
  target: string,
): (string | null)[] {
  const databases = ["icNb", "icSb"] as const;
  if (!databases.every((name) => deployment.isAvailable(name))) return [];
  const isIcOutdated = databases.some(
    (name) => (detectSchemaRelease(deployment.ic, name) ?? "") < getRelease(target),
  );
  const outdated = [...zones].filter(([, { version }]) => compareNatural(version ?? "", target) < 0);
  return [...(isIcOutdated ? [null] : []), ...outdated.map(([name]) => name)];
}

function applyStep(mix: ReleaseMix, zone: string | null, target: string): ReleaseMix {
  if (zone === null) return { ...mix, icVersion: target };
  const zones = [...mix.zones].map(
    ([name, release]) => [name, name === zone ? upgradeZoneRelease(release, target) : release] as const,
  );
  return { ...mix, zones: new Map(zones) };
}

function listUnknowns(deployment: DeploymentState, { zones }: ReleaseMix, target: string): string[] {
  const unread = [
    ...listUnavailableDatabases(deployment),
    ...listPeerZones(deployment).map((zone) => ({ zone })),
  ].map(({ zone }) => `the ${zone === null ? "IC databases" : `databases of zone ${zone}`} were not read`);
  const undetected = [...zones]
    .filter(([name, { has }]) => deployment.loadedZones.has(name) && has("transit-routers") === null)
    .map(([name]) => `the controller of zone ${name} or its release is unknown`);
  const isTooNew = getRelease(target) > NEWEST_KNOWN_RELEASE;
  return [
    ...new Set(unread),
    ...undetected,
    ...(isTooNew ? [`the compatibility table ends with OVN ${NEWEST_KNOWN_RELEASE}`] : []),
  ];
}

/**
 * Describes the options that a controller ignores now, but applies after the upgrade. Such an option, for
 * example a filter, can remove routes.
 */
function describeActivatedOptions({ loadedZones }: DeploymentState, target: string): string[] {
  return [...loadedZones.values()].flatMap((zone) => {
    const { name } = zone;
    const activated = listIgnoredOptions(zone).filter(({ option, table }) =>
      supportsOption({ kind: "ovn", release: target }, option, table),
    );
    return [...new Set(activated.map(({ option }) => option))].map(
      (option) => `zone ${name} ignores ${option} now (IC0511), but applies it after the upgrade`,
    );
  });
}

const SEVERITY_BY_HARM = {
  confirmed: "error",
  expected: "error",
  possible: "warning",
  none: "note",
} as const;

function toStepFinding(
  deployment: DeploymentState,
  { zone, harm, text, hint, fix }: Incompatibility,
): UpgradeStep["findings"][number] {
  const severity = SEVERITY_BY_HARM[harm];
  return { zone, severity, text, hints: [hint], fix: gateFixes(deployment, { severity, fix }) };
}
