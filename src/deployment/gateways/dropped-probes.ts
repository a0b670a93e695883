/** Reports the tunnels whose failure a rule in NB can hide, because it drops their probes. */

import type { Fault } from "#core/model/diagnostics/faults";
import { getFaultId } from "#core/model/diagnostics/faults";
import type { ObservedFault } from "#core/model/gateways/observed-fault";
import type { ActiveGateway, ObservedTunnel } from "./tunnel-observations.ts";

/**
 * Returns a fault for each tunnel that has a dismissed entry, and is not known to be down.
 *
 * @param findRule returns nothing if only faults drop the probes, such as disabled ports, which have their own findings
 */
export function deriveDroppedProbeFaults(
  tunnels: readonly ObservedTunnel[],
  findRule: (from: ActiveGateway, to: ActiveGateway) => Fault | undefined,
): ObservedFault[] {
  return tunnels.flatMap(({ gateways, ends: [near, far], state, dismissed }): ObservedFault[] => {
    if (state === "down") return [];
    const directions = dismissed.flatMap(({ reporter: from }) => {
      const to = from === near ? far : near;
      const rule = findRule(from, to);
      return rule === undefined ? [] : { from, to, rule };
    });
    const [first] = directions;
    if (first === undefined) return [];
    const coverage = state === "up" ? `is tested only from ${first.to.name}` : "is not tested";
    const text = [
      `the tunnel between gateways ${gateways.join(" and ")} ${coverage}, so a failure can go unreported`,
      ...directions.map(
        ({ from, rule }) => `the probes from ${from.name} fail in ${rule.zone}: ${rule.text}`,
      ),
    ].join("; ");
    const { zone } = first.rule;
    return [
      {
        kind: "probes-dropped",
        id: getFaultId({ cause: "tunnel-down", zone, text }),
        zone,
        suspects: directions.map(({ to }) => ({ zone: to.zone.name, gateway: to.name })),
        gateways,
        tunnels: [gateways],
        text,
        reasons: [],
        moves: [],
        causedBy: [],
      },
    ];
  });
}
