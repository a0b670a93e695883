/** Selects the ports that stand for the hosts of a network. The ACLs of a port group apply to only some of them. */

import { evaluateNode } from "#analysis/routing/match-expression";
import { listTerms } from "#analysis/routing/match-parser";
import { buildPortContext, reversePacket } from "#analysis/routing/packet";
import { lookupRoutes } from "#analysis/routing/route-lookup";
import { listSwitchAcls, toAclRule } from "#analysis/routing/switch-acls";
import { findUnknownPortColumn, hasUnknownColumns } from "#analysis/routing/unknown-columns";
import type { ZoneView } from "#core/model/index";
import { memoizePerPass, switchPortRef } from "#core/model/index";
import { listPortAddresses, listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { formatAddress } from "#core/net/prefix";
import type { LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { isAllowedByPortSecurity } from "#deployment/ports/port-security";
import { ANY_HOST_PORT } from "../endpoints/network-endpoints.ts";
import type { LookupTable } from "../state/lookups.ts";
import { recordLookup } from "../state/lookups.ts";
import type { TraceState } from "../state/trace-state.ts";
import { addObstacle, recordRowUse } from "../state/trace-state.ts";

/**
 * Lists the ports of a switch that can have hosts. Each port has a key, which is equal for the ports that the
 * ACLs treat alike. The key is empty if no ACL names the port. If no ACL names any of the ports, the list is
 * empty.
 */
export const classifyHostPorts = memoizePerPass((view: ZoneView, ls: LogicalSwitch) => {
  const terms = listSwitchAcls(view, ls)
    .flatMap((acl) => listTerms(toAclRule(acl).parsed.root))
    .filter(({ field }) => field === "inport" || field === "outport");
  const distinct = [...new Map(terms.map((term) => [term.constants.join(), { ...term, relation: "==" }]))];
  const hosts = listSwitchPorts(view, ls)
    .filter(({ type }) => type !== "router")
    .map((port) => {
      const context = buildPortContext(view, { inport: port.name, outport: port.name });
      return { port, key: distinct.flatMap(([, term], i) => (evaluateNode(term, context) ? i : [])).join() };
    });
  return hosts.some(({ key }) => key !== "") ? hosts : [];
});

/**
 * Selects the switch ports that stand for the host with an address, and returns one branch for each class of
 * `classifyHostPorts`. A single packet (one without `header`) uses `ANY_HOST_PORT`, which no ACL names,
 * unless the trace has `usesHostAcls`.
 */
export function selectHostPorts(
  before: TraceState,
  table: Extract<LookupTable, { kind: "hosts" }>,
  address: Address,
): { readonly trace: TraceState; readonly port: LogicalSwitchPort }[] {
  const { view } = before.zone;
  const { ls, side } = table;
  // A set of packets can use any port of the switch.
  const isExtended = before.packet.header !== undefined && hasUnknownColumns(view);
  const trace = isExtended ? recordRowUse(before, findUnknownPortColumn(view, ls)?.row) : before;
  const anyHost = { trace, port: ANY_HOST_PORT };
  const isTypical = trace.packet.header === undefined;
  if ((isTypical && !trace.usesHostAcls) || listSwitchAcls(view, ls).length === 0) return [anyHost];
  recordLookup(trace, table);
  const text = formatAddress(address);
  const hosts = classifyHostPorts(view, ls);
  const listed = isTypical && side === "source" ? [text, ...listReturnHops(trace, table.gateway)] : [text];
  const owners = hosts.filter(
    ({ port }) =>
      port.type === "" && listPortAddresses(port).some((portAddress) => listed.includes(portAddress)),
  );
  // A set of packets must also cover the ports that do not list the address, because any port can use it
  // unless port security forbids that. The exception is a destination that some port lists, which the router
  // resolves without ARP.
  const others =
    isTypical || (side === "destination" && owners.length > 0)
      ? []
      : hosts.filter(({ port }) => isAllowedByPortSecurity(port, address));
  const branches = [...groupByKeys([...owners, ...others], ({ key }) => [key]).values()]
    .flatMap((same) => same.slice(0, 1))
    .map((host) => ({
      trace: owners.includes(host) ? trace : reportUnlistedAddress(trace, host.port, text),
      port: { ...ANY_HOST_PORT, name: host.port.name },
    }));
  return owners.length > 0 ? branches : [anyHost, ...branches];
}

/** Lists the next hops through which a router port reaches the source of a packet. */
function listReturnHops({ zone: { view }, packet }: TraceState, gateway: LogicalRouterPort): string[] {
  const router = view.nbIndexes.routerByPort.get(gateway._uuid);
  return (router === undefined ? [] : lookupRoutes(view, router, reversePacket(packet), ""))
    .filter(({ port }) => port?._uuid === gateway._uuid)
    .map(({ nexthop }) => formatAddress(nexthop));
}

function reportUnlistedAddress(trace: TraceState, port: LogicalSwitchPort, address: string): TraceState {
  const text = `the ACLs allow the traffic of port ${port.name}, and no port security prevents it from using ${address}`;
  return addObstacle(trace, { cause: "port-security", text, row: switchPortRef(port), certain: false });
}
