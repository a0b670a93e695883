/** Maps database rows to the routing domains that contain them. */
import type { RowRef, ZoneView } from "#core/model/index";
import { defineIndexes } from "#core/model/index";
import { findPeerRouterPort } from "#core/model/workloads/switch-ports";
import { TRANSIT_SWITCH_KEY, WITHDRAWN_KEY } from "#core/schema/keys/index";
import type { DeploymentState } from "../state/deployment-state.ts";
import type { RoutingDomain, RoutingDomainMember } from "./routing-domains.ts";
import { findRoutingDomain } from "./routing-domains.ts";

const getIndexes = defineIndexes(({ nb }) => ({
  routerByPolicy: nb.Logical_Router.index("policies"),
  routerByNat: nb.Logical_Router.index("nat"),
  anySwitchByPort: nb.Logical_Switch.index("ports"),
}));

/**
 * Lists the routing domains that contain a row. A load balancer can be in several domains. The list is empty if
 * the row does not exist, or if it is not part of a router, a switch or a transit datapath.
 *
 * @example const domains = problem.rows.flatMap((row) => listRowDomains(deployment, row));
 */
export function listRowDomains(deployment: DeploymentState, row: RowRef): RoutingDomain[] {
  return [
    ...new Set(
      listRowMembers(deployment, row).flatMap((member) => findRoutingDomain(deployment, member) ?? []),
    ),
  ];
}

/**
 * Lists the routers and transit datapaths that contain a row. A transit port belongs to its switch and its router,
 * and a withdrawn one only to its router.
 */
export function listRowMembers(deployment: DeploymentState, row: RowRef): RoutingDomainMember[] {
  if (row.database === "icNb" || row.database === "icSb") return listIcMembers(deployment, row);
  return [...deployment.loadedZones.values()].flatMap(({ name, view }) => listZoneMembers(name, view, row));
}

function listIcMembers({ ic }: DeploymentState, { table, uuid }: RowRef): RoutingDomainMember[] {
  const { icNb, icSb, icNbIndexes } = ic;
  const toMember = (name: string | undefined, isRouter = false): RoutingDomainMember[] =>
    name === undefined ? [] : [{ kind: isRouter ? "transit-router" : "transit-switch", name }];
  switch (table) {
    case "Transit_Switch":
      return toMember(icNb.Transit_Switch.get(uuid)?.name);
    case "Transit_Switch_Port":
      return toMember(icNb.Transit_Switch.index("ports").get(uuid)?.name);
    case "Transit_Router":
      return toMember(icNb.Transit_Router.get(uuid)?.name, true);
    case "Transit_Router_Port":
      return toMember(icNbIndexes.transitRouterByPort.get(uuid)?.name, true);
    case "Route":
      return toMember(icSb.Route.get(uuid)?.transit_switch);
    case "Port_Binding":
    case "Datapath_Binding": {
      const binding = icSb[table].get(uuid);
      return toMember(binding?.transit_switch, binding?.type?.startsWith("transit-router"));
    }
    default:
      return [];
  }
}

function listZoneMembers(zone: string, view: ZoneView, { table, uuid }: RowRef): RoutingDomainMember[] {
  const { nb, sb, nbIndexes, sbIndexes } = view;
  const toRouters = (rows: readonly { readonly _uuid: string }[]) =>
    rows.map(({ _uuid }): RoutingDomainMember => ({ kind: "router", zone, uuid: _uuid }));
  const listPortRouters = (name: string | undefined) =>
    toRouters(
      nbIndexes.routerPortByName.find(name).flatMap(({ _uuid }) => nbIndexes.routerByPort.find(_uuid)),
    );
  const listSwitchMembers = (switchUuid = ""): RoutingDomainMember[] => {
    const row = nb.Logical_Switch.get(switchUuid);
    const name = TRANSIT_SWITCH_KEY.get(row);
    if (name !== undefined) return [{ kind: "transit-switch", name }];
    return (row?.ports ?? []).flatMap((portUuid) => {
      const port = nb.Logical_Switch_Port.get(portUuid);
      return toRouters(nbIndexes.routerByPort.find(port && findPeerRouterPort(view, port)?._uuid));
    });
  };
  const listPortMembers = (portUuid = "") => {
    const port = nb.Logical_Switch_Port.get(portUuid);
    const peer = port && WITHDRAWN_KEY.has(port) ? findPeerRouterPort(view, port) : undefined;
    return peer !== undefined
      ? listPortRouters(peer.name)
      : listSwitchMembers(getIndexes(view).anySwitchByPort.get(portUuid)?._uuid);
  };
  switch (table) {
    case "Logical_Router":
      return toRouters([{ _uuid: uuid }]);
    case "Logical_Router_Port":
      return [
        ...toRouters(nbIndexes.routerByPort.find(uuid)),
        ...nbIndexes.switchPortByRouterPort
          .find(nb.Logical_Router_Port.get(uuid)?.name)
          .filter((port) => !WITHDRAWN_KEY.has(port))
          .flatMap(({ _uuid, type }) =>
            type === "router" ? getIndexes(view).anySwitchByPort.find(_uuid) : [],
          )
          .flatMap((ls) => (TRANSIT_SWITCH_KEY.has(ls) ? listSwitchMembers(ls._uuid) : [])),
      ];
    case "Logical_Router_Static_Route":
      return toRouters(nbIndexes.routersByRoute.find(uuid));
    case "Logical_Router_Policy":
      return toRouters(getIndexes(view).routerByPolicy.find(uuid));
    case "NAT":
      return toRouters(getIndexes(view).routerByNat.find(uuid));
    case "Load_Balancer":
      return toRouters(nbIndexes.routerByLoadBalancer.find(uuid));
    case "BFD":
      return listPortRouters(nb.BFD.get(uuid)?.logical_port);
    case "MAC_Binding":
    case "Static_MAC_Binding":
      return listPortRouters(sb[table].get(uuid)?.logical_port);
    case "Logical_Switch":
      return listSwitchMembers(uuid);
    case "Logical_Switch_Port":
      return listPortMembers(uuid);
    case "Port_Binding":
      return listPortMembers(nbIndexes.switchPortByName.get(sb.Port_Binding.get(uuid)?.logical_port)?._uuid);
    case "Learned_Route": {
      const datapath = sb.Learned_Route.get(uuid)?.datapath;
      if (datapath === undefined) return [];
      return toRouters(
        [...nb.Logical_Router].filter(
          ({ _uuid }) => sbIndexes.datapathByRouter.get(_uuid)?._uuid === datapath,
        ),
      );
    }
    default:
      return [];
  }
}
