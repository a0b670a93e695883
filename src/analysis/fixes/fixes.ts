/**
 * Builders for the commands in suggested fixes. A command names an object only if a row links the object to the
 * finding, or if no other object can have that role. An equal address is not a link, because tenants reuse
 * addresses. Otherwise the command has a placeholder.
 */

import { isUuid } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts/internal";
import type { DatabaseName, RowRef, ZoneView } from "#core/model/index";
import {
  findRoutersByStaticRoute,
  listTransitPorts,
  nbGlobalRef,
  networkKey,
  routerPortRef,
} from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import type { FaultZone } from "#core/model/routing/router-link-faults";
import { hostKey } from "#core/net/port-addresses";
import { parsePortMapping } from "#core/net/port-mappings";
import { isDefaultRoute, parsePrefix, parseRoutePrefix, prefixContains } from "#core/net/prefix";
import {
  ADVERTISE_DEFAULT_OPTION,
  ADVERTISE_OPTION,
  BLACKLIST_OPTION,
  DENY_ADVERTISE_OPTION,
  DENYLIST_OPTION,
  LEARN_OPTION,
  NO_DYNAMIC_LEARNING_OPTION,
  ROUTER_PORT_OPTION,
} from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { Chassis, ServiceMonitor } from "#core/schema/sb";
import type { Fix } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import {
  detectController,
  hasControllerBehavior,
  supportsOption,
} from "#deployment/state/controller-release";
import type { DumpResult } from "#deployment/state/database-dump";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentState, LoadedZone, ZoneState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import { CTL_PROGRAMS } from "./fix-command.ts";
import type { NbWrite } from "./nb-writes.ts";
import { changeElement, formatNbctlArgv, nbCommand, setColumn, setKey } from "./nb-writes.ts";

type FixOptions = Pick<Fix, "placeholders">;

/** Adds a condition to a command, and keeps the condition that the command already has. */
export function addCondition(fix: Fix, condition: string): Fix {
  return { ...fix, condition: fix.condition === undefined ? condition : `${fix.condition} and ${condition}` };
}

/** Marks a command that must not run together with the other commands of its fix. It needs a condition. */
export function asAlternative(fix: Fix): Fix {
  return { ...fix, isAlternative: true };
}

/**
 * The condition that is printed with each command that could connect separate tenants. Unlike other
 * conditions, it does not stop `doctor --fix`, because the validation of the change detects such a
 * connection.
 */
export const ATTACHMENT_CONDITION = "the port is meant to reach the other ports of its switch";

/** Builds an `ovn-nbctl` command for a zone. */
export function nbctlFix(zone: string, writes: readonly NbWrite[], options: FixOptions = {}): Fix {
  const fix = { zone, argv: formatNbctlArgv(writes), ...options };
  return writes.some(changesAttachment) ? addCondition(fix, ATTACHMENT_CONDITION) : fix;
}

/**
 * Checks whether a write changes the addresses, the type or the router port of a port. A wrong address or
 * link may be all that separates a misplaced port from another tenant.
 */
function changesAttachment({ verb, column, key }: NbWrite): boolean {
  return (
    ["lsp-set-addresses", "lsp-set-type"].includes(verb) ||
    ["mac", "networks"].includes(column) ||
    key === ROUTER_PORT_OPTION.name
  );
}

/** Builds a command that only shows rows. */
export function inspectionFix(zone: string | null, ...argv: readonly string[]): Fix {
  return { zone, argv, isInspection: true };
}

/** Builds an `ovn-sbctl` command for a zone. */
export function sbctlFix(zone: string, ...argv: readonly string[]): Fix {
  return { zone, argv: ["ovn-sbctl", ...argv] };
}

export function icNbctlFix(...argv: readonly string[]): Fix {
  return { zone: null, argv: ["ovn-ic-nbctl", ...argv] };
}

export function icSbctlFix(...argv: readonly string[]): Fix {
  return { zone: null, argv: ["ovn-ic-sbctl", ...argv] };
}

/**
 * Builds a command that sets a key in the Open vSwitch `external_ids` column on a chassis. The command must
 * be run on that chassis.
 */
export function chassisSettingFix(
  zone: string,
  { name, hostname }: Pick<Chassis, "name" | "hostname">,
  setting: string,
  options: FixOptions = {},
): Fix {
  const argv = ["ovs-vsctl", "set", "Open_vSwitch", ".", `external_ids:${setting}`];
  return { zone, argv, host: hostname || name || "the gateway", ...options };
}

