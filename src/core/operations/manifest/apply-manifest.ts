import { suggestGateways } from "#core/deployment/gateways";
import { createUnknownNameError } from "#core/util/known-names";
import { findClosestMatch } from "#core/util/nearest";
import type { Problem } from "#core/util/problem";
import type {
  ChangeOptions,
  ChangeRequest,
  ChangeResult,
  ChangeScope,
  ChangeSession,
  Detachment,
} from "../pipeline/index.ts";
import { applyChange, listZoneScopes } from "../pipeline/index.ts";
import { findSharedGroupErrors, findUnownedObjects, planAdoption } from "./adoption.ts";
import { allocateAddresses } from "./allocate-addresses.ts";
import { planIcPrune } from "./apply-ic.ts";
import type { ZoneRequest } from "./apply-zone.ts";
import { listDesiredAttachments, planChassisGroupPrune, planZoneApply } from "./apply-zone.ts";
import { listClaims, requireDistinctNames } from "./claims.ts";
import { findExistingPort } from "./existing-ports.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";
import {
  findAttachmentErrors,
  findDrainWarnings,
  findIcErrors,
  findObsoleteObjects,
  findUnmanagedOptions,
  requireKnownReferences,
} from "./validate.ts";
import { omitOtherZones, retainSharedRows } from "./zone-part.ts";

/** The options of `applyManifest`. */
export interface ApplyManifestOptions extends ChangeOptions {
  /** Changes only IC-NB and these zones, and prunes nothing that another zone uses. Default: all zones. */
  readonly zones?: readonly string[] | undefined;
  /** Deletes the objects that the manifest owns but no longer lists. Default: false. */
  readonly prune?: boolean | undefined;
  /** Makes the manifest the owner of the existing objects that it lists and that have no owner. Default: false. */
  readonly adopt?: boolean | undefined;
  /** Warns about the objects that `adopt` would take over. Default: true. */
  readonly reportUnowned?: boolean | undefined;
  /** Warns about route options that are set in a zone but that no manifest lists. Default: false. */
  readonly reportUnmanaged?: boolean | undefined;
}

/** The outcome of `applyManifest`. */
export interface ApplyManifestResult extends ChangeResult {
  /** True if `prune` would delete objects. A warning of the plan lists them. */
  readonly hasObsoleteObjects: boolean;
}

/**
 * Makes the databases match one or more manifests in a single change, like `ovn-icctl apply`. A manifest's shape is
 * not checked; validate untrusted input against `json-schema/interconnection.json` first.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if the manifest names an unknown zone, router or transit switch, or a zone cannot be read
 * @throws ProblemError if two manifests have the same name or claim the same port
 * @example await applyManifest(session, { version: 1, transit_switches: { ts1: {} } });
 */
export async function applyManifest(
  session: ChangeSession,
  manifest: Manifest | readonly Manifest[],
  options: ApplyManifestOptions = {},
): Promise<ApplyManifestResult> {
  const manifests = [manifest].flat();
  requireDistinctNames(manifests);
  let hasObsoleteObjects = false;
  const build = () => {
    const request = buildRequest(session, manifests, options);
    hasObsoleteObjects = request.hasObsoleteObjects;
    return request;
  };
  const result = await applyChange(session, build, options);
  return { ...result, hasObsoleteObjects };
}

