import { restartControllerFix, syncOnceFix } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";
import { listUnregisteredGateways } from "#core/doctor/shared/gateways";
import { nbGlobalRef } from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";
import type { LoadedZone } from "#core/state/fleet-state";
import { formatCountedNoun } from "#core/util/counted-noun";

/** One that does other things, and not that, has been told another southbound database. */
export const gatewayNotRegistered: ZoneCheck = {
  code: "IC0107",
  name: "gateway-not-registered",
  severity: "error",
  title: "no controller has made a zone's gateways known",
  *findIn(zone) {
    const { name, view } = zone;
    const [first, ...others] = listUnregisteredGateways(zone);
    if (first === undefined) return;
    const more = others.length === 0 ? "" : ` (and ${formatCountedNoun(others.length, "more gateway")})`;
    const port = findPortRegisteredWithoutSb(zone);
    const start = `no other zone can reach zone ${name}: `;
    yield {
      zone: name,
      text:
        port === undefined
          ? `${start}no controller has registered its gateway ${first.name}${more}. It has ended, or works with another zone's databases`
          : `${start}its controller has registered port ${port.logical_port} and not its gateway ${first.name}${more}, as if it had been told another zone's southbound database`,
      rows: [{ database: "sb", table: "Chassis", uuid: first._uuid, name: first.name }, nbGlobalRef(view)],
      fix:
        port === undefined
          ? [syncOnceFix(name)]
          : [
              {
                ...restartControllerFix(name),
                condition: "--ovnnb-db and --ovnsb-db are those of this zone",
              },
            ],
    };
  },
};

/** A port that has been registered by somebody who didn't see it in the southbound database, where it is. */
function findPortRegisteredWithoutSb({ row, view }: LoadedZone): PortBinding | undefined {
  return view.icSbIndexes.portByZone.find(row?._uuid ?? "").find((port) => {
    const routerPort = view.nbIndexes.switchPortByName.get(port.logical_port)?.options.get("router-port");
    const bound = view.sbIndexes.portByName.get(`cr-${routerPort}`)?.chassis ?? null;
    return port.address === "" && port.gateway === "" && bound !== null;
  });
}
