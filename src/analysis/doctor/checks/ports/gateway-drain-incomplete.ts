import { defineCheck } from "#analysis/doctor/model/check";
import { asAlternative } from "#analysis/fixes/fixes";
import type { ChangeFinding, SimulatedChange } from "#analysis/fixes/simulated-change";
import { hasGatewayDrainRecord, nbGlobalRef } from "#core/model/index";
import { suggestArgv, suggestCommand } from "#core/util/suggested-commands";
import { listGatewayDrains } from "#deployment/gateways/gateway-drains";

export const gatewayDrainIncomplete = defineCheck({
  code: "IC0418",
  name: "gateway-drain-incomplete",
  subject: "interconnection",
  severity: "warning",
  degrades: "failure-foreseeable",
  title: "a drained gateway is still active, or has the highest priority on a port",
  requires: [],
  stage: "gateways",
  inChange: { find: findDrainedGatewayUses },
  *findIn(zone, _planned, deployment) {
    for (const { name, state, ports } of listGatewayDrains(deployment, zone)) {
      // Check IC0416 reports an outdated binding in IC-SB or in another zone.
      if (state !== "reverted" && state !== "still-active") continue;
      const fix = (verb: string, condition: string) => ({
        zone: null,
        argv: suggestArgv("gateway", verb, name),
        condition,
      });
      const more = ports.length > 1 ? ` and ${ports.length - 1} more` : "";
      const finding =
        state === "reverted"
          ? `gateway ${name} is drained, but has the highest priority`
          : `drain incomplete: gateway ${name} is still active`;
      yield {
        zone: zone.name,
        text: `${finding} on port ${ports[0]}${more}; do not shut down ${name}`,
        rows: [nbGlobalRef(zone.view)],
        key: [name],
        fix: [
          fix("drain", `${name} should stay drained`),
          asAlternative(fix("undrain", `${name} is back in service`)),
        ],
      };
    }
  },
});

/** Reports the transit ports that a change makes active on a drained gateway. */
function findDrainedGatewayUses({ current, after, diff, isIcOnly }: SimulatedChange): ChangeFinding[] {
  const bound = [...diff.added.values()].flatMap(({ kind, name, location }) =>
    kind === "gateway" && location !== undefined ? { name, chassis: location } : [],
  );
  const pinned = [...after.ic.icNb.Transit_Router_Port].filter(
    ({ name, chassis }) => current.ic.icNbIndexes.transitRouterPortByName.get(name)?.chassis !== chassis,
  );
  const chassisByPort = new Map([...bound, ...pinned].map(({ name, chassis }) => [name, chassis]));
  return [...after.loadedZones.values()].flatMap(({ name: zone, view }) =>
    [...chassisByPort]
      .filter(([, chassis]) => hasGatewayDrainRecord(view, chassis))
      .map(([port, chassis]) => ({
        zone,
        text: `port ${port} would become active on drained gateway ${chassis}`,
        // A drained gateway must not prevent the recovery of the IC databases.
        severity: isIcOnly ? "warning" : "error",
        key: [chassis, port],
        rows: [],
        hints: [
          `choose another gateway; if ${chassis} can return to service, run ${suggestCommand("gateway", "undrain", chassis)}`,
        ],
      })),
  );
}
