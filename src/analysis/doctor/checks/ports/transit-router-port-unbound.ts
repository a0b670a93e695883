import { defineCheck } from "#analysis/doctor/framework/check";
import { icNbctlFix } from "#analysis/fixes/fixes";
import { findLostChassisFault } from "#analysis/reachability/lost-attachments";
import { getFaultId } from "#core/model/faults";
import { listDeclaredPorts } from "#deployment/resolved-ports";

/**
 * A declared port is bound by the zone that owns the port's chassis. If the chassis was deleted or the
 * chassis name is misspelled, no zone binds the port.
 */
export const transitRouterPortUnbound = defineCheck({
  code: "IC0413",
  name: "transit-router-port-unbound",
  subject: "interconnection",
  severity: "error",
  title: "a declared port is not bound in any zone",
  requires: ["icNb", "icSb"],
  *find(deployment) {
    for (const port of listDeclaredPorts(deployment)) {
      const { name, kind, transit: router, binding, declaration, pinnedTo } = port;
      const lost = findLostChassisFault(deployment, port);
      const isUnregistered = kind === "Transit_Router_Port" && binding === undefined;
      if (declaration === undefined || (lost === null && !isUnregistered)) continue;
      const why = pinnedTo === null ? "no chassis is set" : `no registered zone has chassis ${pinnedTo}`;
      yield {
        zone: lost?.zone ?? null,
        text: lost?.text ?? `port ${name} of transit router ${router} is not bound in any zone: ${why}`,
        rows: [{ database: "icNb", table: kind, uuid: declaration._uuid, name }],
        faults: lost === null ? [] : [getFaultId(lost)],
        fix: [{ ...icNbctlFix("set", kind, name, "chassis=CHASSIS"), placeholders: ["CHASSIS"] }],
      };
    }
  },
});
