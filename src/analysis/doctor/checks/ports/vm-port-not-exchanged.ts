import { defineCheck } from "#analysis/doctor/model/check";
import { createFaultId } from "#core/model/diagnostics/faults";
import type { ZoneView } from "#core/model/index";
import { switchPortRef } from "#core/model/index";
import { listTransitSwitchPorts } from "#core/model/transit/transit-ports";
import { ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import { isUndeclaredVmPort } from "#deployment/ports/switch-links";

export const vmPortNotExchanged = defineCheck({
  code: "IC0421",
  name: "vm-port-not-exchanged",
  subject: "tenant",
  severity: "note",
  title: "a VM port on a transit switch exists only in its own zone",
  requires: "inferred-ic",
  *findIn({ name: zone, view }) {
    for (const { name } of view.icNb.Transit_Switch)
      for (const port of listTransitSwitchPorts(view, name).filter((own) => isVmPort(view, own)))
        yield {
          zone,
          text: `VM port ${port.name} was added directly to transit switch ${name}, so other zones cannot reach it`,
          rows: [switchPortRef(port)],
          faults: [createFaultId("no-neighbor", zone, port._uuid)],
          fix: [],
        };
  },
});

/** A port that names a router port has only lost its type, which IC0414 reports. */
function isVmPort({ nbIndexes }: ZoneView, port: LogicalSwitchPort): boolean {
  return isUndeclaredVmPort(port) && !nbIndexes.routerPortByName.has(ROUTER_PORT_OPTION.get(port));
}
