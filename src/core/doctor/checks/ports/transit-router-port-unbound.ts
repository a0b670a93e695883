import { icNbctlFix } from "#core/diagnostics/fixes";
import type { FleetCheck } from "#core/doctor/framework/check";

/** The zone that has the chassis makes the port: a chassis that is gone, or misspelt, is in none. */
export const transitRouterPortUnbound: FleetCheck = {
  code: "IC0413",
  name: "transit-router-port-unbound",
  severity: "error",
  title: "a port of a transit router is in no zone",
  requires: ["icNb", "icSb"],
  *find({ ic }) {
    for (const { _uuid: uuid, name, chassis } of ic.icNb.Transit_Router_Port) {
      if (ic.icSbIndexes.portByName.has(name)) continue;
      const router = ic.icNbIndexes.transitRouterByPort.get(uuid)?.name ?? "?";
      const why = chassis === "" ? "it names no chassis" : `no zone that takes part has a chassis ${chassis}`;
      yield {
        zone: null,
        text: `port ${name} of transit router ${router} is in no zone: ${why}`,
        rows: [{ database: "icNb", table: "Transit_Router_Port", uuid, name }],
        fix: [
          { ...icNbctlFix("set", "Transit_Router_Port", name, "chassis=CHASSIS"), placeholders: ["CHASSIS"] },
        ],
      };
    }
  },
};
