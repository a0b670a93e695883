import type { FleetCheck } from "#core/doctor/framework/check";
import { getAdvertisedNetworks, getZoneName, MAX_FINDINGS } from "#core/doctor/shared/advertised-networks";
import { icRouteRef } from "#core/model/index";

export const duplicatePrefix: FleetCheck = {
  code: "IC0608",
  name: "duplicate-prefix",
  severity: "warning",
  title: "two zones advertise one prefix",
  requires: ["icSb"],
  *find(fleet) {
    let found = 0;
    for (const [network, { routes }] of getAdvertisedNetworks(fleet)) {
      const [first, ...others] = [...routes.values()].sort((a, b) =>
        getZoneName(fleet, a) < getZoneName(fleet, b) ? -1 : 1,
      );
      if (first === undefined || others.length === 0 || ++found > MAX_FINDINGS) continue;
      // A static route to what another zone is connected to is mostly a leftover: so it is told which is which.
      const differ = others.some(({ origin }) => origin !== first.origin);
      const zones = [first, ...others].map(
        (route) => `${getZoneName(fleet, route)}${differ ? ` (${route.origin})` : ""}`,
      );
      yield {
        zone: null,
        text: `zones ${zones.join(" and ")} both advertise ${network}: what is sent there ends in either`,
        rows: [first, ...others].map(icRouteRef),
        key: network,
        fix: [],
      };
    }
  },
};
