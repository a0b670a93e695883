import { isRejectionEnforced, UNUSABLE_ROUTE_REASONS } from "#analysis/routing/controller-rules";
import type { DatabaseName, Diagnostic, RouteReason, RowRef, ZoneView } from "#core/model/index";
import { isRouteReason, joinKey, normalizeRouteName } from "#core/model/index";
import { VXLAN_MODE_KEY } from "#core/schema/keys/index";
import { getDryRunView } from "#core/sync/plan/controller-view";
import type { RowDescription } from "#core/sync/plan/index";
import { describeRows, omitHeldDeletions, planFullPass } from "#core/sync/plan/index";
import { RECONCILERS } from "#core/sync/reconcilers/index";
import { getOrCreate } from "#core/util/maps";
import type { LoadedZone } from "#deployment/state/deployment-state";
import { listPendingNorthdRows } from "../facts/zones/northd-progress.ts";
import { omitOvnDifferences } from "./ovn-differences.ts";

/**
 * A group of routes that were rejected for the same reason and by the same row or option. Rejected routes are
 * grouped because a zone can have 100,000 of them.
 */
export interface RejectionGroup {
  readonly reason: RouteReason;
  readonly decidedBy: Diagnostic["decidedBy"];
  /** The first rejection in the group. */
  readonly example: Diagnostic;
  count: number;
}

/** A row change that the controller would make. */
export interface PlannedRowChange extends Omit<RowDescription, "database"> {
  readonly database: DatabaseName;
  /** The name of the reconciler that plans the change. */
  readonly reconciler: string;
  /** Whether only the holder of the IC-SB lock makes the change. */
  readonly needsLeader: boolean;
}

export interface ZoneDryRun {
  /** Warnings and likely misconfigurations. */
  readonly diagnostics: readonly Diagnostic[];
  readonly rejections: readonly RejectionGroup[];
  /** Each rejection of one of the zone's own routes. */
  readonly unadvertised: readonly Diagnostic[];
  readonly changes: readonly PlannedRowChange[];
  /** The NB rows that ovn-northd has not yet processed. */
  readonly northdRows: readonly RowRef[];
}

/**
 * Runs all reconcilers on a zone without writing to the databases. The result is shared by all checks that
 * run on that zone. If the zone runs OVN's controller, the result includes only the changes that OVN's
 * controller would also make.
 */
export function dryRunZone(zone: LoadedZone): ZoneDryRun {
  const { view } = zone;
  const diagnostics = new Map<string, Diagnostic>();
  const keep = (diagnostic: Diagnostic) => diagnostics.set(diagnostic.text, diagnostic);
  const rejections = new Map<string, RejectionGroup>();
  const unadvertised: Diagnostic[] = [];
  const explain = (diagnostic: Diagnostic) => {
    const { reason, decidedBy } = diagnostic;
    if (!isRouteReason(reason)) return;
    if (isMisleadingRejection(zone, diagnostic)) return;
    if (diagnostic.subject.database !== "icSb") unadvertised.push(diagnostic);
    const key = joinKey(reason, decidedBy?.uuid ?? "", decidedBy?.option ?? "");
    const known = rejections.get(key);
    if (known === undefined) {
      const example = { ...diagnostic, text: normalizeRouteName(diagnostic.text) };
      rejections.set(key, { reason, decidedBy, example, count: 1 });
    } else known.count++;
  };
  // Plan as if this zone's controller held the IC-SB lock. The result then also includes changes that are
  // made only by the leader.
  const planner = getDryRunView(view);
  const transactions = planFullPass(planner, RECONCILERS, {
    warn: keep,
    finding: keep,
    explain,
    leader: true,
  });
  // A route whose replacement is missing still carries traffic, so it must not be reported as stale.
  const changes = transactions.flatMap((transaction) =>
    omitHeldDeletions(planner, transaction.parts).flatMap((part) => {
      const needsLeader = part.operations.some(({ leader }) => leader);
      return describeRows([{ ...transaction, parts: [part] }]).map((row) => ({
        ...row,
        name: normalizeRouteName(row.name),
        database: transaction.database,
        reconciler: part.item.reconciler.name,
        needsLeader,
      }));
    }),
  );
  return {
    diagnostics: [...diagnostics.values()],
    rejections: [...rejections.values()],
    unadvertised,
    changes: view.passCache.run(() =>
      omitOvnDifferences(
        zone,
        changes.filter((change) => !liftsKeyLimit(change)),
      ),
    ),
    northdRows: listPendingNorthdRows(view),
  };
}

/**
 * Matches a change that only removes `ic-vxlan_mode=false`. Whether the key can be removed depends on all
 * routing domains, so check IC0801 reports it instead.
 */
function liftsKeyLimit({ columns }: PlannedRowChange): boolean {
  const mode = columns[`other_config:${VXLAN_MODE_KEY.name}`];
  return Object.keys(columns).length === 1 && mode?.old === "false" && mode.new !== "true";
}

/** A cache of the dry runs of one state, which must not change while the cache is in use. */
export class ZoneDryRuns {
  readonly #results = new Map<ZoneView, ZoneDryRun>();

  /** Returns the result of `dryRunZone`. */
  get(zone: LoadedZone): ZoneDryRun {
    return getOrCreate(this.#results, zone.view, () => dryRunZone(zone));
  }
}

/**
 * Checks whether a rejection would wrongly suggest that the zone lacks a route. A zone does not need to learn
 * its own routes, and an old OVN release learns some routes that newer releases reject.
 */
function isMisleadingRejection(zone: LoadedZone, { reason, subject }: Diagnostic): boolean {
  const { view } = zone;
  const route = subject.table === "Route" ? view.icSb.Route.get(subject.uuid) : undefined;
  if (route === undefined) return false;
  if (reason === "learning-off") return view.isOwnRow(route);
  return !UNUSABLE_ROUTE_REASONS.has(reason) && !isRejectionEnforced(zone, reason);
}
