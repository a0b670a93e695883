/** The keys of OVN_IC_Southbound. Controllers write all of them. */
import type { Gateway, PortBinding, Route } from "../ic-sb.ts";
import { defineColumn } from "./define-column.ts";

const gatewayIds = defineColumn<Gateway, "external_ids">("external_ids");
/** The seconds that the gateway's zone needs to register in a recreated IC-SB. Absent if the zone runs a daemon. */
export const REQUESTED_GRACE_KEY = gatewayIds.number("interconn-grace-seconds");

const portIds = defineColumn<PortBinding, "external_ids">("external_ids");
/** The UUID of the NB router behind the port, in the port's zone. */
export const PORT_ROUTER_KEY = portIds.string("router-id");

const routeIds = defineColumn<Route, "external_ids">("external_ids");
/** The tag of the router port through which the route is advertised. */
export const ROUTE_TAG_KEY = routeIds.string("ic-route-tag");
