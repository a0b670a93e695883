/** The keys of OVN_IC_Southbound. Controllers write all of them. */
import type { PortBinding, Route } from "../ic-sb.ts";
import { defineColumn } from "./define-column.ts";

const portIds = defineColumn<PortBinding, "external_ids">("external_ids");
/** The UUID of the NB router behind the port, in the port's zone. */
export const PORT_ROUTER_KEY = portIds.string("router-id");

const routeIds = defineColumn<Route, "external_ids">("external_ids");
/** The tag of the router port through which the route is advertised. */
export const ROUTE_TAG_KEY = routeIds.string("ic-route-tag");
