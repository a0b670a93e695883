/** The forms of a waiver, in `ChangeOptions.allow` and in manifests. Each waives one cause of a refusal. */

import { DOCTOR_CHECKS, findIdentityCode, getCheck } from "#analysis/doctor/index";
import type { OptionReference, Problem } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";

export const JOIN_DOMAINS_WAIVER = "join-domains";
/** The start of the reason that lets a manifest prune all objects of its name, which follows. */
export const REPLACE_MANIFEST_PREFIX = "replace-manifest=";
const ROUTER_TRAFFIC_PREFIX = "router-traffic=";
const CLOSED_PATHS_PREFIX = "closed-paths=";
const ZONE_PREFIX = "unreachable-zone=";
const CRON_PREFIX = "cron-zone=";
/** The starts of the complete identities, except those of findings, and the placeholders for their rest. */
const FORMS = [
  [`${JOIN_DOMAINS_WAIVER}:`, "NAMES"],
  [REPLACE_MANIFEST_PREFIX, "NAME"],
  [ROUTER_TRAFFIC_PREFIX, "ZONE/ROUTER"],
  [CLOSED_PATHS_PREFIX, "ZONE[/ROUTER]"],
  [CRON_PREFIX, "NAME"],
  [ZONE_PREFIX, "NAME"],
] as const;
/** The forms of a complete identity, for messages. */
export const IDENTITY_FORMS = ["CODE:NAMES", ...FORMS.map((form) => form.join(""))].join(", ");
/**
 * The maximum number of finding identities in a suggested `--allow` option. A longer list would fill the
 * screen, and each error already shows its own identity.
 */
const MAX_SUGGESTED_IDENTITIES = 6;

/** An entry of `ChangeOptions.allow`, or of `allow` in a manifest. */
export interface Waiver {
  /** The accepted cause of a refusal. Only in `ChangeOptions.allow` can it also be a check's code or `join-domains`. */
  readonly identity: string;
  /** The manifest that lists the waiver; null for `ChangeOptions.allow`. */
  readonly manifest: string | null;
  /** The manifest's explanation; null for `ChangeOptions.allow`. */
  readonly reason: string | null;
  /** The last day of the waiver in UTC, as YYYY-MM-DD; null for `ChangeOptions.allow`. */
  readonly until: string | null;
}

/** Formats a waiver for a plan and for the databases' logs. The text is not escaped. */
export function formatWaiver({ identity, manifest, reason, until }: Waiver): string {
  return manifest === null ? identity : `${identity} (manifest ${manifest}, until ${until}): ${reason}`;
}

/** Returns the reason that lets a change proceed without a zone. */
export function getZoneWaiver(zone: string): string {
  return ZONE_PREFIX + zone;
}

/** Returns the reason that lets a change interrupt traffic until the next run of a zone that runs from cron. */
export function getCronWaiver(zone: string): string {
  return CRON_PREFIX + zone;
}

/** Returns the reason that lets a change stop traffic of a router that needs no transit. */
export function getRouterTrafficWaiver(zone: string, router: string): string {
  return `${ROUTER_TRAFFIC_PREFIX}${zone}/${router}`;
}

/** Returns the reason that lets a change close paths by editing `ZONE/ROUTER`, or the options of `ZONE`. */
export function getClosedPathsWaiver(edited: string): string {
  return CLOSED_PATHS_PREFIX + edited;
}

export function listWaivedZones(allow: readonly string[] = []): string[] {
  return allow.flatMap((reason) => (reason.startsWith(ZONE_PREFIX) ? reason.slice(ZONE_PREFIX.length) : []));
}

/** Lists the reasons that waive an error: its identity, and the code of its check or `join-domains`. */
export function listAcceptingReasons({ waiver }: Problem): string[] {
  if (waiver === undefined) return [];
  if (isJoinWaiver(waiver)) return [waiver, JOIN_DOMAINS_WAIVER];
  const code = findIdentityCode(waiver);
  return code !== undefined && isWaivableByCode(code) ? [waiver, code] : [waiver];
}

/** Checks whether `allow` has one of the reasons that waive an error. */
export function isWaived(error: Problem, allow: readonly string[]): boolean {
  return listAcceptingReasons(error).some((reason) => allow.includes(reason));
}

/** Checks whether a reason has a known form and names its subject, unlike the code of a check or `join-domains`. */
export function isCompleteIdentity(reason: string): boolean {
  const code = findIdentityCode(reason);
  const prefixes = code !== undefined && isCheckCode(code) ? [`${code}:`] : FORMS.map(([prefix]) => prefix);
  return prefixes.some((prefix) => reason.startsWith(prefix) && reason !== prefix);
}

function isCheckCode(code: string): boolean {
  return DOCTOR_CHECKS.some((check) => check.code === code);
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
    const prefix = [ZONE_PREFIX, CRON_PREFIX].find((candidate) => reason.startsWith(candidate));
    if (prefix !== undefined && !zones.has(reason.slice(prefix.length)))
      throw reject("unknown reason", `the zones are ${[...zones.keys()].join(", ")}`);
    if (reason === JOIN_DOMAINS_WAIVER || isCompleteIdentity(reason)) continue;
    if (!isCheckCode(reason))
      throw reject("unknown reason", `expected a check's code, ${JOIN_DOMAINS_WAIVER}, ${IDENTITY_FORMS}`);
    if (!isWaivableByCode(reason))
      throw reject("the check reports many kinds of faults", "use the identity that the refusal prints");
  }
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
