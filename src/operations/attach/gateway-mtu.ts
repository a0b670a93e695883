/** Chooses `gateway_mtu` for a new port. Without the option, the port would lose large packets silently. */
import { joinKey } from "#core/model/index";
import { GATEWAY_MTU_OPTION } from "#core/schema/keys/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listLocalRouterPorts } from "./local-ports.ts";

/**
 * Returns the `gateway_mtu` that all readable router ports of a transit switch have. The result is undefined if the
 * values differ, if a port lacks the option, or if the switch has no port.
 *
 * @param ignored the router ports that do not count, because they copy the result. Default: none.
 */
export function findAgreedMtu(
  { loadedZones }: DeploymentState,
  transitSwitch: string,
  ignored: readonly { readonly zone: string; readonly name: string }[] = [],
): string | undefined {
  const keys = new Set(ignored.map(({ zone, name }) => joinKey(zone, name)));
  const values = new Set(
    [...loadedZones.values()].flatMap(({ name: zone, view }) =>
      listLocalRouterPorts(view, transitSwitch)
        .filter(({ name }) => !keys.has(joinKey(zone, name)))
        .map((port) => GATEWAY_MTU_OPTION.get(port)),
    ),
  );
  return values.size === 1 ? [...values][0] : undefined;
}
