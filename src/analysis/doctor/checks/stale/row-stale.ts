import { excludeLostSwitchRows } from "#analysis/doctor/facts/zones/lost-transit-switches";
import { defineCheck } from "#analysis/doctor/model/check";
import type { StaleRowKind } from "#analysis/doctor/reporting/stale-rows";
import { findStaleRows } from "#analysis/doctor/reporting/stale-rows";
import { deleteDatapathFix, deleteSwitchOrRouterFix } from "#analysis/fixes/automatic-fixes";
import { icSbctlFix, removeRouteFixes, showRowFix } from "#analysis/fixes/fixes";
import { isAggregateDiscardRow } from "#analysis/routing/aggregate-discards";

export const rowStale = defineCheck({
  code: "IC0704",
  name: "row-stale",
  subject: "interconnection",
  severity: "warning",
  title: "a row remains after its gateway, port, transit switch, transit router or aggregate was deleted",
  awaits: "controller",
  *findIn(zone, planned, deployment) {
    for (const kind of KINDS) yield* findStaleRows(kind, zone, planned, deployment);
  },
});

const KINDS: readonly StaleRowKind[] = [
  {
    table: "Gateway",
    what: "stale gateway",
    why: "in IC-SB",
    remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Gateway", uuid)],
  },
  {
    table: "Port_Binding",
    what: "stale port binding",
    why: "in IC-SB",
    filterRows: excludeLostSwitchRows,
    remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Port_Binding", uuid)],
  },
  {
    table: "Logical_Switch",
    what: "logical switch",
    why: "left by a deleted transit switch",
    remove: (stale, { name, view: { nb } }) => {
      const row = nb.Logical_Switch.get(stale.uuid);
      if (row === undefined) return [];
      // The switch still forwards the traffic of its local ports.
      if (row.ports.some((port) => nb.Logical_Switch_Port.get(port)?.type !== "remote"))
        return [showRowFix(name, stale)];
      const fix = deleteSwitchOrRouterFix(name, "Logical_Switch", row);
      return [row.acls.length === 0 ? fix : { ...fix, condition: "its ACLs are no longer needed" }];
    },
  },
  {
    table: "Logical_Router",
    what: "logical router",
    why: "left by a deleted transit router",
    remove: (stale, { name, view }) => {
      const row = view.nb.Logical_Router.get(stale.uuid);
      if (row === undefined) return [];
      const isEmpty = [row.ports, row.static_routes, row.policies, row.nat].every(
        ({ length }) => length === 0,
      );
      return [isEmpty ? deleteSwitchOrRouterFix(name, "Logical_Router", row) : showRowFix(name, stale)];
    },
  },
  {
    table: "Datapath_Binding",
    what: "stale datapath",
    why: "left by a deleted transit switch or router",
    isShared: true,
    remove: ({ uuid }, { view }) => {
      const row = view.icSb.Datapath_Binding.get(uuid);
      if (row === undefined) return [];
      const fix = deleteDatapathFix(row);
      const hasPorts = view.icSbIndexes.portBySwitch.has(row.transit_switch);
      return [hasPorts ? { ...fix, condition: "its ports are no longer needed" } : fix];
    },
  },
  {
    table: "Logical_Router_Static_Route",
    what: "stale discard route",
    why: "(the aggregate is no longer in effect)",
    filterRows: (rows, { view }) => rows.filter((row) => isAggregateDiscardRow(view, row)),
    remove: ({ uuid }, { name, view }) => removeRouteFixes(name, view, uuid),
  },
];
