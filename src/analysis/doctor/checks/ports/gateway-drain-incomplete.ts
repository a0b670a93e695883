import { defineCheck } from "#analysis/doctor/framework/check";
import { nbGlobalRef } from "#core/model/index";
import { suggestArgv } from "#core/util/suggested-commands";
import { listGatewayDrains } from "#deployment/gateway-drains";

export const gatewayDrainIncomplete = defineCheck({
  code: "IC0418",
  name: "gateway-drain-incomplete",
  subject: "interconnection",
  severity: "warning",
  degrades: "failure-foreseeable",
  title: "a drained gateway is still active, or has the highest priority again",
  stage: "gateways",
  *findIn({ name: zone, view }, _planned, deployment) {
    for (const { name, state, ports } of listGatewayDrains(deployment, view)) {
      // Check IC0416 reports an outdated binding in IC-SB or in another zone.
      if (state !== "reverted" && state !== "still-active") continue;
      const fix = (verb: string, condition: string) => ({
        zone: null,
        argv: suggestArgv("gateway", verb, name),
        condition,
      });
      const more = ports.length > 1 ? ` and ${ports.length - 1} more` : "";
      const problem =
        state === "reverted"
          ? `drain reverted: gateway ${name} has the highest priority again`
          : `drain incomplete: gateway ${name} is still active`;
      yield {
        zone,
        text: `${problem} on port ${ports[0]}${more}; do not shut down ${name}`,
        rows: [nbGlobalRef(view)],
        key: [name],
        fix: [fix("drain", `${name} should stay drained`), fix("undrain", `${name} is back in service`)],
      };
    }
  },
});
