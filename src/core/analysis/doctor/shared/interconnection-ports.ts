import type { ZoneView } from "#core/model/index";
import { findTransitSwitchOfRouterPort, listRouterPorts } from "#core/model/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";

/** Returns the ports that connect a router to a transit switch or to a transit router. */
export function listInterconnectionPorts(view: ZoneView, router: LogicalRouter): LogicalRouterPort[] {
  return listRouterPorts(view, router).filter((port) => {
    if (port.peer === null) return findTransitSwitchOfRouterPort(view, port) !== undefined;
    return view.nbIndexes.routerPortByName.get(port.peer)?.options.has("interconn-tr") === true;
  });
}
