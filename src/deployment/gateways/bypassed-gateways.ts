/** Finds the gateways that OVN cannot reach, because a lower-ranked gateway holds one of their ports. */

import { listBypassedGateways, resolvePortGateways } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { groupByKeys, joinKey, memoizeByIdentity } from "#core/model/index";
import { selectDistinct } from "#core/util/group-by";
import type { ZoneComponent } from "../liveness/zone-components.ts";
import { listInterconnectionPorts } from "../ports/resolved-ports.ts";
import type { DeploymentDumps } from "../state/deployment-state.ts";
import { DeploymentState } from "../state/deployment-state.ts";

/** Groups the transit ports of a zone by the names of the gateways that they bypass. */
export function groupPortsByBypassedGateway(view: ZoneView) {
  const ports = [...view.nb.Logical_Router]
    .flatMap((router) => listInterconnectionPorts(view, router))
    .map((port) => ({ name: port.name, gateways: resolvePortGateways(view, port) }))
    .sort((left, right) => (left.name < right.name ? -1 : 1));
  return groupByKeys(ports, ({ gateways }) => listBypassedGateways(gateways).map(({ chassis }) => chassis));
}

const BYPASSED = { state: "not-working", cause: "impaired", text: "is down or unreachable" } as const;

/** Lists the bypassed gateways of all zones. SB still binds their VMs, and their ports that have no standby. */
export const listDownGateways = memoizeByIdentity(
  ({ dumps, loadedZones }: DeploymentState): readonly ZoneComponent[] =>
    dumps.downGateways ??
    [...loadedZones.values()].flatMap(({ name: zone, view }) =>
      [...groupPortsByBypassedGateway(view).keys()].map(
        (chassis) => ({ zone, kind: "gateway", chassis, liveness: BYPASSED }) as const,
      ),
    ),
);

/** Finds a bypassed gateway of one zone. The former zone of a moved gateway can still have a chassis with its name. */
export function findDownGateway(
  deployment: DeploymentState,
  zone: string,
  chassis: string,
): ZoneComponent | undefined {
  return listDownGateways(deployment).find((down) => down.zone === zone && down.chassis === chassis);
}

/** Returns a selection of routing domains with the gateways that `evidence`, which has other domains, shows to be down. */
export function inheritDownGateways(selection: DeploymentState, evidence: DeploymentState): DeploymentState {
  if (selection.scope === null) return selection;
  const all = [evidence, selection].flatMap((state) => listDownGateways(state.withOptionalIc()));
  const downGateways = selectDistinct(all, ({ zone, chassis }) => joinKey(zone, chassis ?? ""));
  return all.length === 0
    ? selection
    : new DeploymentState({ ...selection.dumps, downGateways }, selection.rows);
}

/** Returns the dumps for a derived state that omits or moves ports, so that its own rows do not show which gateways are down. */
export function keepDownGateways(deployment: DeploymentState): DeploymentDumps {
  return { ...deployment.dumps, downGateways: listDownGateways(deployment) };
}