/**
 * Builds an `ovn-ctl` command that starts or restarts a daemon. If systemd manages the daemon, the new process lacks
 * the unit's options, and the unit's stop command can end it. The names of the units differ between systems.
 */
export function ovnCtlFix(
  zone: string | null,
  host: string,
  args: readonly string[],
  condition?: string,
): Fix {
  const argv = ["/usr/share/ovn/scripts/ovn-ctl", ...args];
  const fix = { zone, argv, host, ...(condition !== undefined && { condition }) };
  return addCondition(fix, "the daemon has no systemd unit (with a unit, use systemctl restart)");
}

/** Matches the problems in the log of ovn-controller. It logs a missing tunnel address only at the level INFO. */
const CHASSIS_LOG_PATTERN = "warn|err|emer|need to specify";

/**
 * Builds the next steps for a chassis whose ovn-controller does not work. The log comes first, because the daemon is
 * often running, and a restart then changes nothing.
 */
export function recoverChassisFixes(
  zone: string,
  { name, hostname }: Pick<Chassis, "name" | "hostname">,
  action: "start" | "restart",
): Fix[] {
  const host = hostname || name;
  const condition = action === "start" ? "ovn-controller is stopped" : "the log shows no cause";
  return [
    { ...inspectionFix(zone, "grep", "-iwE", CHASSIS_LOG_PATTERN, "/var/log/ovn/ovn-controller.log"), host },
    ovnCtlFix(zone, host, [`${action}_controller`], condition),
  ];
}

/** Returns the name and hostname of a chassis. The hostname is empty if the zone's SB has no such chassis. */
export function getChassisHost({ view }: LoadedZone, name: string) {
  return view.sbIndexes.chassisByName.get(name) ?? { name, hostname: "" };
}

/** Builds a command that shows the settings of a chassis, including those of its tunnels. */
export function showChassisSettingsFix(zone: LoadedZone, name: string): Fix {
  const show = inspectionFix(zone.name, "ovs-vsctl", "get", "Open_vSwitch", ".", "external_ids");
  return { ...show, host: getChassisHost(zone, name).hostname || name };
}

/** Builds a command that shows a row. */
export function showRowFix(zone: string | null, row: RowRef): Fix {
  const { database, table, uuid, name } = row;
  const program = CTL_PROGRAMS[database];
  if (table === "NB_Global") return inspectionFix(zone, program, "list", table, ".");
  // `show` prints the ports, but no options.
  if ((table === "Logical_Switch" || table === "Logical_Router") && !("option" in row))
    return inspectionFix(zone, program, "show", uuid);
  const hasUniqueName = table === "Logical_Switch_Port" || table === "Logical_Router_Port";
  const argv = [program, "list", table, hasUniqueName && isPlainName(name) ? name : uuid];
  return inspectionFix(database === "nb" || database === "sb" ? zone : null, ...argv);
}

/**
 * Builds a command that shows the rules that accept or reject a route.
 *
 * @param route text that starts with the prefix, such as the name of a route; otherwise the command has a placeholder
 */
export function explainRouteFix(route = ""): Fix {
  const [prefix = ""] = route.split(" ");
  const isValid = parsePrefix(prefix) !== null;
  const argv = suggestArgv("route", "explain", isValid ? networkKey(prefix) : "PREFIX");
  return { zone: null, argv, ...(!isValid && { placeholders: ["PREFIX"] }) };
}

/** Builds a command that follows a packet. Without arguments, the command has placeholders. */
export function traceFix(args?: readonly string[]): Fix {
  const placeholders = ["SOURCE", "DESTINATION"];
  return {
    zone: null,
    argv: suggestArgv("trace", ...(args ?? placeholders)),
    ...(!args && { placeholders }),
  };
}

/** Builds the next steps for a row that decides which routes are exchanged. Only the operator knows its intent. */
export function inspectRouteFixes(zone: string, row: RowRef, route?: string): Fix[] {
  // `ovn-nbctl show` omits the options of a router.
  const show =
    row.table === "Logical_Router"
      ? inspectionFix(zone, "ovn-nbctl", "list", row.table, row.uuid)
      : showRowFix(zone, row);
  return [show, explainRouteFix(route)];
}

const NORTHD_HOST = "the ovn-northd host";
const CONTROLLER_HOST = "the ovn-ic host";

/**
 * Builds a command that restarts ovn-northd. Unlike `ovn-ctl start_northd`, a restart also replaces a hung
 * process. The option `--ovn-manage-ovsdb=no` prevents `ovn-ctl` from stopping the zone's databases.
 */
export function restartNorthdFix(zone: string, condition?: string): Fix {
  return ovnCtlFix(zone, NORTHD_HOST, ["--ovn-manage-ovsdb=no", "restart_northd"], condition);
}

