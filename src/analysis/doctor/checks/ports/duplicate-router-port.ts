import { extraSwitchPortFixes } from "#analysis/doctor/facts/ports/extra-switch-ports";
import { defineCheck } from "#analysis/doctor/model/check";
import { showRowFix } from "#analysis/fixes/fixes";
import {
  listAttachedTransitSwitches,
  listTransitPorts,
  routerPortRef,
  switchPortRef,
} from "#core/model/index";

export const duplicateRouterPort = defineCheck({
  code: "IC0411",
  name: "duplicate-router-port",
  subject: "interconnection",
  severity: "warning",
  title: "a router has multiple ports on the same transit switch",
  requires: "inferred-ic",
  *findIn({ name: zone, view }) {
    for (const router of view.nb.Logical_Router) {
      for (const transitSwitch of listAttachedTransitSwitches(view, router._uuid)) {
        const ports = listTransitPorts(view, router, transitSwitch);
        const routerPorts = [...new Set(ports.map(({ routerPort }) => routerPort))];
        for (const routerPort of routerPorts) {
          const switchPorts = view.nbIndexes.switchPortByRouterPort.find(routerPort.name);
          if (switchPorts.length < 2) continue;
          yield {
            zone,
            text: `port ${routerPort.name} of router ${router.name} is connected to more than one switch port: ${switchPorts
              .map(({ name }) => name)
              .sort()
              .join(", ")}`,
            rows: [...switchPorts.map(switchPortRef), routerPortRef(routerPort)],
            fix: extraSwitchPortFixes(zone, view, routerPort.name),
          };
        }
        if (routerPorts.length < 2) continue;
        const rows = routerPorts.map(routerPortRef);
        yield {
          zone,
          text: `router ${router.name} has ${rows.length} ports on ${transitSwitch}: ${rows.map(({ name }) => name).join(", ")}`,
          rows,
          // Any of the ports can carry traffic, whatever its binding shows, so no command deletes one.
          fix: rows.map((row) => showRowFix(zone, row)),
        };
      }
    }
  },
});
