/** All planners, in the order of one pass, and the rows that they need. */

import type { Planner, Rules } from "../planning/index.ts";
import { addressSets } from "./address-sets.ts";
import { availabilityZone } from "./availability-zone.ts";
import { gateways } from "./gateways.ts";
import { northbound, southbound } from "./interconnection.ts";
import { gatewayMoves, newGateways } from "./ports/gateway-moves.ts";
import { portBindings } from "./ports/port-bindings.ts";
import { transitRouterPorts } from "./ports/transit-router-ports.ts";
import { transitSwitchPorts } from "./ports/transit-switch-ports.ts";
import { advertisedRoutes } from "./routes/advertised-routes.ts";
import { learnedRoutes } from "./routes/learned-routes.ts";
import { ROW_NEEDS } from "./row-needs.ts";
import { sequenceNumbers } from "./sequence-numbers.ts";
import { serviceMonitors } from "./service-monitors.ts";
import { transitRouters } from "./transit-routers.ts";
import { transitSwitches } from "./transit-switches.ts";

/** For what any controller does, C's too. */
export const PLANNERS: readonly Planner[] = [
  availabilityZone,
  gateways,
  transitSwitches,
  transitRouters,
  portBindings,
  transitSwitchPorts,
  transitRouterPorts,
  advertisedRoutes,
  learnedRoutes,
  serviceMonitors,
  addressSets,
  sequenceNumbers,
];

/** For controllers of ours, which note something for themselves, too. */
export const RULES: Rules = {
  planners: [...PLANNERS, northbound, southbound],
  needs: ROW_NEEDS,
  failover: { moves: gatewayMoves, gateways: newGateways },
};
