/** Plans the NB edits for a zone of the manifests: options, HA chassis groups and router attachments. */

import type { Transaction, Uuid } from "ovsdb-client-ts";
import type { GatewayPriority, Schemas } from "#core/model/index";
import { groupByKeys, joinKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { PreconditionError } from "#core/model/tables/database-edit";
import {
  CREATOR_KEY,
  GATEWAY_MTU_OPTION,
  ROUTER_PORT_OPTION,
  TRANSIT_SWITCH_KEY,
} from "#core/schema/keys/index";
import type { HAChassisGroup, LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { ensureAttachment, ensureLocalSwitch, findAttachment, removeAttachment } from "../attach/attach.ts";
import { getDefaultPortNames } from "../attach/port-names.ts";
import { applyGatewayDrains } from "../gateway/gateway-drain.ts";
import type { PortOfRouter } from "./apply-gateways.ts";
import {
  applyChassisGroups,
  applyListedGateways,
  applyUnlistedGateways,
  listsGateways,
} from "./apply-gateways.ts";
import type { ManifestLocation } from "./location.ts";
import { ManifestError, withLocation } from "./location.ts";
import type { AttachmentManifest, ZoneManifest } from "./manifest.ts";
import { applyKeys, KeyDeclarations, toAnyTransaction } from "./ownership.ts";
import { findPortRecord } from "./saved-gateways.ts";

type NbTransaction = Transaction<Schemas["nb"]>;

/** The parts of the manifests that concern one zone. */
export interface ZoneRequest {
  readonly zone: string;
  /** The zone's section in each manifest, by manifest name. A section is empty if its manifest omits the zone. */
  readonly specs: ReadonlyMap<string, ZoneManifest>;
  /** The attachments of `specs`. A new port must have addresses. */
  readonly attachments: readonly DesiredAttachment[];
  /** The attachments of missing routers, which `specs` omits. Their rows are left unchanged. Default: none. */
  readonly suspended?: readonly SuspendedAttachment[];
  /** Whether to delete attachments that belong to the manifests but are no longer listed in them. */
  readonly prune: boolean;
  /** The zone's interconnection gateways, in order of preference. */
  readonly defaultGateways: readonly GatewayPriority[];
  /** The results of `copyGatewayOrders`, by router port. Any other port gets a rotation of `defaultGateways`. */
  readonly copiedGateways?: ReadonlyMap<string, readonly GatewayPriority[]>;
  /** The `gateway_mtu` of the new ports that do not list the option, by transit switch. */
  readonly copiedMtus?: ReadonlyMap<string, string>;
  /** The switch ports that `--adopt` gives to their manifests, which then take over the listed gateways. */
  readonly adoptedPorts?: ReadonlySet<Uuid>;
  /** Returns `AttachmentSpec.requestsKey` for a transit switch. */
  readonly requestsKey?: (transitSwitch: string) => boolean;
}

/** A router's attachment to a transit switch, as declared in the manifest. */
export interface DesiredAttachment {
  /** The manifest's name. */
  readonly owner: string;
  readonly router: string;
  readonly transitSwitch: string;
  readonly spec: AttachmentManifest;
}

/** An attachment whose router no longer exists. */
export interface SuspendedAttachment extends DesiredAttachment {
  /** The switch port that remains of it, if there is one. */
  readonly switchPort: Uuid<"Logical_Switch_Port"> | undefined;
}

export function locateAttachment(
  zone: string,
  { owner, router, transitSwitch }: DesiredAttachment,
): ManifestLocation {
  return [owner, "zones", zone, "routers", router, "transit_switches", transitSwitch];
}

/** Returns the attachments of all routers of a zone. */
export function listDesiredAttachments(specs: ZoneRequest["specs"]): DesiredAttachment[] {
  return [...specs].flatMap(([owner, zone]) =>
    Object.entries(zone.routers ?? {}).flatMap(([router, declared]) =>
      Object.entries(declared?.transit_switches ?? {}).flatMap(([transitSwitch, ports]) =>
        [ports].flat().map((spec) => ({ owner, router, transitSwitch, spec: spec ?? {} })),
      ),
    ),
  );
}

/** Plans everything in a zone except the deletion of HA chassis groups. */
export function planZoneApply(request: ZoneRequest): DatabaseEdit<"nb"> {
  return {
    database: "nb",
    zone: request.zone,
    prerequisite: (txn) => {
      for (const { transitSwitch } of request.attachments) ensureLocalSwitch(txn, transitSwitch);
    },
    fill: (txn) => applyZone(txn, request),
  };
}

function applyZone(txn: NbTransaction, request: ZoneRequest): void {
  const { zone, specs, attachments, prune } = request;
  const declared = new KeyDeclarations();
  for (const [owner, spec] of specs) {
    if (Object.keys(spec).length > 0)
      for (const { _uuid } of txn.rows("NB_Global"))
        declared.add(_uuid, [owner, "zones", zone], { options: spec.options });
    for (const [name, routerSpec] of Object.entries(spec.routers ?? {})) {
      const location = [owner, "zones", zone, "routers", name] as const;
      const [router, duplicate] = txn.find("Logical_Router", "name", name);
      if (router === undefined)
        throw new PreconditionError(`router ${name} not found in zone ${zone}`, { code: "unknown-router" });
      if (duplicate !== undefined)
        throw new ManifestError(location, `more than one router in zone ${zone} is named ${name}`, {
          code: "failed-precondition",
        });
      declared.add(router._uuid, location, { options: routerSpec?.options });
    }
  }
  const groups = applyChassisGroups(txn, request, specs);

  // An attachment that is omitted from its manifest keeps its filters until the attachment is pruned. The
  // same applies to the attachment's router and zone if the manifest omits them too. Without these filters,
  // the attachment would start to exchange routes that are currently blocked.
  const retained = new Set<string>();
  for (const { owner, router, transitSwitch, port, isSuspended } of listUndeclaredAttachments(txn, request))
    if (prune && !isSuspended) removeAttachment(txn, router.name, transitSwitch, port.name);
    else
      for (const { _uuid } of [port, router, ...txn.rows("NB_Global")]) retained.add(joinKey(_uuid, owner));

  const isDeclared = createPortMatcher(attachments);
  const rotation = rotateGateways(request.defaultGateways);
  const ports = attachments.map((desired) => {
    const location = locateAttachment(zone, desired);
    const port = withLocation(location, () => applyAttachment(txn, request, desired, isDeclared, rotation));
    declared.add(port, location, { options: desired.spec.options });
    return port;
  });
  const listed = new Set(ports);
  const released = listRecordedPorts(txn, request).filter(
    ({ routerPort, owner }) => !listed.has(routerPort) && !retained.has(joinKey(routerPort, owner)),
  );
  for (const port of released) chooseGateways(txn, request, port, rotation);
  if (prune) pruneOrphanedSwitchPorts(txn, request);
  const written = [...ports, ...released.map(({ routerPort }) => routerPort)];
  applyGatewayDrains(txn, listGatewayRows(txn, written, groups));
  for (const table of ["NB_Global", "Logical_Router", "Logical_Router_Port"] as const)
    for (const { _uuid: uuid } of [...txn.rows(table)]) {
      const declarations = declared.list(uuid);
      const isReleasing = (owner: string) =>
        specs.has(owner) &&
        (!retained.has(joinKey(uuid, owner)) || declarations.some((other) => other.owner === owner));
      const row = { table, uuid, location: `zone ${zone}` };
      applyKeys(toAnyTransaction(txn), row, declarations, isReleasing);
    }
}

/** Creates or updates an attachment, but does not set its options. */
function applyAttachment(
  txn: NbTransaction,
  request: ZoneRequest,
  attachment: DesiredAttachment,
  isDeclared: PortMatcher,
  rotation: GatewayRotation,
): Uuid<"Logical_Router_Port"> {
  const { owner, router, transitSwitch, spec } = attachment;
  const { zone, specs, copiedMtus, adoptedPorts, requestsKey } = request;
  const { router_port: name } = spec;
  const { router: routerRow, ports } = findAttachment(txn, router, transitSwitch);
  const unlisted = ports.find((port) => !isDeclared(router, transitSwitch, port.router.name));
  if (unlisted !== undefined && !ports.some((port) => port.router.name === name))
    throw new PreconditionError(
      `router ${router} is already attached to ${transitSwitch} through port ${unlisted.router.name}, but the manifest expects port ${name}; run ovn-icctl detach first`,
      { code: "already-exists" },
    );
  const switchPorts = ports.flatMap((port) =>
    port.router.name === (name ?? port.router.name) ? port.switch.name : [],
  );
  if (spec.switch_port !== undefined && switchPorts.length > 0 && !switchPorts.includes(spec.switch_port))
    throw new PreconditionError(
      `router ${router} is already attached to ${transitSwitch} through switch port ${switchPorts[0]}, but the manifest expects switch port ${spec.switch_port}; run ovn-icctl detach first`,
      { code: "already-exists" },
    );
  const defaults = getDefaultPortNames(zone, routerRow, transitSwitch);
  const result = ensureAttachment(txn, {
    router,
    transitSwitch,
    routerPort: name ?? defaults.routerPort,
    isNamed: name !== undefined,
    switchPort: spec.switch_port ?? defaults.switchPort,
    networks: spec.networks ?? null,
    mac: spec.mac ?? null,
    gateways: null,
    suggested: [],
    mtu: spec.options?.[GATEWAY_MTU_OPTION.name] === undefined ? copiedMtus?.get(transitSwitch) : undefined,
    options: new Map(),
    routes: false,
    requestsKey: requestsKey?.(transitSwitch) ?? false,
  });
  if (result.isNew)
    txn.setKey("Logical_Switch_Port", result.switchPort, "external_ids", CREATOR_KEY.name, owner);
  const isReleasing = (holder: string) => specs.has(holder) || adoptedPorts?.has(result.switchPort) === true;
  const source = locateAttachment(zone, attachment);
  if (listsGateways(spec)) applyListedGateways(txn, request, result, { source, spec }, isReleasing);
  else chooseGateways(txn, request, result, rotation);
  return result.routerPort;
}

/** Sets the gateways of a port for which no manifest lists any. */
function chooseGateways(
  txn: NbTransaction,
  request: ZoneRequest,
  port: PortOfRouter,
  rotation: GatewayRotation,
): void {
  const { specs, copiedGateways } = request;
  const row = txn.get("Logical_Router_Port", port.routerPort);
  const owner = findPortRecord(row)?.owner;
  applyUnlistedGateways(txn, request, port, {
    choose: () => {
      // A port that copies its order also takes a turn, so that its partner keeps the order that was simulated.
      const next = rotation();
      return copiedGateways?.get(row?.name ?? "") ?? next;
    },
    isReturning: owner !== undefined && specs.has(owner),
  });
}

/** Lists the ports whose gateways one of the manifests has changed, sorted by name. */
function listRecordedPorts(txn: NbTransaction, { specs }: ZoneRequest) {
  return [...txn.rows("Logical_Router")]
    .flatMap(({ _uuid: router, ports }) =>
      ports.flatMap((routerPort) => {
        const row = txn.get("Logical_Router_Port", routerPort);
        const owner = findPortRecord(row)?.owner;
        return row && owner !== undefined && specs.has(owner)
          ? { router, routerPort, owner, name: row.name }
          : [];
      }),
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Returns the Gateway_Chassis and HA_Chassis rows of some ports and groups. */
function listGatewayRows(
  txn: NbTransaction,
  ports: readonly Uuid<"Logical_Router_Port">[],
  groups: readonly Uuid<"HA_Chassis_Group">[],
): Set<Uuid> {
  const rows = ports.flatMap((uuid) => txn.get("Logical_Router_Port", uuid) ?? []);
  const used = [...groups, ...rows.flatMap(({ ha_chassis_group }) => ha_chassis_group ?? [])];
  return new Set<Uuid>([
    ...rows.flatMap(({ gateway_chassis }) => gateway_chassis),
    ...used.flatMap((uuid) => txn.get("HA_Chassis_Group", uuid)?.ha_chassis ?? []),
  ]);
}

/** Returns the gateways for the next port that needs them. */
type GatewayRotation = () => GatewayPriority[];

/** Starts with the given order, and shifts it for each port, so that consecutive ports are active on different chassis. */
function rotateGateways(gateways: readonly GatewayPriority[]): GatewayRotation {
  let turns = 0;
  return () => {
    const offset = turns++;
    return gateways.map(({ chassis, priority }, i) => ({
      chassis: gateways[(i + offset) % gateways.length]?.chassis ?? chassis,
      priority,
    }));
  };
}

/** Checks whether a manifest lists a router port. An attachment without `router_port` matches any port. */
type PortMatcher = (router: string, transitSwitch: string, port: string) => boolean;

function createPortMatcher(attachments: readonly DesiredAttachment[]): PortMatcher {
  const byLink = groupByKeys(attachments, ({ router, transitSwitch }) => [joinKey(router, transitSwitch)]);
  return (router, transitSwitch, port) =>
    byLink.get(joinKey(router, transitSwitch))?.some(({ spec }) => (spec.router_port ?? port) === port) ===
    true;
}

/** Returns the name of the manifest that owns a row, or undefined unless that manifest is part of the request. */
function findRequestOwner(
  { specs }: ZoneRequest,
  row: { readonly external_ids: ReadonlyMap<string, string> } | undefined,
): string | undefined {
  const owner = CREATOR_KEY.get(row);
  return owner !== undefined && specs.has(owner) ? owner : undefined;
}

/** An attachment that belongs to the manifest named `owner`, which no longer lists it. */
export interface ObsoleteAttachment {
  readonly owner: string;
  readonly router: LogicalRouter;
  readonly transitSwitch: string;
  readonly port: LogicalRouterPort;
}

/** Returns the attachments that belong to the manifests but are no longer listed in them. */
export function listObsoleteAttachments(txn: NbTransaction, request: ZoneRequest): ObsoleteAttachment[] {
  return listUndeclaredAttachments(txn, request).filter(({ isSuspended }) => !isSuspended);
}

/** Like `listObsoleteAttachments`, but includes the ports of a router that is missing because it was renamed. */
function listUndeclaredAttachments(txn: NbTransaction, request: ZoneRequest) {
  const suspended = new Set(request.suspended?.map(({ switchPort }) => switchPort));
  const isDeclared = createPortMatcher(request.attachments);
  const routerByPort = new Map(
    [...txn.rows("Logical_Router")].flatMap((router) => router.ports.map((uuid) => [uuid, router])),
  );
  return [...txn.rows("Logical_Switch")].flatMap((ls) => {
    const transitSwitch = TRANSIT_SWITCH_KEY.get(ls);
    if (transitSwitch === undefined) return [];
    return ls.ports.flatMap((uuid) => {
      const switchPort = txn.get("Logical_Switch_Port", uuid);
      const owner = findRequestOwner(request, switchPort);
      if (switchPort === undefined || owner === undefined) return [];
      const [port] = txn.find("Logical_Router_Port", "name", ROUTER_PORT_OPTION.get(switchPort) ?? "");
      const router = port && routerByPort.get(port._uuid);
      if (port === undefined || router === undefined) return [];
      if (isDeclared(router.name, transitSwitch, port.name)) return [];
      return { owner, router, transitSwitch, port, isSuspended: suspended.has(uuid) };
    });
  });
}

/** Deletes the manifests' switch ports whose router port no longer exists. */
function pruneOrphanedSwitchPorts(txn: NbTransaction, request: ZoneRequest): void {
  const suspended = new Set(request.suspended?.map(({ switchPort }) => switchPort));
  for (const ls of [...txn.rows("Logical_Switch")]) {
    if (!TRANSIT_SWITCH_KEY.has(ls)) continue;
    const orphans = ls.ports.filter((uuid) => {
      const port = txn.get("Logical_Switch_Port", uuid);
      if (port === undefined || findRequestOwner(request, port) === undefined) return false;
      const [routerPort] = txn.find("Logical_Router_Port", "name", ROUTER_PORT_OPTION.get(port) ?? "");
      return routerPort === undefined && !suspended.has(uuid);
    });
    if (orphans.length > 0) txn.mutate("Logical_Switch", ls._uuid, "ports", "delete", orphans);
  }
}

/**
 * Plans the deletion of unused HA chassis groups that belong to the manifests but are no longer listed in
 * them. The deletion needs a separate transaction, because the server refuses to delete a group together
 * with the last port that uses the group.
 */
export function planChassisGroupPrune(request: ZoneRequest): DatabaseEdit<"nb"> {
  const fill = (txn: NbTransaction): void => {
    for (const { _uuid } of listObsoleteChassisGroups(txn, request)) txn.delete("HA_Chassis_Group", _uuid);
  };
  return { database: "nb", zone: request.zone, fill };
}

/** Returns the unused HA chassis groups that belong to the manifests but are no longer listed in them. */
export function listObsoleteChassisGroups(txn: NbTransaction, request: ZoneRequest): HAChassisGroup[] {
  const used = new Set([...txn.rows("Logical_Router_Port")].map((port) => port.ha_chassis_group));
  const listed = new Set([
    ...[...request.specs.values()].flatMap((spec) => Object.keys(spec.ha_chassis_groups ?? {})),
    ...(request.suspended ?? []).flatMap(({ spec }) => spec.ha_chassis_group ?? []),
  ]);
  return [...txn.rows("HA_Chassis_Group")].filter(
    (group) =>
      findRequestOwner(request, group) !== undefined && !used.has(group._uuid) && !listed.has(group.name),
  );
}
