/**
 * Classifies a suggested command by the rows and columns that it writes. The lists here and the declarations of the keys
 * name the harmless writes, so a command that they do not cover counts as one that widens a filter.
 */

import { isUuid } from "ovsdb-client-ts";
import type { ZoneView } from "#core/model/index";
import { isLearnedRoute, listStaticRoutes, staticRouteRef } from "#core/model/index";
import { parsePrefixList, prefixListMatches } from "#core/net/prefix-list";
import type { WriteEffect } from "#core/schema/keys/index";
import { ADVERTISE_DEFAULT_OPTION, getKeyEffect } from "#core/schema/keys/index";
import { getDenyListOption } from "#core/sync/reconcilers/index";
import type { Fix } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isAggregateDiscardRow } from "../routing/aggregate-discards.ts";
import { hasStaticTransitRoute } from "../routing/static-routing.ts";
import type { NbWrite } from "./nb-writes.ts";
import { listNbWrites, nbCommand } from "./nb-writes.ts";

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
  "detach",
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

/** Lists the writes of a command with their effects. Only a zone's NB holds filters, routes, policies, NAT rules and ACLs. */
export function classifyFix(
  { loadedZones }: DeploymentState,
  { zone, argv, isInspection, placeholders }: Fix,
): (NbWrite & { readonly effect: WriteEffect })[] {
  const view = loadedZones.get(zone)?.view;
  const writes = listNbWrites(argv).map((write) => ({ ...write, effect: classifyWrite(view, write) }));
  if (writes.length > 0 || isInspection) return writes;
  const [program, verb = ""] = argv;
  // The operator chooses the manifest, and confirms its plan.
  if (program === "ovn-icctl" && verb === "apply" && placeholders?.includes(argv[2] ?? "")) return [];
  const isUnknown = program === "ovn-nbctl" || (program === "ovn-icctl" && !HARMLESS_SUBCOMMANDS.has(verb));
  return isUnknown ? [{ ...nbCommand(verb, []), effect: "widens-filter" }] : [];
}

function classifyWrite(view: ZoneView | undefined, write: NbWrite): WriteEffect {
  const { verb, table, column, key } = write;
  if (HARMLESS_VERBS.has(verb)) return "none";
  if (verb === "lr-policy-add" || FORWARDING_TABLES.has(table)) return "changes-forwarding";
  if (HARMLESS_COLUMNS.has(column)) return "none";
  const effect = getKeyEffect(key);
  if (effect === "none" || effect === "changes-forwarding") return effect;
  if (view === undefined) return "widens-filter";
  if (verb === "ls-del" || verb === "lr-del" || column === "static_routes")
    return removesOperatorRows(view, write) ? "changes-forwarding" : "none";
  // In a zone with static routes, the disabled exchange is the filter.
  if (effect === "starts-exchange" && !hasStaticTransitRoute(view)) return "none";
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
  if (key === ADVERTISE_DEFAULT_OPTION.name) return value === "false";
  const keepsEntries = (current: string | undefined) =>
    parsePrefixList(current).prefixes.every((prefix) => prefixListMatches(parsePrefixList(value), prefix));
  const effect = getKeyEffect(key);
  if (effect === "denies-in-zone") return keepsEntries(getDenyListOption(view).get(view));
  if (effect !== "denies-at-row" || table !== "Logical_Router_Port") return false;
  const port = isUuid(record)
    ? view.nb.Logical_Router_Port.get(record)
    : view.nbIndexes.routerPortByName.get(record);
  return port !== undefined && keepsEntries(port.options.get(key));
}
