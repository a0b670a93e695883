/** The reasons in `ChangeOptions.allow`. Each waives one cause of a refusal. */

import { DOCTOR_CHECKS, findIdentityCode, getCheck } from "#analysis/doctor/index";
import { findClosestMatch } from "#core/util/nearest";
import type { OptionReference, Problem } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";

export const JOIN_DOMAINS_WAIVER = "join-domains";
/** The start of the reason that lets a manifest prune all objects of its name, which follows. */
export const REPLACE_MANIFEST_PREFIX = "replace-manifest=";
const ROUTER_TRAFFIC_PREFIX = "router-traffic=";
const ZONE_PREFIX = "unreachable-zone=";
/**
 * The maximum number of finding identities in a suggested `--allow` option. A longer list would fill the
 * screen, and each error already shows its own identity.
 */
const MAX_SUGGESTED_IDENTITIES = 6;

/** Returns the reason that lets a change proceed without a zone. */
export function getZoneWaiver(zone: string): string {
  return ZONE_PREFIX + zone;
}

/** Returns the reason that lets a change interrupt traffic until the next run of a zone that runs from cron. */
export function getCronWaiver(zone: string): string {
  return `cron-zone=${zone}`;
}

/** Returns the reason that lets a change stop traffic of a router that needs no transit. */
export function getRouterTrafficWaiver(zone: string, router: string): string {
  return `${ROUTER_TRAFFIC_PREFIX}${zone}/${router}`;
}

export function listWaivedZones(allow: readonly string[] = []): string[] {
  return allow.flatMap((reason) => (reason.startsWith(ZONE_PREFIX) ? reason.slice(ZONE_PREFIX.length) : []));
}

/** Checks whether `allow` has the waiver of an error, or the code of the check that the waiver belongs to. */
export function isWaived({ waiver }: Problem, allow: readonly string[]): boolean {
  if (waiver === undefined) return false;
  if (isJoinWaiver(waiver) && allow.includes(JOIN_DOMAINS_WAIVER)) return true;
  const code = findIdentityCode(waiver);
  return allow.includes(waiver) || (code !== undefined && isWaivableByCode(code) && allow.includes(code));
}

function isJoinWaiver(reason: string): boolean {
  return reason.startsWith(`${JOIN_DOMAINS_WAIVER}:`);
}

function isWaivableByCode(code: string): boolean {
  return getCheck(code).reports !== "unrelated-faults";
}

/**
 * Validates the entries of `allow`.
 *
 * @throws ProblemError if an entry has an unknown form, check code or zone
 * @throws ProblemError if an entry is the code of a check whose findings must be waived individually
 */
export function requireKnownWaivers({ zones }: DeploymentState, allow: readonly string[]): void {
  for (const reason of allow) {
    const reject = (why: string, hint: string) =>
      new ProblemError(`cannot allow "${reason}": ${why}`, { code: "invalid-argument", hints: [hint] });
    if (reason === JOIN_DOMAINS_WAIVER || isJoinWaiver(reason)) continue;
    if (reason.startsWith(REPLACE_MANIFEST_PREFIX) || reason.startsWith(ROUTER_TRAFFIC_PREFIX)) continue;
    const prefix = [ZONE_PREFIX, getCronWaiver("")].find((candidate) => reason.startsWith(candidate));
    if (prefix !== undefined) {
      if (zones.has(reason.slice(prefix.length))) continue;
      throw reject("unknown reason", `the zones are ${[...zones.keys()].join(", ")}`);
    }
    const code = findIdentityCode(reason) ?? reason;
    if (!DOCTOR_CHECKS.some((check) => check.code === code))
      throw reject(
        "unknown reason",
        `expected a finding's identity or code, ${JOIN_DOMAINS_WAIVER}, ${REPLACE_MANIFEST_PREFIX}NAME, ${getRouterTrafficWaiver("ZONE", "ROUTER")}, ${getCronWaiver("NAME")} or ${getZoneWaiver("NAME")}`,
      );
    if (code === reason && !isWaivableByCode(code))
      throw reject("the check reports many kinds of faults", "use the identity that the refusal prints");
  }
}

/**
 * Returns a warning for each identity in `allow` that waives none of `refusals`. This is not an error, so that a
 * script keeps working after the fault has been fixed.
 */
export function listUnusedWaivers(refusals: readonly Problem[], allow: readonly string[]): Problem[] {
  const waivers = refusals.flatMap(({ waiver }) => waiver ?? []);
  const missing = waivers.filter((waiver) => !allow.includes(waiver));
  return [...new Set(allow)]
    .filter((reason) => findIdentityCode(reason) !== undefined || reason.startsWith(ROUTER_TRAFFIC_PREFIX))
    .filter((reason) => !waivers.includes(reason))
    .map((reason) => {
      const meant = findClosestMatch(reason, missing);
      const hints = meant === undefined ? [] : [`a similar error has the identity ${meant}`];
      return {
        zone: null,
        text: `waiver ${reason} is unused: no error of this plan has that identity`,
        hints,
      };
    });
}

/** Returns the narrowest option that overrides all of the errors. */
export function selectOverride(errors: readonly Problem[]): OptionReference {
  const waivers = errors.flatMap(({ waiver }) => waiver ?? []);
  if (waivers.length < errors.length) return { option: "force" };
  const values = [...new Set(waivers)];
  if (values.length > MAX_SUGGESTED_IDENTITIES && values.every(isJoinWaiver))
    return { option: "allow", values: [JOIN_DOMAINS_WAIVER] };
  const identities = values.filter((waiver) => findIdentityCode(waiver) !== undefined);
  return identities.length > MAX_SUGGESTED_IDENTITIES ? { option: "allow" } : { option: "allow", values };
}
