/** Compares the simulated port bindings with the real ones, in the columns that a trace reads. */
import type { ZoneView } from "#core/model/index";
import { getDatapathNbUuid } from "#core/model/index";
import { getBoundChassisUuid } from "#core/model/tables/bound-chassis";
import type { PortBinding } from "#core/schema/sb";
import { RECONCILERS } from "#core/sync/reconcilers/index";
import { getTunnelKeys } from "#deployment/gateways/tunnels";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { EditStep } from "#operations/index";
import type { SimulatedDeployment } from "#operations/pipeline/index";
import { convergeAfterSteps } from "#operations/pipeline/plan/plan-change";

/** The descriptions of bindings, by `ZONE/PORT`. */
export type Bindings = ReadonlyMap<string, string>;

export function describeBindings({ loadedZones }: DeploymentState): Bindings {
  return new Map(
    [...loadedZones].flatMap(([zone, { view }]) =>
      Array.from(
        view.sb.Port_Binding,
        (row) => [`${zone}/${row.logical_port}`, describeBinding(view, row)] as const,
      ),
    ),
  );
}

/** Simulates the steps of a change as its plan does. */
export async function simulateSteps(
  simulation: SimulatedDeployment,
  steps: readonly EditStep[],
): Promise<void> {
  for (const { edit } of steps) await simulation.apply(edit);
  await convergeAfterSteps(simulation, steps, RECONCILERS);
}

/** Lists the bindings that differ, including those that only one side has. */
export function listDifferingPorts(left: Bindings, right: Bindings): string[] {
  return [...new Set([...left.keys(), ...right.keys()])].filter((port) => left.get(port) !== right.get(port));
}

function describeBinding(view: ZoneView, binding: PortBinding): string {
  const { nb, sb } = view;
  const datapath = sb.Datapath_Binding.follow(binding.datapath);
  const parent = [...nb.Logical_Switch, ...nb.Logical_Router].find(
    ({ _uuid }) => datapath !== undefined && _uuid === getDatapathNbUuid(datapath),
  );
  const encap = sb.Encap.follow(binding.encap);
  return [
    `type=${binding.type}`,
    `datapath=${parent?.name}`,
    `chassis=${sb.Chassis.follow(getBoundChassisUuid(binding))?.name ?? ""}`,
    `encap=${encap?.ip ?? ""}`,
    `keys=${describeKeys(view, binding)}`,
  ].join(" ");
}

/** The value of a new key is arbitrary. A trace only checks that all zones use the keys of IC-SB. */
function describeKeys(view: ZoneView, binding: PortBinding): string {
  const published = view.icSbIndexes.portByName.get(binding.logical_port);
  if (published === undefined) return "local";
  const datapath = [...view.icSb.Datapath_Binding].find(
    (row) => row.transit_switch === published.transit_switch,
  );
  const { datapathKey, portKey } = getTunnelKeys(view, binding);
  return datapathKey === Number(datapath?.tunnel_key) && portKey === Number(published.tunnel_key)
    ? "published"
    : "other";
}
