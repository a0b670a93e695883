import { defineCheck } from "#analysis/doctor/model/check";
import { declareChassisFix } from "#analysis/fixes/gateway-fixes";
import { findDeclaredChassisFault } from "#analysis/reachability/index";
import { createMissingGatewayId, getFaultId } from "#core/model/diagnostics/faults";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";
import { listDeclaredPorts } from "#deployment/ports/resolved-ports";

/** A declared port is bound by the zone that owns its chassis, and other zones have tunnels only to gateways. */
export const transitRouterPortUnbound = defineCheck({
  code: "IC0413",
  name: "transit-router-port-unbound",
  subject: "interconnection",
  severity: "error",
  title: "a declared port is not bound to a gateway",
  *find(deployment) {
    for (const port of listDeclaredPorts(deployment)) {
      const { name, kind, transit: router, binding, declaration } = port;
      const fault = findDeclaredChassisFault(deployment, port);
      const isUnregistered = kind === "Transit_Router_Port" && binding === undefined;
      if (declaration === undefined || (fault === null && !isUnregistered)) continue;
      const needsChassis = !isPortInEveryZone(deployment.ic, name);
      const state = needsChassis ? "bound in any zone" : "registered in IC-SB, so no zone has it";
      yield {
        zone: fault?.zone ?? null,
        text: fault?.text ?? `port ${name} of transit router ${router} is not ${state}`,
        rows: [{ database: "icNb", table: kind, uuid: declaration._uuid, name }],
        faults: fault === null ? [] : [getFaultId(fault), createMissingGatewayId(declaration.chassis)],
        fix: needsChassis ? [declareChassisFix(kind, name)] : [],
      };
    }
  },
});
