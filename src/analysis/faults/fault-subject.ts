/** Decides whether a fault is one of the interconnection or of a tenant. */

import type { Fault } from "#core/model/diagnostics/faults";
import type { RowRef, ZoneView } from "#core/model/index";
import { findOutputPort } from "#core/model/routing/next-hops";
import { findMarkedTransitSwitch, isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { FindingSubject } from "../fixes/finding.ts";
import { FAULT_CATALOG } from "./catalog.ts";

export function getFaultSubject({ loadedZones }: DeploymentState, { cause, row }: Fault): FindingSubject {
  const entry = FAULT_CATALOG[cause];
  if (entry.verdict !== "broken") return "tenant";
  if (entry.subject !== "by-row") return entry.subject;
  if (row === undefined) return "tenant";
  const isShared =
    row.database !== "nb" || [...loadedZones.values()].some(({ view }) => isTransitRow(view, row));
  return isShared ? "interconnection" : "tenant";
}

/**
 * Checks whether an NB row is a transit switch, either half of a transit port, its router, or a route through it.
 * The port of a VM belongs to its tenant.
 */
function isTransitRow(view: ZoneView, { table, uuid }: RowRef): boolean {
  const { nb, nbIndexes } = view;
  switch (table) {
    case "Logical_Switch":
      return TRANSIT_SWITCH_KEY.has(nb.Logical_Switch.get(uuid));
    case "Logical_Switch_Port": {
      const port = nb.Logical_Switch_Port.get(uuid);
      return port !== undefined && port.type !== "" && findMarkedTransitSwitch(view, port) !== undefined;
    }
    case "Logical_Router_Port":
      return nbIndexes.routerByPort
        .find(uuid)
        .some((router) => listInterconnectionPorts(view, router).some(({ _uuid }) => _uuid === uuid));
    case "Logical_Router": {
      const router = nb.Logical_Router.get(uuid);
      return router !== undefined && listInterconnectionPorts(view, router).length > 0;
    }
    case "Logical_Router_Static_Route": {
      const route = nb.Logical_Router_Static_Route.get(uuid);
      return nbIndexes.routersByRoute
        .find(uuid)
        .some(
          (router) => route !== undefined && isOnTransitSwitch(view, findOutputPort(view, router, route)),
        );
    }
    default:
      return false;
  }
}
