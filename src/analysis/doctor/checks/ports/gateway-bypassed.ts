import { defineCheck } from "#analysis/doctor/model/check";
import { createFaultId } from "#core/model/diagnostics/faults";
import { chassisRef } from "#core/model/index";
import { suggestArgv } from "#core/util/suggested-commands";
import { groupPortsByBypassedGateway } from "#deployment/gateways/bypassed-gateways";

export const gatewayBypassed = defineCheck({
  code: "IC0420",
  name: "gateway-bypassed",
  subject: "interconnection",
  severity: "warning",
  degrades: "redundancy-lost",
  title: "a lower-ranked gateway holds a transit port",
  requires: ["icSb"],
  stage: "gateways",
  // A lower-priority gateway also holds the port briefly after an undrain or a change of priorities, so allow
  // time for the port to move.
  awaits: "gateways",
  inChange: { validation: "skip" },
  *findIn({ name: zone, view }) {
    for (const [name, [port, ...others]] of groupPortsByBypassedGateway(view)) {
      const chassis = view.sbIndexes.chassisByName.get(name);
      if (chassis === undefined || port === undefined) continue;
      const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
      yield {
        zone,
        text: `gateway ${name} is down or unreachable: port ${port.name}${more} is on ${port.gateways.active}, which ranks lower`,
        rows: [chassisRef(chassis)],
        causedBy: [createFaultId("gateway-not-working", zone, name)],
        fix: [{ zone: null, argv: suggestArgv("status", "--probe") }],
      };
    }
  },
});
