import { defineCheck } from "#analysis/doctor/framework/check";
import { icNbctlFix } from "#analysis/fixes/fixes";
import { listDeclaredPorts } from "#deployment/resolved-ports";

/**
 * A transit router port is bound by the zone that owns the port's chassis. If the chassis was deleted or the
 * chassis name is misspelled, no zone binds the port.
 */
export const transitRouterPortUnbound = defineCheck({
  code: "IC0413",
  name: "transit-router-port-unbound",
  subject: "interconnection",
  severity: "error",
  title: "a transit router port is not bound in any zone",
  requires: ["icNb", "icSb"],
  *find(deployment) {
    for (const { name, kind, transit: router, binding, declaration, pinnedTo } of listDeclaredPorts(
      deployment,
    )) {
      if (kind !== "Transit_Router_Port" || declaration === undefined || binding !== undefined) continue;
      const why = pinnedTo === null ? "no chassis is set" : `no registered zone has chassis ${pinnedTo}`;
      yield {
        zone: null,
        text: `port ${name} of transit router ${router} is not bound in any zone: ${why}`,
        rows: [{ database: "icNb", table: kind, uuid: declaration._uuid, name }],
        fix: [
          { ...icNbctlFix("set", "Transit_Router_Port", name, "chassis=CHASSIS"), placeholders: ["CHASSIS"] },
        ],
      };
    }
  },
});