/** Forces a full recompute in ovn-northd. */
export function recomputeNorthdFix(zone: string): Fix {
  return { zone, argv: ["ovn-appctl", "-t", "ovn-northd", "inc-engine/recompute"], host: NORTHD_HOST };
}

/**
 * Builds a command that restarts a zone's controller. `ovn-ctl` uses the name `ovn-ic` for both this
 * project's controller and the upstream OVN daemon, which deletes the zone's transit switches if IC-NB is empty.
 */
export function restartControllerFix(zone: string, ...conditions: readonly string[]): Fix {
  return ovnCtlFix(zone, CONTROLLER_HOST, ["restart_ic"], [...conditions, "IC-NB is not empty"].join(", "));
}

/** Builds a command that shows the state of a zone's controller. It has a timeout, because the controller may be frozen. */
export function controllerStatusFix(zone: string): Fix {
  return { zone, argv: ["ovn-appctl", "--timeout=5", "-t", "ovn-ic", "status"], host: CONTROLLER_HOST };
}

/** Reconciles a zone once. */
export function syncOnceFix(zone: string): Fix {
  return { zone, argv: suggestArgv("sync", "--once") };
}

/** Lists the options with which `sync` selects a zone, because the config file can list several. */
export function listZoneOptions(zone: ZoneState): string[] {
  return isPeer(zone) || zone.dumps.name === null ? [] : ["--zone", zone.dumps.name];
}

/** Returns whether a fix was built by `syncOnceFix`. */
function isSyncOnceFix({ argv }: Fix): boolean {
  return argv.join(" ") === suggestArgv("sync", "--once").join(" ");
}

/**
 * Completes each `syncOnceFix` so that it runs as printed. The command is omitted if IC-NB was not read: a CMS can
 * build transit switches itself, and a controller would delete them. It is replaced if a daemon holds the zone lock.
 */
export function completeSyncFixes(deployment: DeploymentState, fixes: readonly Fix[]): Fix[] {
  return fixes.flatMap((fix) => {
    if (!isSyncOnceFix(fix)) return fix;
    if (!deployment.isAvailable("icNb")) return [];
    const zone = deployment.zones.get(fix.zone);
    if (zone === undefined) return fix;
    const { activeController } = zone.liveness;
    if (activeController !== null && activeController !== "cron") return controllerStatusFix(zone.name);
    return { ...fix, argv: [...fix.argv, ...listZoneOptions(zone)] };
  });
}

/**
 * Attaches a router to a transit switch, without starting the exchange of routes in the zone.
 *
 * @param router null for a placeholder
 * @param port the router port to reuse or to create, if any
 * @param switchPort the existing switch port to reuse, if any
 */
export function attachFix(
  { name: zone, view }: FaultZone,
  router: LogicalRouter | null,
  port: Pick<LogicalRouterPort, "name"> | undefined,
  transitSwitch: string,
  switchPort?: string,
): Fix {
  const options = port === undefined ? [] : ["--router-port", port.name];
  if (switchPort !== undefined) options.push("--switch-port", switchPort);
  if (!ADVERTISE_OPTION.get(view) || !LEARN_OPTION.get(view)) options.push("--no-routes");
  if (router === null)
    return {
      zone,
      argv: suggestArgv("attach", ...options, `${zone}/ROUTER`, transitSwitch),
      placeholders: ["ROUTER"],
    };
  const record = uniqueNameOrUuid(router, view.nb.Logical_Router);
  return { zone, argv: suggestArgv("attach", "--yes", ...options, `${zone}/${record}`, transitSwitch) };
}

/** Builds the command that deletes one port of a router on a transit switch. */
export function detachFix(
  { name: zone, view }: FaultZone,
  router: LogicalRouter,
  port: LogicalRouterPort,
  transitSwitch: string,
): Fix {
  const target = `${zone}/${uniqueNameOrUuid(router, view.nb.Logical_Router)}`;
  return { zone, argv: suggestArgv("detach", "--yes", "--router-port", port.name, target, transitSwitch) };
}

const SCHEMA_FILES: Readonly<Record<DatabaseName, string>> = {
  nb: "ovn-nb.ovsschema",
  sb: "ovn-sb.ovsschema",
  icNb: "ovn-ic-nb.ovsschema",
  icSb: "ovn-ic-sb.ovsschema",
};

/** Checks whether a stock schema could remove RBAC from a database. The stock SB schema has its own RBAC tables. */
export function needsRbacSchema(dump: DumpResult): boolean {
  if (dump.database === "nb" || dump.database === "sb") return false;
  return !isDatabaseDump(dump) || parseConstantSchema(dump.schema).tables.has("RBAC_Role");
}

