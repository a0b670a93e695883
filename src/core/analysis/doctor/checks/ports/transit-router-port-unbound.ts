import type { FleetCheck } from "#core/analysis/doctor/framework/check";
import { icNbctlFix } from "#core/analysis/fixes/fixes";

/**
 * A transit router port is bound by the zone that owns the port's chassis. If the chassis was deleted or the
 * chassis name is misspelled, no zone binds the port.
 */
export const transitRouterPortUnbound: FleetCheck = {
  code: "IC0413",
  name: "transit-router-port-unbound",
  severity: "error",
  title: "a transit router port is not bound in any zone",
  requires: ["icNb", "icSb"],
  *find({ ic }) {
    for (const { _uuid: uuid, name, chassis } of ic.icNb.Transit_Router_Port) {
      if (ic.icSbIndexes.portByName.has(name)) continue;
      const router = ic.icNbIndexes.transitRouterByPort.get(uuid)?.name ?? "?";
      const why = chassis === "" ? "no chassis is set" : `no registered zone has chassis ${chassis}`;
      yield {
        zone: null,
        text: `port ${name} of transit router ${router} is not bound in any zone: ${why}`,
        rows: [{ database: "icNb", table: "Transit_Router_Port", uuid, name }],
        fix: [
          { ...icNbctlFix("set", "Transit_Router_Port", name, "chassis=CHASSIS"), placeholders: ["CHASSIS"] },
        ],
      };
    }
  },
};
