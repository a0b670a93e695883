import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { isTransitSwitchMissingLocally } from "#core/analysis/doctor/shared/lost-transit-switches";
import { syncOnceFix, uniqueNameOrUuid } from "#core/analysis/fixes/fixes";
import type { ZoneView } from "#core/model/index";
import { icPortRef } from "#core/model/index";
import { hostKey, hostKeys } from "#core/net/port-addresses";
import type { PortBinding } from "#core/schema/ic-sb";
import type { Fix } from "#core/util/problem";

export const transitSwitchMissing: ZoneCheck = {
  code: "IC0212",
  name: "transit-switch-missing",
  severity: "error",
  awaits: "controller",
  title: "a transit switch is missing from the NB of a zone that has a port on it",
  *findIn({ name: zone, view }) {
    if (view.zone === null) return;
    for (const port of view.icSbIndexes.portByZone.find(view.zone)) {
      const { transit_switch: transitSwitch, logical_port: name } = port;
      if (!isTransitSwitchMissingLocally(view, transitSwitch)) continue;
      yield {
        zone,
        text: `transit switch ${transitSwitch} (with port ${name}) is missing from zone ${zone}: the logical switch was deleted, or the controller uses different IC databases`,
        rows: [icPortRef(port)],
        fix: [syncOnceFix(zone), ...reattachFixes(zone, view, port)],
      };
    }
  },
};

/** Reattaches the router. If the router port still exists, the port is reused. */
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
  return [{ zone, argv: ["ovn-icctl", "attach", "--yes", ...options, record, to] }];
}
