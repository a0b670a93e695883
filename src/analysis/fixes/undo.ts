/** The command that undoes a change since a baseline. */

import type { RowRef, ZoneView } from "#core/model/index";
import { isAggregateRoute, isLearnedRoute } from "#core/model/index";
import { LEARNED_ADDRESS_SET_KEY, TRANSIT_ROUTER_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import { selectDistinct } from "#core/util/group-by";
import type { Fix } from "#core/util/problem";
import type { NbWrite } from "./nb-writes.ts";
import { formatNbctlArgv } from "./nb-writes.ts";

/** Builds the command that makes the writes in one transaction. It has no edit, so `doctor --fix` never runs it. */
export function undoFix(zone: string | null, writes: readonly NbWrite[]): Fix {
  const distinct = selectDistinct(writes, ({ record, column, key }) => `${record} ${column} ${key}`);
  // `add` must precede `remove`, because `ovn-nbctl` checks the minimum size of a set after each write.
  const sorted = distinct.toSorted((left, right) => left.words.join().localeCompare(right.words.join()));
  return { zone, argv: formatNbctlArgv(sorted), isUndo: true, condition: "the change was a mistake" };
}

/** Checks whether `undoFix` has built a command. */
export function isUndoFix({ isUndo }: Fix): boolean {
  return isUndo === true;
}

/** Checks whether the zone's controller maintains a row of NB, and would therefore overwrite an undo. */
export function isControllerRow({ nb, icNbIndexes }: ZoneView, { uuid }: RowRef): boolean {
  const route = nb.Logical_Router_Static_Route.get(uuid);
  if (route !== undefined) return isLearnedRoute(route) || isAggregateRoute(route);
  const port = nb.Logical_Switch_Port.get(uuid);
  if (port !== undefined) return port.type === "remote" || icNbIndexes.transitSwitchPortByName.has(port.name);
  return (
    TRANSIT_SWITCH_KEY.has(nb.Logical_Switch.get(uuid)) ||
    TRANSIT_ROUTER_OPTION.has(nb.Logical_Router.get(uuid) ?? nb.Logical_Router_Port.get(uuid)) ||
    LEARNED_ADDRESS_SET_KEY.get(nb.Address_Set.get(uuid))
  );
}
