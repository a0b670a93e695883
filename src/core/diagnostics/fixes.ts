/** The commands of which remedies are made. */

import { isUuid } from "ovsdb-client-ts";
import type { RowRef, ZoneView } from "../model/index.ts";
import { findRoutersByStaticRoute, listTransitPorts, networkKey, routerPortRef } from "../model/index.ts";
import type { LogicalRouter } from "../schema/nb.ts";
import type { Chassis, ServiceMonitor } from "../schema/sb.ts";
import type { LoadedZone } from "../state/fleet-state.ts";

/** A command that mends something, or a part of it. */
export interface Fix {
  /** The zone whose databases it is about; null: those of the interconnection. */
  readonly zone: string | null;
  readonly argv: readonly string[];
  /** Words in `argv`, in capitals, for which only the administrator has a value. */
  readonly placeholders?: readonly string[];
  /** What must be so for it to be right, where only the administrator can tell. */
  readonly condition?: string;
  /** Where it has to be typed, if it doesn't reach there by itself. */
  readonly host?: string;
}

type FixOptions = Pick<Fix, "placeholders">;

/** The zone whose rows are to be changed. */
type FixZone = Pick<LoadedZone, "name" | "view">;

/** Something in a zone's northbound database. */
export function nbctlFix(zone: string, argv: readonly string[], options: FixOptions = {}): Fix {
  return { zone, argv: ["ovn-nbctl", ...argv], ...options };
}

/** Something in a zone's southbound database. */
export function sbctlFix(zone: string, ...argv: readonly string[]): Fix {
  return { zone, argv: ["ovn-sbctl", ...argv] };
}

export function icNbctlFix(...argv: readonly string[]): Fix {
  return { zone: null, argv: ["ovn-ic-nbctl", ...argv] };
}

export function icSbctlFix(...argv: readonly string[]): Fix {
  return { zone: null, argv: ["ovn-ic-sbctl", ...argv] };
}

/** Something that a chassis says of itself: it has to be typed there. */
export function chassisSettingFix(
  zone: string,
  { name, hostname }: Pick<Chassis, "name" | "hostname">,
  setting: string,
  options: FixOptions = {},
): Fix {
  const argv = ["ovs-vsctl", "set", "Open_vSwitch", ".", `external_ids:${setting}`];
  // There always is one: --fix runs what has none right here.
  return { zone, argv, host: hostname || name || "the gateway", ...options };
}

const NORTHD_HOST = "the host of ovn-northd";

export function startNorthdFix(zone: string): Fix {
  return { zone, argv: ["/usr/share/ovn/scripts/ovn-ctl", "start_northd"], host: NORTHD_HOST };
}

/**
 * Starts ovn-northd also where one hangs, which `start_northd` takes for one that runs. Without the option
 * the script would stop the zone's databases, too.
 */
export function restartNorthdFix(zone: string): Fix {
  const argv = ["/usr/share/ovn/scripts/ovn-ctl", "--ovn-manage-ovsdb=no", "restart_northd"];
  return { zone, argv, host: NORTHD_HOST };
}

/** Has ovn-northd forget what it has, and compute everything anew. */
export function recomputeNorthdFix(zone: string): Fix {
  return { zone, argv: ["ovn-appctl", "-t", "ovn-northd", "inc-engine/recompute"], host: NORTHD_HOST };
}

/** The script knows the controller under the name `ovn-ic`, whichever program it is. */
export function restartControllerFix(zone: string): Fix {
  const argv = ["/usr/share/ovn/scripts/ovn-ctl", "restart_ic"];
  return { zone, argv, host: "the host of ovn-ic" };
}

/** Has a zone's controller do once what is to be done. */
export function syncOnceFix(zone: string): Fix {
  return { zone, argv: ["ovn-ic", "sync", "--once"] };
}

/** Lets a zone advertise again that was drained. */
export function undrainFix(zone: string): Fix {
  return { zone: null, argv: ["ovn-ic", "az", "undrain", zone] };
}

/** Sets an option of a row in a zone's northbound database. */
export function setOptionFix(zone: FixZone, row: RowRef, option: string, value: string): Fix {
  return nbctlFix(zone.name, [
    "set",
    ...formatRecordArgs(zone, row),
    `options:${option}=${quoteCtlValue(value)}`,
  ]);
}

export function removeOptionFix(zone: FixZone, row: RowRef, option: string): Fix {
  return nbctlFix(zone.name, ["remove", ...formatRecordArgs(zone, row), "options", option]);
}

