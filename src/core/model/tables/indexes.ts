/**
 * The indexes that are shared by several features. A reconciler can declare additional indexes with
 * `defineIndexes`.
 */

import { hostKeys } from "../../net/port-addresses.ts";
import { networkKey } from "../../net/prefix.ts";
import { listVipPrefixes } from "../../net/vips.ts";
import {
  DATAPATH_ROUTER_KEY,
  PORT_ROUTER_KEY,
  ROUTER_PORT_OPTION,
  TRANSIT_ROUTER_OPTION,
  TRANSIT_SWITCH_KEY,
  TRANSIT_SWITCH_PORT_OPTION,
} from "../../schema/keys/index.ts";
import { getBoundChassisUuid } from "./bound-chassis.ts";
import type { CountedTables } from "./counted-tables.ts";
import type { Schemas } from "./databases.ts";
import { isLearnedRoute, joinKey, prefixKey } from "./keys.ts";
import { isRouterDatapathType } from "./southbound-enumerations.ts";

export function createIcNbIndexes(tables: CountedTables<Schemas["icNb"]>) {
  return {
    transitSwitchByName: tables.Transit_Switch.index("name"),
    transitSwitchPortByName: tables.Transit_Switch_Port.index("name"),
    transitRouterByName: tables.Transit_Router.index("name"),
    transitRouterByPort: tables.Transit_Router.index("ports"),
    transitRouterPortByName: tables.Transit_Router_Port.index("name"),
  };
}

export function createNbIndexes(tables: CountedTables<Schemas["nb"]>) {
  return {
    switchByTransitSwitch: tables.Logical_Switch.indexBy("interconn-ts", (row) =>
      TRANSIT_SWITCH_KEY.get(row),
    ),
    /**
     * This index covers only transit switches, because other switches have many ports that are irrelevant to
     * interconnection.
     */
    switchByPort: tables.Logical_Switch.indexBy("port of a transit switch", (row) =>
      TRANSIT_SWITCH_KEY.has(row) ? row.ports : undefined,
    ),
    switchPortByName: tables.Logical_Switch_Port.index("name"),
    remotePortByName: tables.Logical_Switch_Port.indexBy("name of a remote port", (row) =>
      row.type === "remote" ? row.name : undefined,
    ),
    switchPortByType: tables.Logical_Switch_Port.index("type"),
    switchPortByRouterPort: tables.Logical_Switch_Port.indexBy("router-port", (row) =>
      ROUTER_PORT_OPTION.get(row),
    ),
    switchPortByTransitSwitchPort: tables.Logical_Switch_Port.indexBy("interconn-tsp", (row) =>
      TRANSIT_SWITCH_PORT_OPTION.get(row),
    ),
    routerByTransitRouter: tables.Logical_Router.indexBy("interconn-tr", (row) =>
      TRANSIT_ROUTER_OPTION.get(row),
    ),
    routerPortByTransitRouterPort: tables.Logical_Router_Port.indexBy("interconn-tr", (row) =>
      TRANSIT_ROUTER_OPTION.get(row),
    ),
    addressSetByName: tables.Address_Set.index("name"),
    portGroupByName: tables.Port_Group.index("name"),
    routerByPort: tables.Logical_Router.index("ports"),
    routersByRoute: tables.Logical_Router.index("static_routes"),
    routerByLoadBalancer: tables.Logical_Router.index("load_balancer"),
    routerByLoadBalancerGroup: tables.Logical_Router.index("load_balancer_group"),
    groupByLoadBalancer: tables.Load_Balancer_Group.index("load_balancer"),
    loadBalancerByVip: tables.Load_Balancer.indexBy("vip", listVipPrefixes),
    routerPortByName: tables.Logical_Router_Port.index("name"),
    routerPortByNetwork: tables.Logical_Router_Port.indexBy("network", (row) => [
      ...new Set(row.networks.map(prefixKey)),
    ]),
    routerPortByAddress: tables.Logical_Router_Port.indexBy("address", (row) =>
      hostKeys([row.mac, ...row.networks]),
    ),
    /**
     * This index excludes learned routes, because they are never advertised and a zone can have 100,000 of
     * them.
     */
    ownRouteByPrefix: tables.Logical_Router_Static_Route.indexBy("prefix", (row) =>
      isLearnedRoute(row) ? undefined : prefixKey(row.ip_prefix),
    ),
    routeByNetwork: tables.Logical_Router_Static_Route.indexBy("network", (row) => networkKey(row.ip_prefix)),
  };
}

export function createSbIndexes(tables: CountedTables<Schemas["sb"]>) {
  return {
    chassisByName: tables.Chassis.index("name"),
    portByName: tables.Port_Binding.index("logical_port"),
    portByChassis: tables.Port_Binding.indexBy("bound chassis", getBoundChassisUuid),
    portByDatapath: tables.Port_Binding.index("datapath"),
    datapathByRouter: tables.Datapath_Binding.indexBy(
      "router",
      (row) => row.nb_uuid ?? DATAPATH_ROUTER_KEY.get(row),
    ),
    addressSetByName: tables.Address_Set.index("name"),
    learnedRouteByDatapath: tables.Learned_Route.index("datapath"),
    learnedRouteByNetwork: tables.Learned_Route.indexBy("network", (row) => networkKey(row.ip_prefix)),
  };
}

export function createIcSbIndexes(
  tables: CountedTables<Schemas["icSb"]>,
  unfiltered: CountedTables<Schemas["icSb"]>,
) {
  return {
    zoneByName: tables.Availability_Zone.index("name"),
    gatewayByName: tables.Gateway.index("name"),
    gatewayByZone: tables.Gateway.index("availability_zone"),
    gatewayByEncap: tables.Gateway.index("encaps"),
    encapByType: tables.Encap.index("type"),
    datapathBySwitch: tables.Datapath_Binding.index("transit_switch"),
    datapathByTransitRouter: tables.Datapath_Binding.indexBy("transit router", (row) =>
      isRouterDatapathType(row.type) ? (row.nb_ic_uuid ?? "") : undefined,
    ),
    datapathByKey: tables.Datapath_Binding.index("tunnel_key"),
    portByName: tables.Port_Binding.index("logical_port"),
    portBySwitch: tables.Port_Binding.index("transit_switch"),
    /** This index includes misowned ports, because their tunnel keys are in use too. */
    portBySwitchAndKey: unfiltered.Port_Binding.indexBy("switch and tunnel key", (row) =>
      joinKey(row.transit_switch, String(row.tunnel_key)),
    ),
    portByZone: tables.Port_Binding.index("availability_zone"),
    portByAddress: tables.Port_Binding.indexBy("address", (row) => hostKeys([row.address])),
    portBySubnet: tables.Port_Binding.indexBy("subnet", (row) => [
      ...new Set(row.address.split(" ").slice(1).map(networkKey)),
    ]),
    portByRouter: tables.Port_Binding.indexBy("router-id", (row) => PORT_ROUTER_KEY.get(row)),
    portByRouterAndSwitch: tables.Port_Binding.indexBy("router-id and switch", (row) => {
      const router = PORT_ROUTER_KEY.get(row);
      return router === undefined ? undefined : joinKey(router, row.transit_switch);
    }),
    routeByZone: tables.Route.index("availability_zone"),
    routeBySwitch: tables.Route.index("transit_switch"),
    routeBySwitchAndNetwork: tables.Route.indexBy("switch and network", (row) =>
      joinKey(row.transit_switch, networkKey(row.ip_prefix)),
    ),
    routeByNetwork: tables.Route.indexBy("network", (row) => networkKey(row.ip_prefix)),
  };
}
