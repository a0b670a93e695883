import type { ZoneView } from "#core/model/index";
import { getBoundChassisUuid } from "#core/model/tables/bound-chassis";
import { isMonitorOffline } from "#core/model/tables/southbound-enumerations";
import type { ServiceMonitor } from "#core/schema/ic-sb";
import { backendKey, getMonitorIndexes } from "./tables.ts";

/**
 * Checks whether a request is for a local port that has been bound, and is now unbound or deleted. No
 * chassis probes such a port, so its last status would remain forever.
 *
 * The SB monitor's `chassis_name` shows that the port has been bound. northd and OVN's controller delete their
 * monitors with the port; a status in the request then shows it. The same holds from 26.03.4 and 26.09.1, whose northd
 * clears `chassis_name` and marks its own monitor offline.
 */
export function isBackendStopped(view: ZoneView, request: ServiceMonitor): boolean {
  if (request.target_availability_zone !== view.zoneName) return false;
  if (getBoundChassisUuid(view.sbIndexes.portByName.get(request.logical_port)) !== undefined) return false;
  const monitors = getMonitorIndexes(view).sbMonitorByBackend.find(backendKey(request));
  const local = monitors.filter(({ remote }) => !remote);
  const wasProbed = request.status !== null;
  return local.length === 0
    ? wasProbed
    : local.some((row) => row.chassis_name !== "" || (wasProbed && isMonitorOffline(row)));
}
