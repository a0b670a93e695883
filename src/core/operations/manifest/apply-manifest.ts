import { suggestGateways } from "#core/deployment/gateways";
import { findTransitSwitchOfRouterPort } from "#core/deployment/transit-ports";
import type { ZoneView } from "#core/model/index";
import { listRouterPorts } from "#core/model/index";
import { createUnknownNameError } from "#core/util/known-names";
import { findClosestMatch } from "#core/util/nearest";
import type { Problem } from "#core/util/problem";
import type {
  ChangeOptions,
  ChangeRequest,
  ChangeResult,
  ChangeScope,
  ChangeSession,
} from "../pipeline/index.ts";
import { applyChange } from "../pipeline/index.ts";
import { planIcApply, planIcPrune } from "./apply-ic.ts";
import type { ZoneRequest } from "./apply-zone.ts";
import { listDesiredAttachments, planChassisGroupPrune, planZoneApply } from "./apply-zone.ts";
import type { Manifest, ZoneManifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";
import {
  findAttachmentErrors,
  findDrainWarnings,
  findIcErrors,
  findObsoleteObjects,
  findUnmanagedOptions,
  requireKnownReferences,
} from "./validate.ts";

/** The options of `applyManifest`. */
export interface ApplyManifestOptions extends ChangeOptions {
  /** Deletes the objects that the manifest has created but no longer lists. Default: false. */
  readonly prune?: boolean | undefined;
  /** Warns about route options that are set in a zone but that no manifest lists. Default: false. */
  readonly reportUnmanaged?: boolean | undefined;
}

/** The outcome of `applyManifest`. */
export interface ApplyManifestResult extends ChangeResult {
  /** True if `prune` would delete objects. A warning of the plan lists them. */
  readonly hasObsoleteObjects: boolean;
}

/**
 * Makes the databases match a manifest, like `ovn-icctl apply`. The manifest's shape is not checked; validate
 * untrusted input against `json-schema/interconnection.json` first.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if the manifest names an unknown zone, router or transit switch, or a zone cannot be read
 * @example await applyManifest(session, { version: 1, transit_switches: { ts1: {} } });
 */
export async function applyManifest(
  session: ChangeSession,
  manifest: Manifest,
  options: ApplyManifestOptions = {},
): Promise<ApplyManifestResult> {
  let hasObsoleteObjects = false;
  const build = () => {
    const request = buildRequest(session, manifest, options);
    hasObsoleteObjects = request.hasObsoleteObjects;
    return request;
  };
  const result = await applyChange(session, build, options);
  return { ...result, hasObsoleteObjects };
}

function buildRequest(
  session: ChangeSession,
  manifest: Manifest,
  options: ApplyManifestOptions,
): ChangeRequest & { readonly hasObsoleteObjects: boolean } {
  const { prune = false, reportUnmanaged = false } = options;
  const fleet = session.fleet();
  const specs = new Map(Object.entries(manifest.zones ?? {}));
  for (const zone of specs.keys()) requireReadableZone(session, zone);
  const errors = [findIcErrors(manifest, fleet)];
  const warnings: (Problem | Problem[])[] = [];
  const filterChanges: ZoneRequest[] = [];
  const portAdditions: ZoneRequest[] = [];
  // A zone that the manifest omits may still have keys and rows from an earlier version of the manifest.
  for (const { name: zone, view, rows } of fleet.zones.values()) {
    if (rows === null) continue;
    if (view === null) {
      warnings.push({
        zone,
        text: "cannot read the zone; settings previously applied from this manifest are left unchanged",
      });
      continue;
    }
    const spec = specs.get(zone) ?? {};
    requireKnownReferences(manifest, spec, zone, view);
    errors.push(findAttachmentErrors(spec, zone, view));
    if (specs.has(zone))
      warnings.push((reportUnmanaged ? findUnmanagedOptions : findDrainWarnings)(spec, zone, view));
    const defaultGateways = suggestGateways(view);
    const request = { zone, owner: getManifestName(manifest), spec, prune, defaultGateways };
    (addsAttachment(spec, view) ? portAdditions : filterChanges).push(request);
  }
  // Write the filters first, so that they are in effect before routes are learned through the new ports.
  const zones = [...filterChanges, ...portAdditions];
  const deletions = prune ? [...zones.map(planChassisGroupPrune), planIcPrune(manifest)] : [];
  const obsolete = prune ? [] : findObsoleteObjects(session, manifest, zones);
  return {
    edits: [planIcApply(manifest), ...zones.map(planZoneApply), ...deletions],
    errors: errors.flat(),
    warnings: [...warnings.flat(), ...obsolete],
    scopes: listScopes(manifest, prune),
    hasObsoleteObjects: obsolete.length > 0,
  };
}

function listScopes(
  { transit_switches, transit_routers, zones = {} }: Manifest,
  prune: boolean,
): ChangeScope[] {
  return [
    ...Object.keys({ ...transit_switches, ...transit_routers }).map((transit) => ({ transit })),
    ...Object.entries(zones).flatMap(([zone, spec]) => [
      ...(prune || spec?.options !== undefined ? [{ zone }] : []),
      ...listDesiredAttachments(spec ?? {}).map(({ router, transitSwitch: transit }) => ({
        zone,
        router,
        transit,
      })),
    ]),
  ];
}

/** @throws ProblemError if the zone is unknown, or if its NB or SB cannot be read */
function requireReadableZone(session: ChangeSession, zone: string): void {
  const names = [...session.fleet().zones.keys()];
  const isKnown = names.includes(zone) || session.endpoints.zones.some(({ name }) => name === zone);
  if (!isKnown && findClosestMatch(zone, names) !== undefined)
    throw createUnknownNameError("zone", zone, names);
  for (const database of ["nb", "sb"] as const) session.openZone(database, zone);
}

/** Checks whether the manifest adds a port on a transit switch. */
function addsAttachment(spec: ZoneManifest, view: ZoneView): boolean {
  return listDesiredAttachments(spec).some(({ router, transitSwitch, spec: { router_port } }) => {
    const row = view.nb.Logical_Router.index("name").get(router);
    const ports = row === undefined ? [] : listRouterPorts(view, row);
    return !ports.some(
      (port) =>
        port.name === (router_port ?? port.name) &&
        findTransitSwitchOfRouterPort(view, port) === transitSwitch,
    );
  });
}
