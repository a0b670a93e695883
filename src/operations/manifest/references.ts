/** Checks that manifests refer only to objects that exist, and that their tenants may use. */

import type { Transaction } from "ovsdb-client-ts";
import type { Schemas, ZoneView } from "#core/model/index";
import { isSharedTransit } from "#core/model/transit/shared-transits";
import type { LogicalRouter } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { suggestClosestName } from "../attach/name-hints.ts";
import { TRANSIT_KINDS } from "./apply-ic.ts";
import type { ZoneRequest } from "./apply-zone.ts";
import { locateAttachment } from "./apply-zone.ts";
import type { AttachedPort } from "./existing-ports.ts";
import { findExistingPort, findRouter, listAttachedPorts } from "./existing-ports.ts";
import type { ManifestLocation } from "./location.ts";
import { ManifestError } from "./location.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";
import { getCreator } from "./ownership.ts";

/**
 * Checks that the routers and transit switches in a zone's sections exist. The hint for a misspelled name
 * never suggests an object of another tenant, because following it would connect the two tenants.
 *
 * @throws ManifestError if a zone's sections refer to a nonexistent router or transit switch
 */
export function requireKnownReferences(
  manifests: readonly Manifest[],
  request: ZoneRequest,
  view: ZoneView,
): void {
  const { zone, specs, attachments } = request;
  for (const [owner, { routers = {} }] of specs) {
    const name = Object.keys(routers).find((router) => findRouter(view, router) === undefined);
    if (name !== undefined)
      throw new ManifestError(
        [owner, "zones", zone, "routers", name],
        `unknown router "${name}" in zone ${zone}`,
        { code: "unknown-router", hints: suggestClosestName(name, listTenantRouters(owner, request, view)) },
      );
  }
  const declared = groupByKeys(manifests, ({ transit_switches = {} }) => Object.keys(transit_switches));
  for (const attachment of attachments) {
    const { owner, router, transitSwitch } = attachment;
    if (declared.has(transitSwitch) || view.icNbIndexes.transitSwitchByName.has(transitSwitch)) continue;
    const candidates = [
      ...[...declared].flatMap(([name, listing]) =>
        listing.map(getManifestName).includes(owner) ? { name } : [],
      ),
      ...listAttachedPorts(view, findRouter(view, router)).map((port) => ({ name: port.transitSwitch })),
      ...[...view.icNb.Transit_Switch].filter(isSharedTransit),
    ];
    throw new ManifestError(locateAttachment(zone, attachment), `unknown transit switch "${transitSwitch}"`, {
      code: "unknown-transit-switch",
      hints: [
        ...suggestClosestName(transitSwitch, candidates),
        "check the name; to create the switch instead, list it in the top-level transit_switches",
      ],
    });
  }
}

/**
 * Lists the routers that may belong to the tenant of the manifest `owner`, as suggestions for a misspelled
 * name. Omits the routers that appear to belong to another tenant, such as a router that only another
 * manifest has attached.
 */
function listTenantRouters(
  owner: string,
  { specs, attachments }: ZoneRequest,
  view: ZoneView,
): LogicalRouter[] {
  const foreign = new Set(
    [...specs].flatMap(([name, { routers = {} }]) => (name === owner ? [] : Object.keys(routers))),
  );
  const switches = attachments.flatMap((attachment) =>
    attachment.owner === owner ? attachment.transitSwitch : [],
  );
  const isOwn = ({ switchPort, transitSwitch }: AttachedPort) => {
    const creator = getCreator("Logical_Switch_Port", switchPort);
    if (creator !== undefined) return creator === owner;
    const row = view.icNbIndexes.transitSwitchByName.get(transitSwitch);
    return switches.length === 0 || (switches.includes(transitSwitch) && !(row && isSharedTransit(row)));
  };
  return [...view.nb.Logical_Router].filter((router) => {
    const ports = listAttachedPorts(view, router);
    return ports.length === 0 ? !foreign.has(router.name) : ports.some(isOwn);
  });
}

/**
 * @param planned IC-NB with the changes of the manifests
 * @throws ManifestError if a manifest shares, or adds a port to, another manifest's private transit switch or router
 */
export function requireSharedTransits(
  { ic, loadedZones }: DeploymentState,
  planned: Transaction<Schemas["icNb"]>,
  manifests: readonly Manifest[],
  requests: readonly ZoneRequest[],
): void {
  const check = (
    location: ManifestLocation,
    action: string,
    table: "Transit_Switch" | "Transit_Router",
    name: string,
  ) => {
    const [manifest] = location;
    const [row] = planned.find(table, "name", name);
    const owner = row === undefined || isSharedTransit(row) ? undefined : getCreator(table, row);
    if (owner === undefined || owner === manifest) return;
    throw new ManifestError(
      location,
      `manifest "${manifest}" cannot ${action} ${name}: it is private to manifest "${owner}"`,
      {
        code: "failed-precondition",
        hints: [`check the name, or set "shared: true" on ${name} in manifest "${owner}"`],
      },
    );
  };
  for (const { zone, attachments } of requests) {
    const view = loadedZones.get(zone)?.view;
    for (const attachment of attachments.filter((candidate) => view && !findExistingPort(view, candidate)))
      check(locateAttachment(zone, attachment), "attach to", "Transit_Switch", attachment.transitSwitch);
  }
  for (const { table, section, portTable } of TRANSIT_KINDS) {
    const existing = new Set([...ic.icNb[portTable]].map(({ name }) => name));
    const entries = manifests.flatMap((manifest) =>
      Object.entries(manifest[section] ?? {}).map(([name, spec]) => ({
        owner: getManifestName(manifest),
        name,
        spec,
      })),
    );
    for (const { owner, name, spec } of entries) {
      const port = Object.keys(spec?.ports ?? {}).find((portName) => !existing.has(portName));
      if (port !== undefined) check([owner, section, name, "ports", port], "attach to", table, name);
      if (spec?.shared) check([owner, section, name, "shared"], "share", table, name);
    }
  }
}