/** Table and record; a table's only row needs no name, and those of ports are unique. */
function formatRecordArgs({ view }: FixZone, { table, uuid, name }: RowRef): string[] {
  if (table === "NB_Global") return [table, "."];
  if (table === "Logical_Router")
    return [table, uniqueNameOrUuid({ _uuid: uuid, name }, view.nb.Logical_Router)];
  return [table, isPlainName(name) ? name : uuid];
}

/** A router or switch by its name, if no other one has that, and its uuid if not. */
export function uniqueNameOrUuid(
  { _uuid: uuid, name }: { readonly _uuid: string; readonly name: string },
  all: Iterable<{ readonly name: string }>,
): string {
  let matches = 0;
  for (const one of all) if (one.name === name) matches++;
  return matches === 1 && isPlainName(name) ? name : uuid;
}

/** Whether a name is nothing else: no uuid, and no option. */
function isPlainName(name: string): boolean {
  return /^[A-Za-z_][\w.:-]*$/.test(name) && !isUuid(name);
}

/** Takes a static route away from the router that has it; of several, one may need it. */
export function removeRouteFixes(
  zone: string,
  view: ZoneView,
  uuid: string,
  options: Pick<Fix, "condition"> = {},
): Fix[] {
  const [router, ...others] = findRoutersByStaticRoute(view, { _uuid: uuid });
  if (router === undefined || others.length > 0) return [];
  const record = uniqueNameOrUuid(router, view.nb.Logical_Router);
  return [{ ...nbctlFix(zone, ["remove", "Logical_Router", record, "static_routes", uuid]), ...options }];
}

/**
 * Has a router's ports on the transit switch of a global route deny a prefix, besides what they do already.
 */
export function denyRouteFixes(
  direction: "adv" | "learn",
  zone: string,
  view: ZoneView,
  router: LogicalRouter,
  icRoute: string | undefined,
  prefix: string,
): Fix[] {
  const transitSwitch = view.icSb.Route.get(icRoute ?? "")?.transit_switch;
  if (transitSwitch === undefined) return [];
  const option = `ic-route-deny-${direction}`;
  return listTransitPorts(view, router, transitSwitch).map(({ routerPort }) => {
    const denied = routerPort.options.get(option);
    const all = denied ? `${denied},${networkKey(prefix)}` : networkKey(prefix);
    return setOptionFix({ name: zone, view }, routerPortRef(routerPort), option, all);
  });
}

/** A value as programs of OVN read it: in quotes if it isn't one plain word. Those of a shell come on top. */
export function quoteCtlValue(value: string): string {
  return /^[\w./-]+$/.test(value) ? value : JSON.stringify(value);
}

/** Gives a static route the address of somebody who is there. */
export function changeNexthopFix(zone: string, route: string): Fix {
  return nbctlFix(zone, ["set", "Logical_Router_Static_Route", route, "nexthop=ADDRESS"], {
    placeholders: ["ADDRESS"],
  });
}

/** The chassis of a zone that are interconnection gateways, by name. */
export function listGatewayChassis({ view }: Pick<LoadedZone, "view">): Chassis[] {
  const isOn = (chassis: Chassis, key: string) => chassis.other_config.get(key)?.toLowerCase() === "true";
  return [...view.sb.Chassis]
    .filter((chassis) => isOn(chassis, "is-interconn") && !isOn(chassis, "is-remote"))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Names a gateway chassis for a router's port: one that is there, if there is any. */
export function setGatewayFix(zone: LoadedZone, routerPort: RowRef | undefined): Fix {
  const [chassis] = listGatewayChassis(zone);
  const argv = ["lrp-set-gateway-chassis", routerPort?.name ?? "PORT", chassis?.name ?? "CHASSIS"];
  return nbctlFix(zone.name, argv, chassis === undefined ? { placeholders: ["CHASSIS"] } : {});
}

/**
 * What ovn-nbctl is told so that a load balancer knows its backend in another zone.
 *
 * @returns null if no load balancer has the backend
 */
export function buildBackendZoneArgs(
  { nb }: ZoneView,
  monitor: ServiceMonitor,
  zone: string,
): string[] | null {
  const { ip, port, logical_port: logicalPort, src_ip: source } = monitor;
  const loadBalancer = [...nb.Load_Balancer].find(({ vips }) =>
    [...vips.values()].some((backends) => backends.split(",").includes(`${ip}:${port}`)),
  );
  if (loadBalancer === undefined) return null;
  const mapping = `ip_port_mappings:${quoteCtlValue(ip)}=${quoteCtlValue(`${logicalPort}:${source}:${zone}`)}`;
  return ["set", "Load_Balancer", loadBalancer._uuid, mapping];
}
