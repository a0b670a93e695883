/**
 * Decides which chassis a remote port is bound to. The `remote-chassis` and `gateway-moves` reconcilers share this
 * rule, so that a failover changes only the bindings that the scheduler maintains.
 */
import { isRemoteChassis } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { findMarkedTransitSwitch, isIcNbManagedPort } from "#core/model/index";
import type { PortBinding as IcPortBinding } from "#core/schema/ic-sb";
import { REQUESTED_CHASSIS_OPTION, TRANSIT_SWITCH_PORT_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import type { Chassis, PortBinding } from "#core/schema/sb";

/** Checks whether northd has set a binding's type to `remote`. Until then, the binding belongs to another port. */
export function isRemoteBinding(southbound: PortBinding | null | undefined): southbound is PortBinding {
  return southbound?.type === "remote";
}

/**
 * Checks whether the gateway of an IC-SB port selects the chassis of the remote SB binding with the same name.
 *
 * If the NB replica has a switch port with that name, the port must be the unpinned import of the IC-SB port. Without
 * such a switch port, IC-SB alone decides, because a failover must work while NB is unreachable.
 */
export function followsGateway(view: ZoneView, binding: IcPortBinding): boolean {
  const name = binding.logical_port;
  if (view.isOwnRow(binding) || isIcNbManagedPort(view, name, binding)) return false;
  const port = view.nbIndexes.switchPortByName.get(name);
  if (port === undefined) return true;
  return (
    port.type === "remote" &&
    !isPinned(port) &&
    findMarkedTransitSwitch(view, port) === binding.transit_switch
  );
}

/** Checks whether the CMS or IC-NB selects the chassis of a remote port, instead of the port's gateway. */
export function isPinned(port: LogicalSwitchPort | PortBinding | undefined): boolean {
  return REQUESTED_CHASSIS_OPTION.has(port) || TRANSIT_SWITCH_PORT_OPTION.has(port);
}

/**
 * Finds the SB chassis for the gateway of a remote port.
 *
 * @returns null if the port has no gateway, or if the gateway is not in the same zone as the port; undefined
 * if SB has no chassis for the gateway yet.
 */
export function findRemoteChassis(view: ZoneView, binding: IcPortBinding): Chassis | null | undefined {
  if (binding.gateway === "") return null;
  const gateway = view.icSbIndexes.gatewayByName.get(binding.gateway);
  if (gateway === undefined) return undefined;
  if (gateway.availability_zone !== binding.availability_zone) return null;
  const chassis = view.sbIndexes.chassisByName.get(binding.gateway);
  return chassis === undefined || isRemoteChassis(chassis) ? chassis : null;
}