function buildRequest(
  session: ChangeSession,
  shared: readonly Manifest[],
  options: ApplyManifestOptions,
): ChangeRequest & { readonly hasObsoleteObjects: boolean } {
  const { prune = false, adopt = false, reportUnmanaged = false, reportUnowned = true } = options;
  const deployment = session.deployment();
  const { zones: selected } = options;
  const manifests = selected ? shared.map((manifest) => omitOtherZones(manifest, selected)) : shared;
  const retained = selected ? retainSharedRows(deployment, shared, selected) : shared;
  for (const zone of selected ?? new Set(manifests.flatMap(({ zones = {} }) => Object.keys(zones))))
    requireReadableZone(session, zone);
  const errors = manifests.map((manifest) => findIcErrors(manifest, deployment));
  const warnings: (Problem | Problem[])[] = [];
  const filterChanges: ZoneRequest[] = [];
  const portAdditions: ZoneRequest[] = [];
  // A zone that a manifest omits may still have keys and rows from an earlier version of the manifest.
  for (const { name: zone, view, rows } of deployment.zones.values()) {
    if (rows === null || selected?.includes(zone) === false) continue;
    if (view === null) {
      warnings.push({
        zone,
        text: "cannot read the zone; settings previously applied from this manifest are left unchanged",
      });
      continue;
    }
    const specs = new Map(
      manifests.map((manifest) => [getManifestName(manifest), manifest.zones?.[zone] ?? {}]),
    );
    const attachments = listDesiredAttachments(specs);
    const request = { zone, specs, attachments, prune, defaultGateways: suggestGateways(view) };
    requireKnownReferences(manifests, request, view);
    errors.push(findAttachmentErrors(request, view));
    warnings.push((reportUnmanaged ? findUnmanagedOptions : findDrainWarnings)(request, view));
    const addsPort = attachments.some((attachment) => findExistingPort(view, attachment) === undefined);
    (addsPort ? portAdditions : filterChanges).push(request);
  }
  // Write the filters first, so that they are in effect before routes are learned through the new ports.
  const requests = [...filterChanges, ...portAdditions];
  const claims = listClaims(deployment, manifests, requests);
  const { zones, icEdit } = allocateAddresses(session, shared, requests, retained);
  const deletions = prune ? [...zones.map(planChassisGroupPrune), planIcPrune(retained)] : [];
  const obsolete = prune ? [] : findObsoleteObjects(session, retained, zones);
  const adoption = adopt ? planAdoption(deployment, claims, zones) : null;
  warnings.push(adoption?.warnings ?? (reportUnowned ? findUnownedObjects(claims) : []));
  if (prune && reportUnowned) warnings.push(findUnusedNames(session, manifests, zones));
  return {
    edits: [icEdit, ...zones.map(planZoneApply), ...(adoption?.edits ?? []), ...deletions],
    errors: [...errors.flat(), ...findSharedGroupErrors(claims)],
    warnings: [...warnings.flat(), ...obsolete],
    scopes: manifests.flatMap((manifest) => listScopes(manifest, prune)),
    detachments: prune ? manifests.flatMap(listPossibleDetachments) : [],
    hasObsoleteObjects: obsolete.length > 0,
  };
}

/** Reports manifests that have only a name and own no objects, because a wrong name would silently prune nothing. */
function findUnusedNames(
  session: ChangeSession,
  manifests: readonly Manifest[],
  requests: readonly ZoneRequest[],
): Problem[] {
  return manifests.flatMap((manifest) => {
    const { version: _version, name, ...sections } = manifest;
    if (name === undefined || Object.values(sections).some((section) => section !== undefined)) return [];
    const ownRequests = requests.map((request) => ({ ...request, specs: new Map([[name, {}]]) }));
    if (findObsoleteObjects(session, [manifest], ownRequests).length > 0) return [];
    return {
      zone: null,
      text: `manifest "${name}" owns no transit switches or ports to prune`,
      hints: ["check its name; the owner of an object is in external_ids:ovn-ic-apply"],
    };
  });
}

/** A pruned port leaves no record of its router, so any router may have been on one of the manifest's switches. */
function listPossibleDetachments({ transit_switches = {}, zones = {} }: Manifest): Detachment[] {
  return Object.keys(zones).flatMap((zone) =>
    Object.keys(transit_switches).map((transit) => ({ zone, transit })),
  );
}

function listScopes(manifest: Manifest, prune: boolean): ChangeScope[] {
  const { transit_switches, transit_routers, zones = {} } = manifest;
  return [
    ...Object.keys({ ...transit_switches, ...transit_routers }).map((transit) => ({ transit })),
    ...Object.entries(zones).flatMap(([zone, spec]) => [
      ...(prune || spec?.options !== undefined ? [{ zone }] : []),
      ...listDesiredAttachments(new Map([[getManifestName(manifest), spec ?? {}]])).map(
        ({ router, transitSwitch: transit }) => ({
          zone,
          router,
          transit,
        }),
      ),
    ]),
  ];
}

/** @throws ProblemError if the zone is unknown, or if its NB or SB cannot be read */
function requireReadableZone(session: ChangeSession, zone: string): void {
  const names = [...session.deployment().zones.keys()];
  const isKnown = names.includes(zone) || session.endpoints.zones.some(({ name }) => name === zone);
  if (!isKnown && findClosestMatch(zone, names) !== undefined)
    throw createUnknownNameError("zone", zone, names);
  const readable = listZoneScopes(session.deployment()).map((scope) => scope.zone);
  const argv = ["--zone", readable.join(",") || "ZONE"];
  session.requireZone(["nb", "sb"], zone, { text: "to apply only the part of other zones, use", argv });
}
