import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import type { Finding } from "#core/analysis/fixes/finding";
import { nbctlFix, uniqueNameOrUuid } from "#core/analysis/fixes/fixes";
import type { RowRef } from "#core/model/index";
import { findTransitSwitchOfPort, routerPortRef, routerRef, switchPortRef } from "#core/model/index";

/**
 * Routes through a disabled port are still advertised, so other zones keep sending traffic that is then
 * dropped.
 */
export const portDisabled: ZoneCheck = {
  code: "IC0412",
  name: "port-disabled",
  severity: "error",
  title: "a transit switch port or its router is disabled",
  *findIn({ name: zone, view }) {
    for (const port of view.nbIndexes.switchPortByType.find("router")) {
      const transitSwitch = findTransitSwitchOfPort(view, port);
      if (transitSwitch === undefined) continue;
      const routerPort = view.nbIndexes.routerPortByName.get(port.options.get("router-port") ?? "");
      const router = routerPort && view.nbIndexes.routerByPort.get(routerPort._uuid);
      const off = (what: string, row: RowRef, argv: readonly string[]): Finding => ({
        zone,
        text: `${what} is disabled: all traffic is dropped`,
        rows: [row],
        fix: [{ ...nbctlFix(zone, argv), condition: "the port or router was disabled by mistake" }],
      });
      if (port.enabled === false)
        yield off(`port ${port.name} on ${transitSwitch}`, switchPortRef(port), [
          "lsp-set-enabled",
          port.name,
          "enabled",
        ]);
      if (routerPort?.enabled === false)
        yield off(
          `port ${routerPort.name} of router ${router?.name ?? "?"} (attached to ${transitSwitch} through ${port.name})`,
          routerPortRef(routerPort),
          ["lrp-set-enabled", routerPort.name, "enabled"],
        );
      if (router?.enabled === false)
        yield off(
          `router ${router.name} (attached to ${transitSwitch} through ${port.name})`,
          routerRef(router),
          ["set", "Logical_Router", uniqueNameOrUuid(router, view.nb.Logical_Router), "enabled=true"],
        );
    }
  },
};
