/**
 * Finds the differences between manifests and databases that `apply` does not change: additions to the objects that
 * the manifests own. Only the operator can decide whether the manifest or the database is right.
 */

import type { Transaction } from "ovsdb-client-ts";
import {
  compareGateways,
  FIRST_GATEWAY_PRIORITY,
  getConfiguredPriority,
  listAssignedGateways,
} from "#core/model/gateways/gateways";
import type { GatewayPriority, Schemas, ZoneView } from "#core/model/index";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import { isSharedTransit } from "#core/model/transit/shared-transits";
import { listTransitSwitchPorts } from "#core/model/transit/transit-ports";
import {
  AGGREGATE_OPTION,
  FILTER_ADVERTISE_OPTION,
  FILTER_LEARN_OPTION,
  ROUTE_TAG_OPTION,
  ROUTER_PORT_OPTION,
  TAG_RULES_OPTION,
  WITHDRAWN_KEY,
} from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import { compareNatural } from "#core/util/natural-order";
import type { Hint, Problem } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { summarizeNames } from "#core/util/summarize-names";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import { TRANSIT_KINDS } from "./apply-ic.ts";
import type { DesiredAttachment, ZoneRequest } from "./apply-zone.ts";
import { locateAttachment } from "./apply-zone.ts";
import { selectChosenGateways } from "./chosen-gateways.ts";
import type { Claim } from "./claims.ts";
import type { AttachedPort } from "./existing-ports.ts";
import { findExistingPort } from "./existing-ports.ts";
import type { ManifestLocation } from "./location.ts";
import { findPlatform, getCreator, isOwnedOption } from "./ownership.ts";

/** A difference between the manifests and the databases that `apply` reports, but does not change. */
export interface Drift extends Problem {
  /**
   * - `unlisted-port`: no manifest lists a port on a private transit switch or transit router
   * - `unlisted-option`: the manifest does not list an `ic-*` option of its port
   * - `disabled-port`: the router port or the switch port is disabled
   * - `lost-gateway`: the port lacks a gateway that `apply` had chosen
   */
  readonly kind: "unlisted-port" | "unlisted-option" | "disabled-port" | "lost-gateway";
  /** The manifest that owns the switch or the port. */
  readonly manifest: string;
  /** The name of the port. */
  readonly port: string;
}

/** The manifests of a change, as they relate to the existing rows. */
export interface DriftContext {
  readonly deployment: DeploymentState;
  readonly requests: readonly ZoneRequest[];
  /** The zones to check; undefined for all. */
  readonly zones: readonly string[] | undefined;
  /** All existing objects that the manifests list. */
  readonly claims: readonly Claim[];
  /** The claims of the objects that belong to their manifest after the change. */
  readonly owned: readonly Claim[];
  /** IC-NB with the changes of the manifests. */
  readonly planned: Transaction<Schemas["icNb"]>;
  /** The manifests that are known to have no file, and therefore list nothing. */
  readonly otherOwners: readonly string[];
  /** See `ApplyManifestOptions.locate`. */
  readonly locate: ((...location: ManifestLocation) => string) | undefined;
}

/** Lists the drift of all owned objects, sorted by zone and port. */
export function findDrift(context: DriftContext): Drift[] {
  const listed = new Set(context.claims.map(({ row }) => row.uuid));
  const owned = new Set(context.owned.map(({ row }) => row.uuid));
  const isPrivateTransit = ({ row, name }: Claim) =>
    TRANSIT_KINDS.some(({ table }) => {
      const [transit] = table === row.table ? context.planned.find(table, "name", name) : [];
      return transit !== undefined && !isSharedTransit(transit);
    });
  const unlisted = context.owned
    .filter(isPrivateTransit)
    .flatMap((claim) => findUnlistedPorts(context, claim, listed));
  const changed = context.requests.flatMap(({ zone, attachments, defaultGateways }) => {
    const view = context.deployment.loadedZones.get(zone)?.view;
    if (view === undefined) return [];
    return attachments.flatMap((attachment) => {
      const port = findExistingPort(view, attachment);
      if (port === undefined) return [];
      const place = () =>
        context.locate?.(...locateAttachment(zone, attachment)) ?? `manifest "${attachment.owner}"`;
      const subject = { ...port, zone, attachment, place };
      return [
        ...(owned.has(port.switchPort._uuid)
          ? [...findUnlistedOptions(subject), ...findDisabledPorts(subject)]
          : []),
        ...findLostGateways(subject, view, defaultGateways),
      ];
    });
  });
  return [...unlisted, ...changed].sort(
    (a, b) => compareNatural(a.zone ?? "", b.zone ?? "") || compareNatural(a.port, b.port),
  );
}

/** A port on a transit switch or transit router, and the command that removes it. */
interface ForeignPort {
  readonly zone: string | null;
  readonly name: string;
  readonly detail?: string;
  readonly removal: Hint;
}

