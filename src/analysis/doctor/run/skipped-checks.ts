/** Describes the parts of a deployment that the checks could not evaluate. */

import { describeCause } from "#analysis/paths/descriptions";
import type { PathGroup, PathNetwork } from "#analysis/paths/paths";
import { isLocalPath, listEnds, listEndZones, splitByRouter } from "#analysis/paths/paths";
import type { AssertionResult } from "#analysis/reachability/index";
import { IC_DATABASES, memoizeByIdentity } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { hasTagRules } from "#deployment/domains/shared-transits";
import { listRouterTenants } from "#deployment/domains/tenant-domains";
import type { TenantShare } from "#deployment/domains/tenants";
import { IGNORED_ZONE_REASONS } from "#deployment/scope/ignored-zones";
import type { DumpFailure } from "#deployment/state/database-dump";
import { describeUnreachable, isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import type { BaselineComparison } from "../baseline/comparison.ts";
import * as registry from "../checks/registry.ts";
import { listAssertionTenants } from "../facts/routes/assertion-findings.ts";
import type { CheckCode, DoctorCheck } from "../model/check.ts";

/** A group of checks that were skipped for the same reason. */
export interface SkippedChecks {
  /** Affected zone; null for all zones. */
  readonly zone: string | null;
  /** The transit switch of an unknown assertion, or a transit switch or router whose paths are all unknown. */
  readonly transit?: string;
  /** The tenant of `transit`, if route tags define tenants on it; null for the ports without a tag. */
  readonly tag?: string | null;
  /** The name of the tenant, if `transit` is shared. */
  readonly tenant?: string;
  readonly reason: string;
  /**
   * True if the checks were skipped because a configured database was unreachable, inconsistent or missing from
   * the baseline. False if they were skipped because they did not apply.
   */
  readonly failed: boolean;
  readonly checks: readonly CheckCode[];
}

/** Marks the checks that were skipped because they set `needsAllDomains`. It is a symbol, so that JSON output omits it. */
const NEEDS_ALL_DOMAINS = Symbol("needs all domains");

/** @internal Checks whether checks were skipped because only some routing domains are selected. */
export function isSkippedForScope(skipped: SkippedChecks): boolean {
  return NEEDS_ALL_DOMAINS in skipped;
}

/** @internal The reason to skip the checks of a zone whose name is not unique. */
export const DUPLICATE_NAME_REASON = `another deployment has the same zone name (${registry.duplicateZoneName.code}), so the owner of its IC-SB rows cannot be determined`;

/** @internal Groups the skipped checks by zone and reason. Checks that are not selected are omitted. */
export function createSkipRecorder(selected: ReadonlySet<CheckCode>) {
  const groups = new Map<string, SkippedChecks & { readonly checks: CheckCode[] }>();
  const skip = ({ code }: DoctorCheck, zone: string | null, reason: string, failed: boolean, marks = {}) => {
    if (!selected.has(code)) return;
    const group = getOrCreate(groups, `${zone ?? ""}\n${reason}`, () => ({
      zone,
      reason,
      failed,
      checks: [],
      ...marks,
    }));
    if (!group.checks.includes(code)) group.checks.push(code);
  };
  const skipForScope = (check: DoctorCheck) =>
    skip(check, null, "only some routing domains are selected", false, { [NEEDS_ALL_DOMAINS]: true });
  return { skip, skipForScope, listSkipped: (): SkippedChecks[] => [...groups.values()] };
}

/** @internal Returns the first of the given IC databases that is unavailable. */
export function findUnreachableIcDatabase(
  { dumps }: DeploymentState,
  names: readonly (typeof IC_DATABASES)[number][],
): DumpFailure | undefined {
  return names.map((name) => dumps[name]).find((dump): dump is DumpFailure => !isDatabaseDump(dump));
}

/**
 * @internal Returns an entry for each unreadable database. It makes a report incomplete, even if no selected
 * check requires it.
 */
export function listUnreadDatabases(
  deployment: DeploymentState,
  checks: readonly CheckCode[],
): SkippedChecks[] {
  const away = findUnreachableIcDatabase(deployment, IC_DATABASES);
  if (away !== undefined) return [{ zone: null, reason: describeUnreachable(away), failed: true, checks }];
  return [...deployment.zones.values()]
    .filter(({ kind }) => kind === "unread")
    .map((zone) => ({ zone: zone.name, reason: describeNotLoaded(zone)[0], failed: true, checks }));
}

/**
 * @internal Reports as skipped each transit switch or router on which no path can be evaluated, with one
 * entry for each zone. If route tags define tenants on a switch, each tenant is judged separately. Paths to
 * or from a configured zone that was not read are ignored.
 */
export function listUnknownDomains(
  deployment: DeploymentState,
  groups: readonly PathGroup[],
): SkippedChecks[] {
  const { zones, loadedZones } = deployment;
  const checks = [registry.brokenPath.code];
  const listZones = (group: PathGroup) => listEndZones(group).filter((zone) => !isPeer(zones.get(zone)));
  const readable = groups.filter((group) => listZones(group).every((zone) => loadedZones.has(zone)));
  if (!readable.some(({ verdict }) => verdict === "unknown")) return [];
  const owners = new Map<string, Pick<SkippedChecks, "transit" | "tag" | "tenant">>();
  const getTenants = memoizeByIdentity(({ zone, router }: PathNetwork) =>
    groupByKeys(router === null ? [] : listRouterTenants(deployment, zone, router), ({ transit }) => [
      transit,
    ]),
  );
  const listOwners = (group: PathGroup) =>
    group.transits.flatMap((transit) => {
      const tenants = listEnds(group).flatMap((end) => getTenants(end).get(transit) ?? []);
      const names = new Set(tenants.map(({ tenantName }) => tenantName));
      // A blocked path to another tenant does not show that a tenant's own paths can be evaluated.
      if (group.verdict === "blocked" && names.size > 1) return [];
      for (const tenant of tenants) owners.set(tenant.tenantName, describeShare(deployment, tenant));
      return tenants.length === 0 ? [transit] : [...names];
    });
  return [...groupByKeys(readable.flatMap(splitByRouter), listOwners)].flatMap(([name, all]) => {
    // A local path does not show that the paths between zones can be evaluated.
    const own = all.every(isLocalPath) ? all : all.filter((group) => !isLocalPath(group));
    if (own.some(({ verdict }) => verdict !== "unknown")) return [];
    const cause = own[0]?.causes[0];
    const reason = `no path over ${name} can be evaluated${cause ? `: ${describeCause(cause)}` : ""}`;
    return [...new Set(own.flatMap(listZones))].map((zone) => ({
      zone,
      ...(owners.get(name) ?? { transit: name }),
      reason,
      failed: false,
      checks,
    }));
  });
}

/**
 * @internal Returns an entry for each zone whose databases the baseline lacks. The comparison cannot detect
 * that a network of such a zone was removed.
 */
export function listUncomparedZones(
  { zones }: DeploymentState,
  { baseline }: BaselineComparison,
): SkippedChecks[] {
  return [...zones.values()].flatMap((zone) => {
    const missing = findMissingDatabases(baseline, zone);
    if (missing === null) return [];
    const reason = `the paths to and from ${zone.name} cannot be compared: the baseline lacks ${missing}`;
    return { zone: zone.name, reason, failed: true, checks: [registry.pathLost.code] };
  });
}

function findMissingDatabases(baseline: DeploymentState, { name, kind }: ZoneState): string | null {
  if (kind === "peer") return baseline.isAvailable("icSb") ? null : "IC-SB";
  const isNew = baseline.isAvailable("icSb") && !baseline.zones.has(name);
  return kind !== "loaded" || isNew || baseline.loadedZones.has(name) ? null : "its NB or SB";
}

/**
 * @internal Returns an entry for each zone and transit datapath with a path that may have been lost since the
 * baseline. Such a zone or tenant is not known to be healthy.
 */
export function listUnknownLosses(
  { zones }: DeploymentState,
  { losses }: Pick<BaselineComparison, "losses">,
): SkippedChecks[] {
  const unknown = losses.filter(({ grade }) => grade === "unknown");
  const gaps = unknown.flatMap(({ transits, causes: [cause], ...paths }) => {
    const ends = listEndZones(paths);
    // The checks of such a zone are already reported as skipped.
    if (ends.some((zone) => zones.get(zone)?.kind === "unread")) return [];
    const peer = cause?.verdict === "unknown" ? undefined : ends.find((zone) => isPeer(zones.get(zone)));
    const why = peer === undefined ? cause && describeCause(cause) : `peer ${peer} has withdrawn a network`;
    const reason = `paths may have been lost: ${why ?? "their routes have changed"}`;
    return (peer === undefined ? ends : [peer]).flatMap((zone): SkippedChecks[] => {
      const gap = { zone, reason, failed: false, checks: [registry.pathLost.code] };
      return transits.length === 0 ? [gap] : transits.map((transit) => ({ ...gap, transit }));
    });
  });
  return [...new Map(gaps.map((gap) => [JSON.stringify([gap.zone, gap.transit]), gap])).values()];
}

function getAssertionCheck({ assertion }: AssertionResult): DoctorCheck {
  return assertion.expect === "reachable" ? registry.requiredPathMissing : registry.forbiddenPathOpen;
}

/**
 * @internal Returns an entry for each transit switch, or tenant of one, that has an assertion with an unknown
 * result. Such a switch or tenant is not known to be healthy.
 */
export function listUnknownAssertions(
  deployment: DeploymentState,
  results: readonly AssertionResult[],
  selected: ReadonlySet<CheckCode>,
): SkippedChecks[] {
  const gaps = results.flatMap((result) => {
    const { state, zone, transitSwitch } = result;
    const { code } = getAssertionCheck(result);
    if (state !== "unknown" || !selected.has(code)) return [];
    const createGap = (name: string): SkippedChecks => {
      const reason = `an assertion on ${name} is unknown (${registry.assertionUnknown.code})`;
      return { zone, transit: transitSwitch.name, reason, failed: false, checks: [code] };
    };
    const tenants = listAssertionTenants(deployment, result);
    if (tenants.length === 0) return createGap(transitSwitch.name);
    return tenants.map((tenant) => ({
      ...createGap(tenant.tenantName),
      ...describeShare(deployment, tenant),
    }));
  });
  return [...new Map(gaps.map((gap) => [JSON.stringify(gap), gap])).values()];
}

/**
 * @internal Returns the `reason` and `failed` of the checks that are skipped in a zone that is not loaded.
 */
export function describeNotLoaded(zone: ZoneState): [reason: string, failed: boolean] {
  if (zone.kind === "peer") return ["its databases are not configured", false];
  if (zone.kind === "ignored") return [IGNORED_ZONE_REASONS[zone.reason], false];
  const { dumps } = zone;
  const away = [dumps.nb, dumps.sb].find((dump): dump is DumpFailure => !isDatabaseDump(dump));
  return [away === undefined ? "" : describeUnreachable(away), true];
}

function describeShare(deployment: DeploymentState, { transit, tenantName, tag }: TenantShare) {
  return { transit, tenant: tenantName, ...(hasTagRules(deployment, transit) && { tag }) };
}
