import { defineStaleRowCheck } from "#core/analysis/doctor/framework/stale-row-check";
import { deleteRouterFix } from "#core/analysis/fixes/automatic-fixes";

export const routerStale = defineStaleRowCheck({
  code: "IC0707",
  name: "router-stale",
  severity: "warning",
  title: "a logical router remains after its transit router was deleted",
  table: "Logical_Router",
  what: "logical router",
  why: "left by a deleted transit router",
  remove: ({ uuid }, { name, view }) => {
    const row = view.nb.Logical_Router.get(uuid);
    if (row === undefined) return [];
    const fix = deleteRouterFix(name, row);
    const isEmpty = [row.ports, row.static_routes, row.policies, row.nat].every(({ length }) => length === 0);
    return [
      isEmpty ? fix : { ...fix, condition: "its ports, routes, policies and NAT rules are no longer needed" },
    ];
  },
});
