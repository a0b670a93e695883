/** Looks up fixture rows, and fails if they are missing. */
import type { ZoneView } from "#core/model/zone/zone-view";
import { fixtureUuid } from "#test/harness/memory/memory-zone";

export function required<R>(row: R | undefined): R {
  if (row === undefined) throw new Error("the fixture lacks a row");
  return row;
}

export function getRouter(view: ZoneView, label: string) {
  return required(view.nb.Logical_Router.get(fixtureUuid("nb", "Logical_Router", label)));
}

export function getRouterPort(view: ZoneView, name: string) {
  return required(view.nbIndexes.routerPortByName.get(name));
}

export function getSwitch(view: ZoneView, label: string) {
  return required(view.nb.Logical_Switch.get(fixtureUuid("nb", "Logical_Switch", label)));
}

export function getSwitchPort(view: ZoneView, name: string) {
  return required(view.nbIndexes.switchPortByName.get(name));
}
