import type { ZoneView } from "#core/model/index";
import { hasGatewayChassis } from "#core/model/index";
import type { LogicalRouterPort } from "#core/schema/nb";

/**
 * Returns the gateway ports that are connected to neither a switch nor a peer. Deleting a transit switch or its
 * switch port leaves such a port behind.
 */
export function listDisconnectedGatewayPorts({ nb, nbIndexes }: ZoneView): LogicalRouterPort[] {
  return [...nb.Logical_Router_Port].filter(
    (port) =>
      hasGatewayChassis(port) && port.peer === null && !nbIndexes.switchPortByRouterPort.has(port.name),
  );
}