function findUnlistedPorts(context: DriftContext, transit: Claim, listed: ReadonlySet<string>): Drift[] {
  const { deployment, zones } = context;
  const isSelected = (zone: string) => zones?.includes(zone) !== false && !isPeer(deployment.zones.get(zone));
  // The ports of a manifest that is applied are either listed or obsolete, and a prune deletes the obsolete ones.
  const isForeign = (table: string, row: Readonly<Record<string, unknown>> & { readonly _uuid: string }) => {
    const owner = getCreator(table, row);
    if (owner !== undefined) return context.otherOwners.includes(owner);
    return !listed.has(row._uuid) && findPlatform(row) === undefined;
  };
  const ports = [
    ...listDeclaredPorts(deployment, transit, isForeign, isSelected),
    ...[...deployment.zones.values()].flatMap((zone) => {
      if (transit.kind !== "switches" || !isSelected(zone.name)) return [];
      if (zone.kind !== "loaded") return listRegisteredPorts(deployment, zone.name, transit.name);
      return listLocalPorts(zone.view, transit.name)
        .filter((port) => isForeign("Logical_Switch_Port", port))
        .flatMap((port) => describeLocalPort(zone.name, zone.view, transit.name, port) ?? []);
    }),
  ];
  const { manifest } = transit;
  return ports.map(({ zone, name, detail = "", removal }) => ({
    kind: "unlisted-port",
    manifest,
    port: name,
    zone,
    text: `no manifest lists port ${name}${detail} on ${transit.name}, which is private to manifest "${manifest}"`,
    hints: [
      removal,
      `to keep it, list it in manifest "${manifest}", or set "shared: true" on ${transit.name}`,
    ],
  }));
}

/** Lists the foreign ports that IC-NB declares. */
function listDeclaredPorts(
  { ic, loadedZones }: DeploymentState,
  { row, name: transit }: Claim,
  isForeign: (table: string, port: { readonly _uuid: string }) => boolean,
  isSelected: (zone: string) => boolean,
): ForeignPort[] {
  return TRANSIT_KINDS.flatMap(({ table, portTable, deleteCommand }) =>
    (ic.icNb[table].get(row.uuid)?.ports ?? []).flatMap((uuid) => {
      const port = ic.icNb[portTable].get(uuid);
      if (port === undefined || !isForeign(portTable, port)) return [];
      const gateway = ic.icSbIndexes.gatewayByName.get(port.chassis);
      const zone = ic.icSb.Availability_Zone.follow(gateway?.availability_zone)?.name;
      if (zone !== undefined && !isSelected(zone)) return [];
      // Deleting only the port of a transit router would leave its peer in the zone.
      const link = findLinkedDatapath(loadedZones.get(zone)?.view, port.name);
      const argv = link
        ? suggestArgv("detach", `${zone}/${link.datapath}`, transit, "--router-port", link.routerPort)
        : ["ovn-ic-nbctl", deleteCommand, port.name];
      return { zone: null, name: port.name, removal: { text: "to remove it", argv } };
    }),
  );
}

/** Returns the switch or router that a transit router's port connects, and the router port by which `detach` selects it. */
function findLinkedDatapath(view: ZoneView | undefined, port: string) {
  if (view === undefined) return undefined;
  const { nb, nbIndexes } = view;
  const own = nbIndexes.routerPortByName.get(port);
  const ls = own && findAttachedSwitch(view, own);
  if (ls !== undefined) return { datapath: ls.name, routerPort: port };
  const peer = nb.Logical_Router_Port.index("peer").get(port);
  const router = nbIndexes.routerByPort.get(peer?._uuid);
  return peer && router && { datapath: router.name, routerPort: peer.name };
}

/** Lists a zone's ports on a transit switch, except for those that its controller has created or withdrawn. */
function listLocalPorts(view: ZoneView, transitSwitch: string): LogicalSwitchPort[] {
  return listTransitSwitchPorts(view, transitSwitch).filter(
    (port) =>
      port.type !== "remote" &&
      !WITHDRAWN_KEY.has(port) &&
      !view.icNbIndexes.transitSwitchPortByName.has(port.name),
  );
}

/** Returns undefined for the port of a platform that marks only the router port. */
function describeLocalPort(
  zone: string,
  view: ZoneView,
  transitSwitch: string,
  port: LogicalSwitchPort,
): ForeignPort | undefined {
  const { name } = port;
  const routerPort = view.nbIndexes.routerPortByName.get(ROUTER_PORT_OPTION.get(port));
  const router = view.nbIndexes.routerByPort.get(routerPort?._uuid);
  if (routerPort === undefined || router === undefined)
    return { zone, name, removal: { text: "to remove it", argv: ["ovn-nbctl", "lsp-del", name] } };
  if (findPlatform(routerPort) !== undefined) return undefined;
  const label = router.name || router._uuid;
  const argv = suggestArgv("detach", `${zone}/${label}`, transitSwitch, "--router-port", routerPort.name);
  return { zone, name, detail: ` of router ${label}`, removal: { text: "to remove it", argv } };
}

