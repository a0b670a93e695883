import type { ZoneCheck } from "#core/doctor/framework/check";
import { listGatewayDrains } from "#core/doctor/shared/gateway-drains";
import { nbGlobalRef } from "#core/model/index";

export const gatewayDrainReverted: ZoneCheck = {
  code: "IC0418",
  name: "gateway-drain-reverted",
  severity: "warning",
  title: "a drained gateway has the highest priority on a transit port again",
  *findIn({ name: zone, view }) {
    for (const { name, state, ports } of listGatewayDrains(view)) {
      if (state !== "reverted") continue;
      const fix = (verb: string, condition: string) => ({
        zone: null,
        argv: ["ovn-icctl", "gateway", verb, name],
        condition,
      });
      const more = ports.length > 1 ? ` and ${ports.length - 1} more` : "";
      yield {
        zone,
        text: `drain reverted: gateway ${name} has the highest priority again on port ${ports[0]}${more}`,
        rows: [nbGlobalRef(view)],
        key: name,
        fix: [fix("drain", `${name} should stay drained`), fix("undrain", `${name} is back in service`)],
      };
    }
  },
};
