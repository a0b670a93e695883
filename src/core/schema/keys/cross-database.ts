/** The keys that have the same meaning in several databases. */
import type { ICNBGlobal, TransitRouter, TransitSwitch } from "../ic-nb.ts";
import type { Connection, ICSBGlobal, Route } from "../ic-sb.ts";
import type {
  HAChassisGroup,
  LogicalRouter,
  LogicalRouterPort,
  LogicalRouterStaticRoute,
  LogicalSwitchPort,
  NBGlobal,
} from "../nb.ts";
import type { PortBinding, ServiceMonitor } from "../sb.ts";
import { defineColumn } from "./define-column.ts";

const globalOptions = defineColumn<NBGlobal | ICNBGlobal, "options">("options");
/** The inactivity probe interval of the controller's connections, in milliseconds. */
export const PROBE_INTERVAL_OPTION = globalOptions.string("ic_probe_interval");

const icGlobalOptions = defineColumn<ICNBGlobal | ICSBGlobal, "options">("options");
/** Records that RBAC was enabled. Unlike the RBAC tables, it survives a conversion to the stock schema. */
export const RBAC_ENABLED_OPTION = icGlobalOptions.string("ovn-ic-rbac");

const listenerIds = defineColumn<Connection, "external_ids">("external_ids");
/** Marks a listener that `ovn-icctl rbac enable` has restricted. */
export const RBAC_LISTENER_KEY = listenerIds.string("ovn-ic-rbac");

const icGlobalIds = defineColumn<ICNBGlobal | ICSBGlobal, "external_ids">("external_ids");
/** The key that the write test of a probe sets, and then removes. */
export const WRITE_TEST_KEY = icGlobalIds.string("interconn-write-test");

const portOptions = defineColumn<LogicalSwitchPort | LogicalRouterPort | PortBinding, "options">("options");
/** The chassis to which a port must be bound. ovn-northd copies it to SB. */
export const REQUESTED_CHASSIS_OPTION = portOptions.string("requested-chassis", "none");

const switchPortOptions = defineColumn<LogicalSwitchPort | PortBinding, "options">("options");
/** The name of the IC-NB Transit_Switch_Port that a port represents. ovn-northd copies it to SB. */
export const TRANSIT_SWITCH_PORT_OPTION = switchPortOptions.string("interconn-tsp");

const routeOptions = defineColumn<LogicalRouterStaticRoute | Route, "options">("options");
/** Gives the route precedence over a connected route. Controllers copy it between the zones. */
export const OVERRIDE_CONNECTED_OPTION = routeOptions.boolean("override-connected");

const routeIds = defineColumn<LogicalRouterStaticRoute | Route, "external_ids">("external_ids");
/** The UUID of the NB row from which an advertised route or a discard route derives. */
export const ROUTE_SOURCE_KEY = routeIds.string("nb-id");
/** The UUID of the NB router of an advertised route or a discard route. */
export const ROUTE_ROUTER_KEY = routeIds.string("lr-id");
/** Marks an aggregate in IC-SB, and the aggregate's discard route in NB. */
export const AGGREGATE_KEY = routeIds.string("ic-aggregate");

const monitorOptions = defineColumn<ServiceMonitor, "options">("options");
/** The zone that runs a health check. ovn-northd writes it, and controllers copy it. */
export const TARGET_ZONE_OPTION = monitorOptions.string("az-name");

const platformIds = defineColumn<LogicalRouter | TransitSwitch, "external_ids">("external_ids");
/** The platform that has created the row, such as `kube-ovn`. */
export const VENDOR_KEY = platformIds.string("vendor");

const managedIds = defineColumn<
  TransitSwitch | TransitRouter | LogicalSwitchPort | LogicalRouterPort | HAChassisGroup,
  "external_ids"
>("external_ids");
/** The name of the manifest that has created or adopted the row. */
export const CREATOR_KEY = managedIds.string("ovn-ic-apply");
/** The value of `CREATOR_KEY` for a manifest without `name`. */
export const DEFAULT_MANIFEST_NAME = "default";
/** The gateways that `apply` has chosen for a router port, as comma-separated, percent-encoded names. */
export const CHOSEN_GATEWAYS_KEY = managedIds.string("ovn-ic-apply-gateways");
