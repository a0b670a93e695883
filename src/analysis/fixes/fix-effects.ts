/**
 * Classifies a suggested command by the rows and columns that it writes. The lists name the harmless writes, so a
 * command that they do not cover counts as one that widens a filter.
 */

import { isUuid } from "ovsdb-client-ts";
import type { ZoneView } from "#core/model/index";
import { isLearnedRoute, listStaticRoutes, staticRouteRef } from "#core/model/index";
import { parsePrefixList, prefixListMatches } from "#core/net/prefix-list";
import * as keys from "#core/schema/keys/index";
import { getDenyListOption } from "#core/sync/reconcilers/index";
import type { Fix } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isAggregateDiscardRow } from "../routing/aggregate-discards.ts";
import { hasStaticTransitRoute } from "../routing/static-routing.ts";
import type { NbWrite } from "./nb-writes.ts";
import { listNbWrites, nbCommand } from "./nb-writes.ts";

/**
 * The effect of a write on the operator's configuration.
 *
 * - `widens-filter`: it may admit routes or gateways that a filter, a tag rule, a limit or a route table rejects.
 * - `changes-forwarding`: it removes, filters or changes a route, a policy, a NAT rule or an ACL.
 */
type WriteEffect = "widens-filter" | "changes-forwarding" | "none";

const HARMLESS_VERBS = new Set([
  "get",
  "ha-chassis-group-add-chassis",
  "ha-chassis-group-remove-chassis",
  "lrp-del",
  "lrp-set-enabled",
  "lrp-set-gateway-chassis",
  "lsp-del",
  "lsp-set-addresses",
  "lsp-set-enabled",
  "lsp-set-type",
  "static-mac-binding-del",
]);

/** The subcommands of `ovn-icctl` that write no filter, route, policy, NAT rule or ACL in the form that a fix uses. */
const HARMLESS_SUBCOMMANDS = new Set([
  "attach",
  "az",
  "gateway",
  "rbac",
  "reachability",
  "route",
  "snapshot",
  "status",
  "sync",
  "trace",
]);

const FORWARDING_TABLES = new Set(["Logical_Router_Static_Route", "Logical_Router_Policy", "NAT", "ACL"]);

const HARMLESS_COLUMNS = new Set([
  "enabled",
  "gateway_chassis",
  "ha_chassis_group",
  "ip_port_mappings",
  "ipsec",
  "mac",
  "name",
  "networks",
]);

const getNames = (...list: { readonly name: string }[]) => new Set(list.map(({ name }) => name));

const HARMLESS_KEYS = getNames(
  keys.EVPN_VNI_KEY,
  keys.IC_NB_UUID_KEY,
  keys.REDIRECT_TYPE_OPTION,
  keys.REQUESTED_CHASSIS_OPTION,
  keys.ROUTER_CHASSIS_OPTION,
  keys.ROUTER_PORT_OPTION,
  keys.TRANSIT_ROUTER_OPTION,
  keys.TRANSIT_SWITCH_KEY,
  keys.TUNNEL_KEY_OPTION,
  keys.VXLAN_MODE_KEY,
);

const FORWARDING_KEYS = getNames(
  keys.AGGREGATE_OPTION,
  keys.FORCED_SNAT_OPTION,
  keys.NO_DYNAMIC_LEARNING_OPTION,
  keys.ROUTER_PORT_ACL_OPTION,
);

/** The options that start the exchange of routes. */
const EXCHANGE_KEYS = getNames(
  keys.ADVERTISE_OPTION,
  keys.LEARN_OPTION,
  keys.ADVERTISE_LB_OPTION,
  keys.LEARN_LB_OPTION,
);

const ZONE_DENY_LIST_KEYS = getNames(keys.DENYLIST_OPTION, keys.BLACKLIST_OPTION);

const DENY_LIST_KEYS = getNames(keys.DENY_ADVERTISE_OPTION, keys.DENY_LEARN_OPTION);

/** Lists the writes of a command with their effects. Only a zone's NB holds filters, routes, policies, NAT rules and ACLs. */
export function classifyFix(
  { loadedZones }: DeploymentState,
  { zone, argv, isInspection }: Fix,
): (NbWrite & { readonly effect: WriteEffect })[] {
  const view = loadedZones.get(zone)?.view;
  const writes = listNbWrites(argv).map((write) => ({ ...write, effect: classifyWrite(view, write) }));
  if (writes.length > 0 || isInspection) return writes;
  const [program, verb = ""] = argv;
  const isUnknown = program === "ovn-nbctl" || (program === "ovn-icctl" && !HARMLESS_SUBCOMMANDS.has(verb));
  return isUnknown ? [{ ...nbCommand(verb, []), effect: "widens-filter" }] : [];
}

function classifyWrite(view: ZoneView | undefined, write: NbWrite): WriteEffect {
  const { verb, table, column, key } = write;
  if (HARMLESS_VERBS.has(verb)) return "none";
  if (verb === "lr-policy-add" || FORWARDING_TABLES.has(table)) return "changes-forwarding";
  if (HARMLESS_COLUMNS.has(column) || HARMLESS_KEYS.has(key)) return "none";
  if (FORWARDING_KEYS.has(key)) return "changes-forwarding";
  if (view === undefined) return "widens-filter";
  if (verb === "ls-del" || verb === "lr-del" || column === "static_routes")
    return removesOperatorRows(view, write) ? "changes-forwarding" : "none";
  // In a zone with static routes, the disabled exchange is the filter.
  if (EXCHANGE_KEYS.has(key) && !hasStaticTransitRoute(view)) return "none";
  return onlyDeniesMore(view, write) ? "changes-forwarding" : "widens-filter";
}

/**
 * Checks whether a deletion may remove ACLs, policies, NAT rules or routes that the operator created. The
 * learned routes and the discard routes of aggregates belong to the controller.
 */
function removesOperatorRows(view: ZoneView, { verb, record, key }: NbWrite): boolean {
  const { nb } = view;
  if (verb === "ls-del") return nb.Logical_Switch.get(record)?.acls.length !== 0;
  const router = nb.Logical_Router.get(record);
  if (verb === "lr-del")
    return (
      router === undefined ||
      router.policies.length + router.nat.length > 0 ||
      !listStaticRoutes(view, router).every(isLearnedRoute)
    );
  const route = nb.Logical_Router_Static_Route.get(key);
  return (
    route === undefined || !(isLearnedRoute(route) || isAggregateDiscardRow(view, staticRouteRef(route)))
  );
}

/** Checks whether a write disables default routes, or sets a deny list that covers all entries of the current one. */
function onlyDeniesMore(view: ZoneView, { verb, table, record, key, value }: NbWrite): boolean {
  if (verb !== "set") return false;
  if (key === keys.ADVERTISE_DEFAULT_OPTION.name) return value === "false";
  const keepsEntries = (current: string | undefined) =>
    parsePrefixList(current).prefixes.every((prefix) => prefixListMatches(parsePrefixList(value), prefix));
  if (ZONE_DENY_LIST_KEYS.has(key)) return keepsEntries(getDenyListOption(view).get(view));
  if (!DENY_LIST_KEYS.has(key) || table !== "Logical_Router_Port") return false;
  const port = isUuid(record)
    ? view.nb.Logical_Router_Port.get(record)
    : view.nbIndexes.routerPortByName.get(record);
  return port !== undefined && keepsEntries(port.options.get(key));
}
