import { defineCheck } from "#analysis/doctor/framework/check";
import { deleteExtraSwitchPortFix, listExtraSwitchPorts } from "#analysis/doctor/shared/extra-switch-ports";
import { nbctlFix } from "#analysis/fixes/fixes";
import { nbCommand } from "#analysis/fixes/nb-writes";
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
        const distinct = new Map(ports.map((port) => [port.routerPort.name, port]));
        for (const [name, { routerPort }] of distinct) {
          const extra = listExtraSwitchPorts(view, name);
          if (extra.length === 0) continue;
          yield {
            zone,
            text: `port ${name} of router ${router.name} is connected to more than one switch port (extra: ${extra.map((port) => port.name).join(", ")})`,
            rows: [...extra.map(switchPortRef), routerPortRef(routerPort)],
            fix: extra.map((port) => deleteExtraSwitchPortFix(zone, port.name)),
          };
        }
        // The first port is kept, so it must be one that other zones can reach.
        const [first, ...others] = [...distinct.values()].sort(
          (left, right) => Number(left.binding.gateway === "") - Number(right.binding.gateway === ""),
        );
        if (first === undefined || others.length === 0) continue;
        const all = [first, ...others].map(({ routerPort }) => routerPort);
        yield {
          zone,
          text: `router ${router.name} has ${all.length} ports on ${transitSwitch}: ${all.map(({ name }) => name).join(", ")}`,
          rows: all.map(routerPortRef),
          fix: others.map(({ binding, routerPort }) => ({
            ...nbctlFix(zone, [
              nbCommand("lsp-del", [binding.logical_port]),
              nbCommand("lrp-del", [routerPort.name]),
            ]),
            condition: "the extra port is not needed",
          })),
        };
      }
    }
  },
});
