/** The reasons in `ChangeOptions.allow`. Each waives one cause of a refusal. */

import { DOCTOR_CHECKS } from "#analysis/doctor/index";
import type { OptionReference, Problem } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";

export const JOIN_DOMAINS_WAIVER = "join-domains";
const ZONE_PREFIX = "unreachable-zone=";

/** Returns the reason that lets a change proceed without a zone. */
export function getZoneWaiver(zone: string): string {
  return ZONE_PREFIX + zone;
}

/** Returns the reason that lets a working port move although a zone runs from cron. */
export function getCronWaiver(zone: string): string {
  return `cron-zone=${zone}`;
}

export function listWaivedZones(allow: readonly string[] = []): string[] {
  return allow.flatMap((reason) => (reason.startsWith(ZONE_PREFIX) ? reason.slice(ZONE_PREFIX.length) : []));
}

export function isWaived({ waiver }: Problem, allow: readonly string[]): boolean {
  return waiver !== undefined && allow.includes(waiver);
}

/** @throws ProblemError if a reason or its zone is unknown */
export function requireKnownWaivers({ zones }: DeploymentState, allow: readonly string[]): void {
  const names = [...zones.keys()];
  const known = [
    JOIN_DOMAINS_WAIVER,
    ...names.map(getZoneWaiver),
    ...names.map(getCronWaiver),
    ...DOCTOR_CHECKS.map(({ code }) => code),
  ];
  const unknown = allow.find((reason) => !known.includes(reason));
  if (unknown === undefined) return;
  const hint = unknown.startsWith(ZONE_PREFIX)
    ? `the zones are ${names.join(", ")}`
    : `expected a finding's code, ${JOIN_DOMAINS_WAIVER}, ${getCronWaiver("NAME")} or ${getZoneWaiver("NAME")}`;
  throw new ProblemError(`cannot allow "${unknown}": unknown reason`, {
    code: "invalid-argument",
    hints: [hint],
  });
}

/** Returns the narrowest option that overrides all of the errors. */
export function selectOverride(errors: readonly Problem[]): OptionReference {
  const waivers = errors.flatMap(({ waiver }) => waiver ?? []);
  if (waivers.length < errors.length) return { option: "force" };
  return { option: "allow", values: [...new Set(waivers)] };
}
