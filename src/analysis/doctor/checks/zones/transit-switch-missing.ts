import { isTransitSwitchMissingLocally } from "#analysis/doctor/facts/zones/lost-transit-switches";
import { defineCheck } from "#analysis/doctor/model/check";
import { attachFix, syncOnceFix } from "#analysis/fixes/fixes";
import { preferManifest } from "#analysis/fixes/manifest-fixes";
import { icPortRef, listRouterPorts } from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";
import { PORT_ROUTER_KEY } from "#core/schema/keys/index";
import type { Fix } from "#core/util/problem";
import { isBindingOfPort } from "#deployment/domains/former-switches";
import { findPortManifest } from "#deployment/domains/port-manifests";
import type { LoadedZone } from "#deployment/state/deployment-state";

export const transitSwitchMissing = defineCheck({
  code: "IC0212",
  name: "transit-switch-missing",
  subject: "interconnection",
  severity: "error",
  awaits: "controller",
  title: "a transit switch is missing from the NB of a zone that has a port on it",
  stage: "databases",
  *findIn(loaded) {
    const { name: zone, view } = loaded;
    if (view.zone === null) return;
    for (const port of view.icSbIndexes.portByZone.find(view.zone)) {
      const { transit_switch: transitSwitch, logical_port: name } = port;
      if (!isTransitSwitchMissingLocally(view, transitSwitch)) continue;
      yield {
        zone,
        text: `transit switch ${transitSwitch} (with port ${name}) is missing from zone ${zone}: the logical switch was deleted, or the controller uses different IC databases`,
        rows: [icPortRef(port)],
        fix: [syncOnceFix(zone), ...reattachFixes(loaded, port)],
      };
    }
  },
});

/** Reattaches the router. If the router port still exists, the port is reused. */
function reattachFixes(zone: LoadedZone, binding: PortBinding): Fix[] {
  const { view } = zone;
  const router = view.nb.Logical_Router.get(PORT_ROUTER_KEY.get(binding));
  if (router === undefined) return [];
  const port = listRouterPorts(view, router).find((candidate) => isBindingOfPort(view, binding, candidate));
  const attach = attachFix(zone, router, port, binding.transit_switch);
  return preferManifest(zone.name, port && findPortManifest(view, port), attach);
}
