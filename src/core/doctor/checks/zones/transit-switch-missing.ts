import type { Fix } from "#core/diagnostics/fixes";
import { syncOnceFix, uniqueNameOrUuid } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";
import { isTransitSwitchMissingLocally } from "#core/doctor/shared/lost-transit-switches";
import type { ZoneView } from "#core/model/index";
import { icPortRef } from "#core/model/index";
import { hostKey, hostKeys } from "#core/net/port-addresses";
import type { PortBinding } from "#core/schema/ic-sb";

export const transitSwitchMissing: ZoneCheck = {
  code: "IC0212",
  name: "transit-switch-missing",
  severity: "error",
  title: "a zone has no end of a transit switch on which it had a port",
  *findIn({ name: zone, view }) {
    if (view.zone === null) return;
    for (const port of view.icSbIndexes.portByZone.find(view.zone)) {
      const { transit_switch: transitSwitch, logical_port: name } = port;
      if (!isTransitSwitchMissingLocally(view, transitSwitch)) continue;
      yield {
        zone,
        text: `zone ${zone} has lost transit switch ${transitSwitch}, on which it had port ${name}: somebody has deleted it, or its controller works with other interconnection databases`,
        rows: [icPortRef(port)],
        fix: [syncOnceFix(zone), ...reattachFixes(zone, view, port)],
      };
    }
  },
};

/** The router has kept its own port, which can be used again. */
function reattachFixes(
  zone: string,
  view: ZoneView,
  { address, transit_switch: to, external_ids: ids }: PortBinding,
): Fix[] {
  const router = view.nb.Logical_Router.get(ids.get("router-id") ?? "");
  if (router === undefined) return [];
  const own = hostKeys([address]);
  const left = router.ports
    .flatMap((uuid) => view.nb.Logical_Router_Port.get(uuid) ?? [])
    .find(({ mac }) => own.includes(hostKey(mac) ?? ""));
  const options = left === undefined ? [] : ["--router-port", left.name];
  const record = uniqueNameOrUuid(router, view.nb.Logical_Router);
  return [{ zone, argv: ["ovn-ic", "attach", "--yes", ...options, record, to] }];
}
