import { omitOvnDifferences } from "#analysis/doctor/dry-run/ovn-differences";
import type { PlannedRowChange } from "#analysis/doctor/dry-run/zone-dry-run";
import { listUnregisteredGateways } from "#analysis/doctor/facts/gateways/gateways";
import { isControllerRestricted } from "#analysis/doctor/facts/zones/rbac";
import { hasFailedIcDatabase, listZoneRows } from "#analysis/doctor/facts/zones/zone-liveness";
import { defineCheck } from "#analysis/doctor/model/check";
import { getChangeKey, isSignificantChange } from "#analysis/doctor/reporting/pending-changes";
import { isStaleRowDeletion } from "#analysis/doctor/reporting/stale-rows";
import type { Finding } from "#analysis/fixes/finding";
import { restartControllerFix, syncOnceFix } from "#analysis/fixes/fixes";
import { createLagId } from "#core/model/diagnostics/faults";
import { normalizeRouteName, switchRef } from "#core/model/index";
import { SWITCH_TUNNEL_KEY, VXLAN_MODE_KEY, WRITE_CONFLICT_KEY } from "#core/schema/keys/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { Fix } from "#core/util/problem";
import { formatNameList } from "#core/util/summarize-names";
import type { LoadedZone } from "#deployment/state/deployment-state";

export const zoneOutOfDate = defineCheck({
  code: "IC0206",
  name: "zone-out-of-date",
  subject: "interconnection",
  severity: "error",
  awaits: "controller",
  title: "a zone has pending changes that its controller has not applied",
  inChange: { validation: "skip" },
  *findIn(zone, { changes, diagnostics }, deployment) {
    const { name, row } = zone;
    const { controller } = zone.liveness;
    // Skip findings that are reported by other checks: stale rows, failed components, and changes that
    // the server rejects because of a duplicate encap IP (IC0103).
    const isTaken = diagnostics.some(({ reason }) => reason === "encap-ip-taken");
    const isRefused = ({ table }: PlannedRowChange) => isTaken && (table === "Encap" || table === "Gateway");
    // A restricted controller never holds the IC-SB lock. Any other can, including one that omits the change.
    const isDue = (change: PlannedRowChange) =>
      !isControllerRestricted(zone) &&
      [...deployment.loadedZones.values()].every((holder) => omitOvnDifferences(holder, [change]).length > 0);
    const ownChanges = changes.filter((change) => !change.needsLeader || isDue(change));
    const significant = ownChanges.filter(
      (change) => isSignificantChange(change) && !isStaleRowDeletion(change) && !isRefused(change),
    );
    const pending = significant.filter((change) => findEmptySwitchWithoutKey(zone, change) === undefined);
    const [first] = pending;
    if (row === undefined) return;
    if (controller.state === "not-working" && controller.cause !== "stopped") return;
    if (hasFailedIcDatabase(deployment)) return;
    yield* reportMissingKeys(zone, significant);
    const conflict = describeConflict(zone);
    // One observation does not show for how long a change has been pending.
    const common = {
      zone: name,
      severity: "warning",
      rows: listZoneRows(zone),
      ...(conflict !== undefined && { degrades: "write-conflict" as const }),
    } as const;
    if (first === undefined) {
      // The reverted write may have no effect on traffic, or may be in place for a moment. Waiting does not end the conflict.
      if (conflict !== undefined)
        yield { ...common, pending: [], text: `the controller of zone ${name} ${conflict}`, fix: [] };
      return;
    }
    // Skip a zone whose gateways are not registered, because check IC0107 already reports an error for such a
    // zone.
    if (listUnregisteredGateways(zone).length > 0) return;
    const more = pending.length === 1 ? "" : `, and ${pending.length - 1} more`;
    const state = conflict ?? `has ${formatCountedNoun(pending.length, "pending change")}`;
    const restart = zone.liveness.activeController === "ovn" ? [restartAfterRebuildFix(name)] : [];
    yield {
      ...common,
      pending: pending.map((change) => getChangeKey(name, change)),
      text: `the controller of zone ${name} ${state}: ${describeChange(first)}${more}`,
      faults: [createLagId(name)],
      fix: conflict ? [] : [syncOnceFix(name), ...restart],
    };
  },
});

/** Returns the transit switch without ports to which a change only adds the tunnel key. */
function findEmptySwitchWithoutKey({ view }: LoadedZone, { action, uuid, columns }: PlannedRowChange) {
  const ls = action === "update" ? view.nb.Logical_Switch.get(uuid) : undefined;
  if (ls === undefined || ls.ports.length > 0 || SWITCH_TUNNEL_KEY.has(ls)) return undefined;
  const keys = [SWITCH_TUNNEL_KEY, VXLAN_MODE_KEY].map(({ name }) => `other_config:${name}`);
  return Object.keys(columns).every((column) => keys.includes(column) || column.startsWith("external_ids:"))
    ? ls
    : undefined;
}

/** OVN's controller can leave out the key until the switch gets a port (observed in 26.09.90). No traffic needs it. */
function reportMissingKeys(zone: LoadedZone, changes: readonly PlannedRowChange[]): Finding[] {
  const rows = changes.flatMap((change) => findEmptySwitchWithoutKey(zone, change) ?? []).map(switchRef);
  if (rows.length === 0) return [];
  const text = `the controller of zone ${zone.name} has not set the tunnel key of ${formatCountedNoun(rows.length, "transit switch", "transit switches")} without ports (${formatNameList(rows.map(({ name }) => name))}); no traffic is affected`;
  return [{ zone: zone.name, severity: "note", pending: [], text, rows, key: ["tunnel-keys"], fix: [] }];
}

/** Describes the write conflict that the zone's controller has published, if any. */
function describeConflict({ view, liveness }: LoadedZone): string | undefined {
  // OVN's controller does not remove the key when it takes over.
  if (liveness.activeController !== "ovn-ic-tools") return undefined;
  const item = WRITE_CONFLICT_KEY.get(view.nb.NB_Global.first());
  return item
    ? `delays a repair, because another client keeps deleting or changing its rows (${item})`
    : undefined;
}

/**
 * Suggests restarting the controller after a cluster was rebuilt. OVN's clients and relays remember the log
 * index of a cluster, and reject a rebuilt one whose index is lower.
 */
function restartAfterRebuildFix(zone: string): Fix {
  const condition = 'the controller logs "stale data" after a cluster was rebuilt';
  return restartControllerFix(zone, condition, "any relays have been restarted");
}

/** Describes a change and its reason, without the name of the reconciler. */
function describeChange({ action, table, name, why = "" }: PlannedRowChange): string {
  const reason = why
    .replace(/^[a-z-]+: /, "")
    .split(" ")
    .map(normalizeRouteName)
    .join(" ");
  // Omit the row's name if the reason already contains it. For a route, compare only the prefix, because the
  // reason names the original route, which can have another next hop.
  const [subject = ""] = name.split(" via ");
  const isNamed = ` ${reason} `.includes(` ${subject} `);
  return `${action} ${table}${isNamed ? "" : ` ${name}`} (${reason})`;
}