/** Builds an `ovsdb-client convert` command. That program does not read the TLS settings of the config file. */
export function buildConversionCommand(remote: string, file: string): Pick<Fix, "argv" | "placeholders"> {
  const tls = remote.startsWith("ssl:") ? ["-p", "KEY", "-c", "CERTIFICATE", "-C", "CA"] : [];
  const argv = ["ovsdb-client", ...tls, "convert", remote, file];
  const placeholders = argv.filter((word) => /^[A-Z_]+$/.test(word));
  return { argv, ...(placeholders.length > 0 && { placeholders }) };
}

/** Converts databases to the installed schemas, and keeps RBAC. `zone` is null for the IC databases. */
export function convertSchemaFixes(zone: string | null, dumps: readonly DumpResult[]): Fix[] {
  const conversions = dumps.map((dump): Fix => {
    const stock = `/usr/share/ovn/${SCHEMA_FILES[dump.database]}`;
    const file = needsRbacSchema(dump) ? "RBAC_SCHEMA_FILE" : stock;
    const condition = "a newer OVN release is installed on this host";
    const fix = { zone, ...buildConversionCommand(dump.remote ?? "REMOTE", file), condition };
    return file === stock
      ? fix
      : addCondition(fix, `${file} is the output of ovn-icctl rbac schema ${stock}`);
  });
  // The role has no permissions for the new tables yet.
  return dumps.some(needsRbacSchema) ? [...conversions, enableRbacFix()] : conversions;
}

/** Builds the command that repairs the RBAC configuration and sets missing owners. */
export function enableRbacFix(): Fix {
  const options = ["--ic-nb-listen=NB_LISTENER", "--ic-sb-listen=SB_LISTENER", "--schema-dir=DIR"];
  const placeholders = ["NB_LISTENER", "SB_LISTENER", "DIR"];
  return { zone: null, argv: suggestArgv("rbac", "enable", ...options), placeholders };
}

/** Resumes route advertisement in a drained zone. */
export function undrainFix(zone: string): Fix {
  return { zone: null, argv: suggestArgv("az", "undrain", zone) };
}

/** Sets an option of a row in a zone's northbound database. */
export function setOptionFix(zone: FaultZone, row: RowRef, option: string, value: string): Fix {
  return nbctlFix(zone.name, [setKey(row.table, formatRecord(zone, row), "options", option, value)]);
}

/** Builds the command that stops a router from learning routes from a routing protocol at one port. */
export function disableDynamicLearningFix(zone: FaultZone, port: LogicalRouterPort): Fix {
  return setOptionFix(zone, routerPortRef(port), NO_DYNAMIC_LEARNING_OPTION.name, "true");
}

export function removeOptionFix(zone: FaultZone, row: RowRef, option: string): Fix {
  return nbctlFix(zone.name, [
    changeElement("remove", row.table, formatRecord(zone, row), "options", option),
  ]);
}

/**
 * Returns the argument that identifies a row in an `ovn-nbctl` command. A port can always be
 * identified by its name, but several routers can have the same name.
 */
function formatRecord({ view }: FaultZone, { table, uuid, name }: RowRef): string {
  if (table === "NB_Global") return ".";
  if (table === "Logical_Router") return uniqueNameOrUuid({ _uuid: uuid, name }, view.nb.Logical_Router);
  return isPlainName(name) ? name : uuid;
}

/** Returns the name of a router or switch if it is unambiguous, otherwise its UUID. */
export function uniqueNameOrUuid(
  { _uuid: uuid, name }: { readonly _uuid: string; readonly name: string },
  table: { index(column: "name"): { find(name: string): readonly unknown[] } },
): string {
  return table.index("name").find(name).length === 1 && isPlainName(name) ? name : uuid;
}

/**
 * Returns true if a name is safe to use as an argument, because it looks like neither a UUID nor a
 * command-line option.
 */
function isPlainName(name: string): boolean {
  return /^[A-Za-z_][\w.:-]*$/.test(name) && !isUuid(name);
}

/**
 * Builds the command that removes a static route from its router. Returns an empty list if several routers
 * share the route.
 */
export function removeRouteFixes(zone: string, view: ZoneView, uuid: string): Fix[] {
  const [router, ...others] = findRoutersByStaticRoute(view, { _uuid: uuid });
  if (router === undefined || others.length > 0) return [];
  const record = uniqueNameOrUuid(router, view.nb.Logical_Router);
  const write = changeElement("remove", "Logical_Router", record, "static_routes", uuid);
  return [nbctlFix(zone, [write])];
}

