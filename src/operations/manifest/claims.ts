/** Matches the objects that manifests list with the existing rows and their owners. */
import type { Uuid } from "ovsdb-client-ts";
import type { ZoneView } from "#core/model/index";
import { groupByKeys } from "#core/model/index";
import { CREATOR_KEY } from "#core/schema/keys/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { hasOnlyAssertions } from "./apply-assertions.ts";
import type { PortColumns } from "./apply-ic.ts";
import { selectMapColumns, selectTransitKeys, TRANSIT_KINDS } from "./apply-ic.ts";
import type { ZoneRequest } from "./apply-zone.ts";
import { locateAttachment } from "./apply-zone.ts";
import { findExistingPort, findRouter, listAttachedPorts, listGroupPriorities } from "./existing-ports.ts";
import type { ManifestLocation } from "./location.ts";
import { ForeignObjectError, ManifestError } from "./location.ts";
import type { ChassisPriorities, Manifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";
import type { DeclaredKeys, ManifestObject } from "./ownership.ts";
import { findPlatform, getCreator, getRecordColumn } from "./ownership.ts";

/** An existing object that a manifest lists. */
export interface Claim extends ManifestObject {
  readonly manifest: string;
  /** null for an object in IC-NB. */
  readonly zone: string | null;
  /** The row that records the owner. */
  readonly row: { readonly table: string; readonly uuid: Uuid };
  /** Why the manifest cannot own the object, such as `managed by Incus`. */
  readonly obstacle: string | undefined;
  /** The declared keys, and the row that has them if it is not `row`. */
  readonly keys: DeclaredKeys;
  readonly keyRow?: Claim["row"];
  /** Whether the manifest changes the members of an HA chassis group that serves ports outside the manifests. */
  readonly affectsOtherPorts?: boolean;
}

/** @throws PreconditionError if two manifests have the same name, because each would prune the other's objects */
export function requireDistinctNames(manifests: readonly Manifest[]): void {
  for (const [name, { length }] of groupByKeys(manifests, (manifest) => [getManifestName(manifest)]))
    if (length > 1)
      throw new ManifestError([name, "name"], `${length} manifests are named "${name}"`, {
        code: "invalid-argument",
        hints: ["give each manifest its own name, with the key `name`"],
      });
}

/**
 * Lists the existing objects that the manifests list. Several manifests can list a transit switch, a transit router
 * or an HA chassis group, but a port belongs to one manifest.
 *
 * @throws PreconditionError if two manifests claim a port, or disagree about an HA chassis group
 */
export function listClaims(
  deployment: DeploymentState,
  manifests: readonly Manifest[],
  requests: readonly ZoneRequest[],
): Claim[] {
  requireExclusivePorts(manifests, requests);
  const zones = requests.flatMap((request) => {
    const view = deployment.loadedZones.get(request.zone)?.view;
    return view === undefined ? [] : { request, view };
  });
  // The name of a switch port is unique across all zones.
  for (const { zone, attachments } of requests)
    for (const attachment of attachments)
      for (const { request, view } of zones) {
        const port = view.nbIndexes.switchPortByName.get(attachment.spec.switch_port);
        if (port !== undefined)
          requireOwnPort(locateAttachment(zone, attachment), request.zone, "Logical_Switch_Port", port);
      }
  return [
    ...manifests.flatMap((manifest) => listIcClaims(deployment, manifest)),
    ...zones.flatMap(({ request, view }) => {
      const ports = listAttachmentClaims(request, view);
      return [...ports, ...listChassisGroupClaims(request, view, ports)];
    }),
  ];
}

function requireExclusivePorts(manifests: readonly Manifest[], requests: readonly ZoneRequest[]): void {
  const owners = new Map<string, string>();
  const claim = (port: string, location: ManifestLocation): void => {
    const [owner] = location;
    const other = owners.get(port) ?? owner;
    if (other !== owner)
      throw new ManifestError(location, `manifests "${other}" and "${owner}" both claim ${port}`, {
        code: "invalid-argument",
        hints: ["remove the port from one of them"],
      });
    owners.set(port, owner);
  };
  for (const manifest of manifests)
    for (const { section } of TRANSIT_KINDS)
      for (const [transit, spec] of Object.entries(manifest[section] ?? {}))
        for (const name of Object.keys(spec?.ports ?? {}))
          claim(`port ${name}`, [getManifestName(manifest), section, transit, "ports", name]);
  for (const { zone, attachments } of requests)
    for (const attachment of attachments) {
      const { router, transitSwitch, spec } = attachment;
      const location = locateAttachment(zone, attachment);
      claim(`the port of ${zone}/${router} on ${transitSwitch}`, location);
      if (spec.switch_port !== undefined) claim(`port ${spec.switch_port}`, location);
      if (spec.router_port !== undefined) claim(`router port ${spec.router_port} in zone ${zone}`, location);
    }
}

/** @throws PreconditionError if another manifest owns the port */
function requireOwnPort(
  location: ManifestLocation,
  zone: string | null,
  table: string,
  port: NamedRow,
): void {
  const [manifest] = location;
  const owner = getCreator(table, port) ?? manifest;
  if (owner === manifest) return;
  const program = zone === null ? "ovn-ic-nbctl" : "ovn-nbctl";
  throw new ForeignObjectError(
    location,
    owner,
    `manifest "${manifest}" claims port ${port.name}${zone === null ? "" : ` in zone ${zone}`}, which belongs to manifest "${owner}"`,
    [
      `remove the port from manifest "${manifest}"`,
      {
        text: `to transfer it instead, remove it from "${owner}", and run this command`,
        argv: [program, "remove", table, port.name, getRecordColumn(table), CREATOR_KEY.name],
        zone,
      },
      { parts: ["to complete the transfer, apply with ", { option: "adopt" }] },
    ],
  );
}

type NamedRow = Readonly<Record<string, unknown>> & { readonly _uuid: Uuid; readonly name: string };

/**
 * Builds the claim of a manifest on an existing row.
 *
 * @param related further rows to check for the mark of a platform, such as the transit switch of a port. If a
 * platform manages one of them, it also manages `row`.
 */
function createClaim(
  subject: Pick<Claim, "manifest" | "zone" | "kind" | "keys">,
  table: string,
  row: NamedRow,
  related: readonly (NamedRow | undefined)[] = [],
): Claim {
  const owner = getCreator(table, row);
  const [platform] = [row, ...related].flatMap((other) => findPlatform(other ?? {}) ?? []);
  const manager =
    owner === undefined ? platform : owner === subject.manifest ? undefined : `manifest "${owner}"`;
  const obstacle = manager === undefined ? undefined : `managed by ${manager}`;
  return { ...subject, name: row.name, row: { table, uuid: row._uuid }, owner, obstacle };
}

function listIcClaims({ ic: { icNbIndexes } }: DeploymentState, declared: Manifest): Claim[] {
  const manifest = getManifestName(declared);
  return TRANSIT_KINDS.flatMap(({ table, section, portTable }) => {
    const [kind, transits, ports] =
      table === "Transit_Switch"
        ? (["switches", icNbIndexes.transitSwitchByName, icNbIndexes.transitSwitchPortByName] as const)
        : (["routers", icNbIndexes.transitRouterByName, icNbIndexes.transitRouterPortByName] as const);
    return Object.entries(declared[section] ?? {}).flatMap(([name, spec]) => {
      const transit = transits.get(name);
      const portClaims = Object.entries<PortColumns | null>(spec?.ports ?? {}).flatMap(
        ([portName, columns]) => {
          const port = ports.get(portName);
          if (port === undefined) return [];
          requireOwnPort([manifest, section, name, "ports", portName], null, portTable, port);
          const keys = selectMapColumns(columns);
          return createClaim({ manifest, zone: null, kind: "ports", keys }, portTable, port, [transit]);
        },
      );
      if (transit === undefined || hasOnlyAssertions(spec)) return portClaims;
      const keys = selectTransitKeys(spec);
      return [createClaim({ manifest, zone: null, kind, keys }, table, transit), ...portClaims];
    });
  });
}

function listAttachmentClaims({ zone, attachments }: ZoneRequest, view: ZoneView): Claim[] {
  return attachments.flatMap((attachment) => {
    const { owner: manifest, router, transitSwitch, spec } = attachment;
    for (const other of listAttachedPorts(view, findRouter(view, router)))
      if (other.transitSwitch === transitSwitch)
        requireOwnPort(locateAttachment(zone, attachment), zone, "Logical_Switch_Port", other.switchPort);
    const port = findExistingPort(view, attachment);
    if (port === undefined) return [];
    const subject = { manifest, zone, kind: "ports", keys: { options: spec.options } } as const;
    // Incus and kube-ovn mark only the transit switch, not its ports.
    const related = [port.routerPort, view.icNbIndexes.transitSwitchByName.get(transitSwitch)];
    return {
      ...createClaim(subject, "Logical_Switch_Port", port.switchPort, related),
      keyRow: { table: "Logical_Router_Port", uuid: port.routerPort._uuid },
    };
  });
}

/** @param ports the claims of the zone's attachments */
function listChassisGroupClaims(
  { zone, specs }: ZoneRequest,
  view: ZoneView,
  ports: readonly Claim[],
): Claim[] {
  const users = groupByKeys(view.nb.Logical_Router_Port, (port) => [port.ha_chassis_group]);
  const claimByPort = new Map(ports.map((claim) => [claim.keyRow?.uuid, claim]));
  const declarations = new Map<string, { manifest: string; members: string }>();
  return [...specs].flatMap(([manifest, spec]) =>
    Object.entries(spec.ha_chassis_groups ?? {}).flatMap(([name, priorities]) => {
      const members = formatMembers(priorities ?? {});
      const first = declarations.get(name) ?? { manifest, members };
      declarations.set(name, first);
      const location = [manifest, "zones", zone, "ha_chassis_groups", name] as const;
      const subject = `HA chassis group ${name} in zone ${zone}`;
      if (first.members !== members)
        throw new ManifestError(
          location,
          `manifests "${first.manifest}" and "${manifest}" give ${subject} different members`,
          { code: "invalid-argument" },
        );
      const group = view.nb.HA_Chassis_Group.index("name").get(name);
      if (group === undefined) return [];
      const claim = createClaim({ manifest, zone, kind: "groups", keys: {} }, "HA_Chassis_Group", group);
      const isChanged = members !== formatMembers(listGroupPriorities(view, group));
      if (isChanged && claim.owner !== undefined && !specs.has(claim.owner))
        throw new ManifestError(
          location,
          `cannot change ${subject}: it belongs to manifest "${claim.owner}"`,
          {
            code: "failed-precondition",
            hints: [
              `remove it from ha_chassis_groups of manifest "${manifest}"; ports can still refer to it`,
            ],
          },
        );
      if (claim.owner !== undefined) return claim;
      const userClaims = (users.get(group._uuid) ?? []).map(({ _uuid }) => claimByPort.get(_uuid));
      const isShared = userClaims.some((user) => user?.manifest !== manifest || user.obstacle !== undefined);
      return {
        ...claim,
        obstacle: claim.obstacle ?? (isShared ? "used by other ports" : undefined),
        affectsOtherPorts: isChanged && userClaims.includes(undefined),
      };
    }),
  );
}

function formatMembers(priorities: ChassisPriorities): string {
  return JSON.stringify(Object.entries(priorities).sort());
}
