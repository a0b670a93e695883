import { listUnregisteredGateways } from "#analysis/doctor/facts/gateways/gateways";
import { defineCheck } from "#analysis/doctor/model/check";
import { restartControllerFix, syncOnceFix } from "#analysis/fixes/fixes";
import { createLagId, createMissingGatewayId } from "#core/model/diagnostics/faults";
import { findRedirectChassis } from "#core/model/gateways/chassis";
import { chassisRef, nbGlobalRef } from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";
import { formatCountedNoun } from "#core/util/counted-noun";
import { findConnectedRouterPort } from "#deployment/ports/resolved-ports";
import type { LoadedZone } from "#deployment/state/deployment-state";

/** A controller that registers ports but no gateways is probably connected to another zone's SB. */
export const gatewayNotRegistered = defineCheck({
  code: "IC0107",
  name: "gateway-not-registered",
  subject: "interconnection",
  severity: "error",
  awaits: "controller",
  confirmedBy: "broken",
  title: "a zone's gateways are not registered in IC-SB",
  *findIn(zone) {
    const { name, view } = zone;
    const [first, ...others] = listUnregisteredGateways(zone);
    if (first === undefined) return;
    const more = others.length === 0 ? "" : ` (and ${formatCountedNoun(others.length, "more gateway")})`;
    const port = findPortRegisteredWithoutSb(zone);
    const start = `zone ${name} is unreachable: `;
    yield {
      zone: name,
      text:
        port === undefined
          ? `${start}gateway ${first.name}${more} is not registered; the controller is stopped or uses another zone's databases`
          : `${start}the controller registered port ${port.logical_port} but not gateway ${first.name}${more}; it may be using another zone's SB`,
      rows: [chassisRef(first), nbGlobalRef(view)],
      key: [],
      faults: [
        createLagId(name),
        ...[first, ...others].map((gateway) => createMissingGatewayId(gateway.name)),
      ],
      fix:
        port === undefined
          ? [syncOnceFix(name)]
          : [restartControllerFix(name, "--ovnnb-db and --ovnsb-db now point to this zone's databases")],
    };
  },
});

/** Finds a port that is bound to a chassis in the zone's SB but has no address or gateway in IC-SB. */
function findPortRegisteredWithoutSb({ row, view }: LoadedZone): PortBinding | undefined {
  return view.icSbIndexes.portByZone.find(row?._uuid).find((port) => {
    const routerPort = findConnectedRouterPort(view, port.logical_port);
    const bound = routerPort && findRedirectChassis(view, routerPort.name);
    return port.address === "" && port.gateway === "" && bound !== undefined;
  });
}