/**
 * Builds the commands that withdraw an IC-SB route. The commands add the route's prefix to the deny list of each
 * router port on the route's transit switch. If the controller does not support per-port lists, the commands
 * use the zone's deny list.
 * A deny list entry also blocks all longer prefixes within it. A default route is therefore blocked with a
 * dedicated option. For any other route, no command is returned if the entry would also block a more specific
 * route of the zone.
 */
export function denyRouteFixes(
  zone: LoadedZone,
  router: LogicalRouter,
  icRoute: string | undefined,
  prefix: string,
): Fix[] {
  const { view } = zone;
  const transitSwitch = view.icSb.Route.get(icRoute)?.transit_switch;
  if (transitSwitch === undefined) return [];
  const network = parseRoutePrefix(prefix);
  if (network === null) return [];
  if (isDefaultRoute(network)) {
    const fix = setOptionFix(zone, nbGlobalRef(view), ADVERTISE_DEFAULT_OPTION.name, "false");
    return [{ ...fix, condition: "no router in the zone needs to advertise a default route" }];
  }
  const blocksOtherRoute = [...view.icSb.Route].some((route) => {
    if (route.transit_switch !== transitSwitch || route.availability_zone !== view.zone) return false;
    const other = parseRoutePrefix(route.ip_prefix);
    return other !== null && other.length > network.length && prefixContains(network, other);
  });
  if (blocksOtherRoute) return [];
  const option = DENY_ADVERTISE_OPTION;
  if (supportsOption(detectController(zone), option.name, "Logical_Router_Port") === false)
    return denyInZoneFixes(zone, networkKey(prefix));
  return listTransitPorts(view, router, transitSwitch).map(({ routerPort }) => {
    const denied = option.get(routerPort);
    const all = denied ? `${denied},${networkKey(prefix)}` : networkKey(prefix);
    return setOptionFix(zone, routerPortRef(routerPort), option.name, all);
  });
}

/** Builds the command that stops a zone from both advertising and learning a network and its subnets. */
function denyInZoneFixes(zone: LoadedZone, network: string): Fix[] {
  const { view } = zone;
  // An IPv6 entry that matches only by prefix length would block unrelated routes.
  if (network.includes(":") && !hasControllerBehavior(zone, "ipv6-deny-list-matches-address")) return [];
  const option = DENYLIST_OPTION.get(view) ? DENYLIST_OPTION : BLACKLIST_OPTION;
  const denied = option.get(view);
  const fix = setOptionFix(zone, nbGlobalRef(view), option.name, denied ? `${denied},${network}` : network);
  return [{ ...fix, condition: `the zone does not need to advertise or learn routes within ${network}` }];
}

/**
 * Builds a command that changes the next hop of a static route. The command contains a placeholder for the
 * new address.
 */
export function changeNexthopFix(zone: string, route: string): Fix {
  return nbctlFix(zone, [setColumn("Logical_Router_Static_Route", route, "nexthop", "ADDRESS")], {
    placeholders: ["ADDRESS"],
  });
}

/**
 * Builds the writes that map a monitored backend to a zone, in each load balancer that maps the
 * backend to the monitor's logical port.
 */
export function buildBackendZoneWrites(
  view: ZoneView,
  { ip, logical_port: logicalPort }: ServiceMonitor,
  zone: string,
): NbWrite[] {
  return [...view.nb.Load_Balancer].flatMap(({ _uuid, ip_port_mappings: mappings }) =>
    [...mappings].flatMap(([backend, value]) => {
      const mapping = parsePortMapping(value, hasBehavior(view, "health-check-port"));
      if (mapping?.logicalPort !== logicalPort || hostKey(backend.replace(/[[\]]/g, "")) !== hostKey(ip))
        return [];
      return setKey("Load_Balancer", _uuid, "ip_port_mappings", backend, `${mapping.withoutZone}:${zone}`);
    }),
  );
}

export function deleteMacBindingFixes({ name, view }: LoadedZone, { table, uuid }: RowRef): Fix[] {
  const fixed = view.sb.Static_MAC_Binding.get(uuid);
  return fixed === undefined
    ? [sbctlFix(name, "--if-exists", "destroy", table, uuid)]
    : [nbctlFix(name, [nbCommand("static-mac-binding-del", [fixed.logical_port, fixed.ip])])];
}

/** The condition for enabling a route option in NB_Global, which affects more than the router of a finding. */
export const ZONE_OPTION_CONDITION = "the option should apply to every router of the zone";
