import { defineCheck } from "#analysis/doctor/model/check";
import { showRowFix } from "#analysis/fixes/fixes";
import { routerPortRef } from "#core/model/index";
import { TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import { listNetworkOverlaps } from "#deployment/domains/network-overlaps";

export const portNetworkOverlaps = defineCheck({
  code: "IC0423",
  name: "port-network-overlaps",
  subject: "interconnection",
  severity: "note",
  title: "the network of a transit port overlaps another network of its router",
  requires: [],
  inChange: { validation: "address-conflict" },
  *findIn({ name: zone, view }) {
    for (const router of view.nb.Logical_Router)
      for (const { id, text, transit, other } of listNetworkOverlaps(view, router))
        yield {
          // The networks of a transit router are defined in IC-NB, so the finding belongs to no zone.
          // Otherwise, a write command could accept the overlap because of the state of one zone.
          zone: TRANSIT_ROUTER_OPTION.has(router) ? null : zone,
          text,
          rows: [transit.port, other.port].map(routerPortRef),
          key: [transit.port.name, transit.address, other.port.name],
          faults: [id],
          fix: [showRowFix(zone, routerPortRef(other.port))],
        };
  },
});
