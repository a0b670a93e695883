/** Recognizes a zone's own gateways from Chassis rows alone, for callers that have no `ZoneView`. */

import { IS_INTERCONN_KEY, IS_REMOTE_KEY } from "../../schema/keys/index.ts";
import type { Chassis } from "../../schema/sb.ts";

/** Checks whether a chassis is marked as a gateway, and not as the copy of another zone's gateway. */
export function isLocalGateway(chassis: Pick<Chassis, "other_config">): boolean {
  return IS_INTERCONN_KEY.get(chassis) && !IS_REMOTE_KEY.get(chassis);
}

/** Returns the sorted names of the local gateways among `chassis`. */
export function listLocalGatewayNames(chassis: Iterable<Pick<Chassis, "name" | "other_config">>): string[] {
  const gateways = [...chassis].filter(isLocalGateway);
  return gateways.map(({ name }) => name).sort();
}
