import { nbctlFix } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";
import { listAttachedTransitSwitches, listTransitPorts, routerPortRef } from "#core/model/index";

/**
 * If a router has several ports on one transit switch, OVN's ovn-ic learns a copy of each route for every
 * port.
 */
export const duplicateRouterPort: ZoneCheck = {
  code: "IC0411",
  name: "duplicate-router-port",
  severity: "warning",
  title: "a router has multiple ports on the same transit switch",
  *findIn({ name: zone, view }) {
    for (const router of view.nb.Logical_Router) {
      for (const transitSwitch of listAttachedTransitSwitches(view, router._uuid)) {
        const [first, ...others] = listTransitPorts(view, router, transitSwitch);
        if (first === undefined || others.length === 0) continue;
        const all = [first, ...others].map(({ routerPort }) => routerPort);
        yield {
          zone,
          text: `router ${router.name} has ${all.length} ports on ${transitSwitch}: ${all.map(({ name }) => name).join(", ")}`,
          rows: all.map(routerPortRef),
          fix: others.map(({ binding, routerPort }) => ({
            ...nbctlFix(zone, ["lsp-del", binding.logical_port, "--", "lrp-del", routerPort.name]),
            condition: "the extra port is not needed",
          })),
        };
      }
    }
  },
};
