import { defineCheck } from "#analysis/doctor/model/check";
import { listIncusAllocations, listReservations, memoizeByIdentity, routerPortRef } from "#core/model/index";
import { formatReservationKey } from "#core/model/transit/address-reservations";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import { hostKey } from "#core/net/port-addresses";
import type { TransitSwitch } from "#core/schema/ic-nb";
import { WITHDRAWN_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import { suggestArgv, suggestCommand } from "#core/util/suggested-commands";

export const addressReserved = defineCheck({
  code: "IC0308",
  name: "address-reserved",
  subject: "interconnection",
  severity: "note",
  title: "a transit port has an address that is reserved for another owner",
  inChange: {
    validation: "address-conflict",
    // A restored IC-NB brings back the reservations of addresses that ports already have.
    excuse: (_, { isIcOnly }) => (isIcOnly ? "warn" : null),
  },
  *findIn({ name: zone, view }) {
    for (const port of view.nb.Logical_Router_Port) {
      const router = view.nbIndexes.routerByPort.get(port._uuid);
      const ts = view.icNbIndexes.transitSwitchByName.get(findTransitSwitchOfRouterPort(view, port));
      if (ts === undefined || router === undefined) continue;
      const switchPorts = view.nbIndexes.switchPortByRouterPort.find(port.name);
      if (switchPorts.some((switchPort) => WITHDRAWN_KEY.has(switchPort))) continue;
      const ownNames = [`${zone}/${router.name}`, ...switchPorts.map(({ name }) => name)];
      for (const address of port.networks) {
        const reservations = getReservationsByHost(ts).get(hostKey(address) ?? "") ?? [];
        const other = reservations.find(({ owner }) => !ownNames.includes(owner));
        if (other === undefined) continue;
        // `ipam free` cannot release an Incus allocation.
        const canFree = ts.external_ids.has(formatReservationKey(other.address));
        const free = suggestCommand("ipam", "free", ts.name, other.address);
        yield {
          zone,
          text: `address ${address} of port ${port.name} is already allocated to ${other.owner}`,
          ...(canFree && { hints: [`if the reservation is stale, run ${free}`] }),
          rows: [routerPortRef(port)],
          key: [routerPortRef(port), address],
          fix: [{ zone: null, argv: suggestArgv("ipam", "list", ts.name), isInspection: true }],
        };
      }
    }
  },
});

/** Returns the address reservations and Incus allocations of a transit switch, keyed by `hostKey`. */
const getReservationsByHost = memoizeByIdentity((ts: TransitSwitch) =>
  groupByKeys([...listReservations(ts.external_ids), ...listIncusAllocations(ts)], ({ address }) =>
    [hostKey(address) ?? []].flat(),
  ),
);
