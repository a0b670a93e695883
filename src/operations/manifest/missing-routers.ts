/**
 * Handles the routers that a manifest had attached, and that no longer exist. A cloud platform can delete a router at
 * any time, which must not stop the plans of the other tenants.
 */

import type { ZoneView } from "#core/model/index";
import { groupByKeys, joinKey, listReservations, memoizeByIdentity } from "#core/model/index";
import { isSharedTransit } from "#core/model/transit/shared-transits";
import { listTransitSwitchPorts } from "#core/model/transit/transit-ports";
import { CREATOR_KEY, ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import { selectDistinct } from "#core/util/group-by";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { getDefaultPortNames } from "../attach/port-names.ts";
import { getReservationOwner } from "../attach/reservation-edit.ts";
import type { DesiredAttachment, SuspendedAttachment, ZoneRequest } from "./apply-zone.ts";
import { listDesiredAttachments } from "./apply-zone.ts";
import type { Drift, DriftContext } from "./drift.ts";
import { describeEntry } from "./drift.ts";
import { findRouter, listAttachedPorts } from "./existing-ports.ts";
import { listAllOwners } from "./tenant-rows.ts";

const getOwners = memoizeByIdentity(listAllOwners);

/**
 * Removes the missing routers from a zone's sections, and returns their attachments separately. A router stays in the
 * sections, where it is an error, unless the databases show that it was attached.
 */
export function suspendMissingRouters(
  deployment: DeploymentState,
  zone: string,
  specs: ZoneRequest["specs"],
): Pick<ZoneRequest, "specs" | "suspended"> {
  const view = deployment.loadedZones.get(zone)?.view;
  if (view === undefined) return { specs };
  const desired = listDesiredAttachments(specs);
  const absent = desired.filter(({ router }) => findRouter(view, router) === undefined);
  if (absent.length === 0) return { specs };
  const ports = matchFormerPorts(view, zone, absent, desired);
  // The switch port may have been deleted too. A manifest that owns nothing is new, and its address was reserved ahead.
  const wasAttached = (attachment: DesiredAttachment) =>
    ports.has(attachment) ||
    (listReservedRouters(view, zone, attachment.transitSwitch).has(attachment.router) &&
      getOwners(deployment).has(attachment.owner));
  const missing = new Set(absent.filter(wasAttached).map(({ router }) => router));
  const remaining = [...specs].map(([owner, section]) => {
    const routers = Object.entries(section.routers ?? {}).filter(([name]) => !missing.has(name));
    return [owner, { ...section, ...(section.routers && { routers: Object.fromEntries(routers) }) }] as const;
  });
  const suspended = absent
    .filter(({ router }) => missing.has(router))
    .map((attachment): SuspendedAttachment => ({ ...attachment, switchPort: ports.get(attachment)?._uuid }));
  return { specs: new Map(remaining), suspended };
}

/** Finds the switch ports that remain of the attachments of routers that do not exist. */
function matchFormerPorts(
  view: ZoneView,
  zone: string,
  absent: readonly DesiredAttachment[],
  desired: readonly DesiredAttachment[],
): Map<DesiredAttachment, LogicalSwitchPort> {
  const ports = new Map<DesiredAttachment, LogicalSwitchPort>();
  const taken = new Set<LogicalSwitchPort>();
  for (const attachment of desired) {
    const port = findFormerPort(view, zone, attachment);
    if (port === undefined) continue;
    ports.set(attachment, port);
    taken.add(port);
  }
  // Nothing names the router of an adopted port, unless the manifest lists the names of the port.
  for (const attachment of absent) {
    const { owner, transitSwitch, spec } = attachment;
    if (ports.has(attachment) || (spec.switch_port ?? spec.router_port) !== undefined) continue;
    const port = listOrphanedPorts(view, transitSwitch).find(
      (orphan) =>
        CREATOR_KEY.get(orphan) === owner &&
        !taken.has(orphan) &&
        findNamedRouter(zone, transitSwitch, orphan) === undefined,
    );
    if (port === undefined) continue;
    ports.set(attachment, port);
    taken.add(port);
  }
  return ports;
}

/** Returns the manifest's switch port whose name shows that it was made for an attachment that no longer exists. */
export function findFormerPort(
  view: ZoneView,
  zone: string,
  { owner, router, transitSwitch, spec }: DesiredAttachment,
): LogicalSwitchPort | undefined {
  const { switchPortByName, switchPortByRouterPort, switchByPort, switchByTransitSwitch } = view.nbIndexes;
  const name = spec.switch_port ?? getDefaultSwitchPortName(zone, router, transitSwitch);
  const isOnSwitch = ({ _uuid }: LogicalSwitchPort) =>
    switchByTransitSwitch.find(transitSwitch).some((ls) => ls._uuid === switchByPort.get(_uuid)?._uuid);
  // A port that still has a router counts only by its default name, which shows that the router was renamed. With any
  // other name, the router's name in the manifest may be misspelled.
  return [...switchPortByName.find(name), ...switchPortByRouterPort.find(spec.router_port)].find(
    (port) =>
      CREATOR_KEY.get(port) === owner &&
      isOnSwitch(port) &&
      (isOrphaned(view, port) || findNamedRouter(zone, transitSwitch, port) === router),
  );
}

/** Reports each missing router once. */
export function describeMissingRouters(context: DriftContext): Drift[] {
  return context.requests.flatMap(({ zone, suspended = [] }) =>
    selectDistinct(suspended, ({ router }) => router).map(
      ({ owner: manifest, router }): Drift => ({
        kind: "missing-router",
        manifest,
        port: "",
        router,
        zone,
        text: `router ${router} of manifest "${manifest}" no longer exists`,
        hints: [
          "to attach it again, recreate the router, and apply the directory",
          `to remove its ports, remove it and its assertions from ${describeEntry(context, [manifest, "zones", zone, "routers", router])}`,
        ],
      }),
    ),
  );
}

/** Lists the reservations of the deleted routers whose switch ports a request prunes. */
export function listOrphanedReservations(
  view: ZoneView,
  { zone, specs, attachments, suspended = [], prune }: ZoneRequest,
): { readonly transitSwitch: string; readonly owner: string; readonly addresses: readonly string[] }[] {
  if (!prune) return [];
  const listed = new Set(
    [...attachments, ...suspended].map(({ router, transitSwitch }) => joinKey(router, transitSwitch)),
  );
  const kept = new Set([
    ...suspended.map(({ switchPort }) => switchPort),
    ...attachments.map((attachment) => findFormerPort(view, zone, attachment)?._uuid),
  ]);
  return [...view.icNb.Transit_Switch].flatMap((ts) => {
    const transitSwitch = ts.name;
    const pruned = listOrphanedPorts(view, transitSwitch).filter(
      (port) => specs.has(CREATOR_KEY.get(port) ?? "") && !kept.has(port._uuid),
    );
    if (pruned.length === 0) return [];
    const unused = [...listReservedRouters(view, zone, transitSwitch)].filter(
      ([router]) =>
        !listed.has(joinKey(router, transitSwitch)) &&
        listAttachedPorts(view, findRouter(view, router)).every(
          (port) => port.transitSwitch !== transitSwitch,
        ),
    );
    const named = new Set(pruned.map((port) => findNamedRouter(zone, transitSwitch, port)));
    // A port with another name does not identify its reservation. On a hub, the only one left can be another tenant's.
    const isOnlyMatch =
      !isSharedTransit(ts) &&
      named.has(undefined) &&
      unused.filter(([router]) => !named.has(router)).length === 1;
    return unused
      .filter(([router]) => isOnlyMatch || named.has(router))
      .map(([router, reservations]) => ({
        transitSwitch,
        owner: getReservationOwner({ zone, router }),
        addresses: reservations.map(({ address }) => address),
      }));
  });
}

/** Returns the reservations of a zone's routers on a transit switch, by router. */
function listReservedRouters(view: ZoneView, zone: string, transitSwitch: string) {
  const ids = view.icNbIndexes.transitSwitchByName.get(transitSwitch)?.external_ids;
  const prefix = getReservationOwner({ zone, router: "" });
  return groupByKeys(listReservations(ids ?? new Map()), ({ owner }) =>
    owner.startsWith(prefix) ? [owner.slice(prefix.length)] : [],
  );
}

/** Lists the ports of manifests on a transit switch whose router port no longer exists. */
function listOrphanedPorts(view: ZoneView, transitSwitch: string): LogicalSwitchPort[] {
  return listTransitSwitchPorts(view, transitSwitch)
    .filter((port) => CREATOR_KEY.has(port) && isOrphaned(view, port))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

function isOrphaned(view: ZoneView, port: LogicalSwitchPort): boolean {
  return !view.nbIndexes.routerPortByName.has(ROUTER_PORT_OPTION.get(port) ?? "");
}

function getDefaultSwitchPortName(zone: string, router: string, transitSwitch: string): string {
  return getDefaultPortNames(zone, { name: router, external_ids: new Map() }, transitSwitch).switchPort;
}

/** Returns the router that the default name of a switch port contains, or undefined for any other name. */
function findNamedRouter(
  zone: string,
  transitSwitch: string,
  { name }: LogicalSwitchPort,
): string | undefined {
  const prefix = getDefaultSwitchPortName(zone, "", transitSwitch);
  return name.startsWith(prefix) ? name.slice(prefix.length) : undefined;
}
