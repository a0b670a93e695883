import { nbctlFix, setGatewayFix, uniqueNameOrUuid } from "#core/diagnostics/fixes";
import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";

export const portOnGatewayRouter = defineDiagnosticCheck({
  code: "IC0406",
  name: "port-on-gateway-router",
  severity: "error",
  title: "a gateway router is attached to a transit switch",
  reasons: ["gateway-router"],
  fix: ({ decidedBy }, zone) => {
    const router = zone.view.nbIndexes.routerByPort.get(decidedBy?.uuid ?? "");
    const free =
      router === undefined
        ? []
        : [
            nbctlFix(zone.name, [
              "remove",
              "Logical_Router",
              uniqueNameOrUuid(router, zone.view.nb.Logical_Router),
              "options",
              "chassis",
            ]),
          ];
    return [...free, setGatewayFix(zone, decidedBy)];
  },
});