/** Lists the ports of an unreadable zone. No manifest lists them, because its zone would have to be readable. */
function listRegisteredPorts({ ic, zones }: DeploymentState, zone: string, transit: string): ForeignPort[] {
  return ic.icSbIndexes.portBySwitch
    .find(transit)
    .filter((port) => port.availability_zone === zones.get(zone)?.row?._uuid)
    .filter((port) => !ic.icNbIndexes.transitSwitchPortByName.has(port.logical_port))
    .map(({ logical_port: name }) => ({
      zone,
      name,
      removal: "its owner is unknown, because the zone cannot be read; repeat the check when it is reachable",
    }));
}

/** An existing port that a manifest lists. */
interface ListedPort extends AttachedPort {
  readonly zone: string;
  readonly attachment: DesiredAttachment;
  place(): string;
}

function findUnlistedOptions(port: ListedPort): Drift[] {
  const { zone, attachment, routerPort, place } = port;
  const { owner: manifest, spec } = attachment;
  return [...routerPort.options]
    .filter(([key]) => key.startsWith("ic-") && !Object.hasOwn(spec.options ?? {}, key))
    .filter(([key]) => !isOwnedOption(routerPort.external_ids, key))
    .map(([key, value]) => ({
      kind: "unlisted-option",
      manifest,
      port: routerPort.name,
      zone,
      text: `${key}=${value} on port ${routerPort.name} is not in manifest "${manifest}"`,
      // Listing comes first, because the removal of a filter can join tenants.
      hints: [`to keep it, list it under the port's "options" in ${place()}`, suggestRemoval(port, key)],
    }));
}

/** Prefers `attach`, because it refuses a removal that joins tenants. */
function suggestRemoval(port: ListedPort, key: string): Hint {
  const settings = [
    [FILTER_LEARN_OPTION, "--learn=all"],
    [FILTER_ADVERTISE_OPTION, "--advertise=all"],
    [TAG_RULES_OPTION, "--learn-tags=all"],
    [ROUTE_TAG_OPTION, "--tag=none"],
    [AGGREGATE_OPTION, "--aggregate=none"],
  ] as const;
  const setting = settings.find(([{ name }]) => name === key)?.[1];
  if (setting !== undefined) return { text: "to remove it", argv: suggestAttach(port, setting) };
  const argv = ["ovn-nbctl", "remove", "Logical_Router_Port", port.routerPort.name, "options", key];
  return { text: "to remove it, unless it keeps tenants apart", argv };
}

function suggestAttach(
  { zone, attachment, transitSwitch, routerPort }: ListedPort,
  ...options: string[]
): string[] {
  return suggestArgv(
    "attach",
    `${zone}/${attachment.router}`,
    transitSwitch,
    "--router-port",
    routerPort.name,
    ...options,
  );
}

function findDisabledPorts({ zone, attachment, routerPort, switchPort }: ListedPort): Drift[] {
  const ports = [
    { row: routerPort, command: "lrp-set-enabled" },
    { row: switchPort, command: "lsp-set-enabled" },
  ];
  return ports
    .filter(({ row }) => row.enabled === false)
    .map(({ row: { name }, command }) => ({
      kind: "disabled-port",
      manifest: attachment.owner,
      port: name,
      zone,
      text: `port ${name} of manifest "${attachment.owner}" is disabled`,
      hints: [
        { text: "unless that is deliberate, enable it", argv: ["ovn-nbctl", command, name, "enabled"] },
      ],
    }));
}

/** @param gateways the zone's interconnection gateways */
function findLostGateways(port: ListedPort, view: ZoneView, gateways: readonly GatewayPriority[]): Drift[] {
  const { zone, attachment, routerPort, place } = port;
  const { owner: manifest, spec } = attachment;
  const current = listAssignedGateways(view, routerPort);
  // The plan itself sets the gateways that the manifest lists, and chooses again for a port without any.
  if (spec.gateway_chassis !== undefined || spec.ha_chassis_group !== undefined || current.length === 0)
    return [];
  const names = current
    .map(({ chassis, row }) => ({ chassis, priority: getConfiguredPriority(row) }))
    .sort(compareGateways)
    .map(({ chassis }) => chassis);
  const lost = selectChosenGateways(routerPort, gateways).filter((name) => !names.includes(name));
  if (lost.length === 0) return [];
  // The lost gateways come back as standbys, so that the repair moves no traffic.
  const options = [...names, ...lost].flatMap((name, i) => [
    "--gateway",
    `${name}:${Math.max(1, FIRST_GATEWAY_PRIORITY - i)}`,
  ]);
  const argv = suggestAttach(port, ...options);
  const [subject] = summarizeNames("gateway", lost);
  return [
    {
      kind: "lost-gateway",
      manifest,
      port: routerPort.name,
      zone,
      text: `port ${routerPort.name} has lost ${subject}, which apply had chosen for it`,
      hints: [
        { text: "to restore its redundancy", argv },
        `to keep the current gateways, list them as gateway_chassis of the port in ${place()}`,
      ],
    },
  ];
}
