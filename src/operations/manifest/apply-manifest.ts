import { GATEWAY_LOAD_TABLES } from "#core/model/gateways/gateways";
import { is, requireArguments } from "#core/util/arguments";
import { groupByKeys } from "#core/util/group-by";
import { createUnknownNameError } from "#core/util/known-names";
import { findClosestMatch } from "#core/util/nearest";
import type { Problem } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import { isLoaded } from "#deployment/state/deployment-state";
import { mayRequestKey } from "../attach/attach.ts";
import { getDefaultPortNames } from "../attach/port-names.ts";
import { isReservationDenied } from "../ipam/denied-reservations.ts";
import type {
  ChangeOptions,
  ChangeRequest,
  ChangeResult,
  ChangeScope,
  ChangeSession,
  Detachment,
  PlanningSession,
} from "../pipeline/index.ts";
import { applyChange, assumeEdits, CHANGE_OPTIONS, listZoneScopes, SESSION } from "../pipeline/index.ts";
import { findSharedGroupErrors, findUnownedObjects, planAdoption, selectOwnedClaims } from "./adoption.ts";
import { allocateAddresses } from "./allocate-addresses.ts";
import { planIcApply, planIcPrune } from "./apply-ic.ts";
import type { ZoneRequest } from "./apply-zone.ts";
import { listDesiredAttachments, planChassisGroupPrune, planZoneApply } from "./apply-zone.ts";
import { findAssertionDrift } from "./assertion-drift.ts";
import { listClaims, requireDistinctNames } from "./claims.ts";
import { addDeclaredWaivers } from "./declared-waivers.ts";
import type { Drift } from "./drift.ts";
import { findExistingPort, findRouter } from "./existing-ports.ts";
import { findDrift } from "./find-drift.ts";
import type { LocatedProblem } from "./location.ts";
import { ManifestError, withLocation } from "./location.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";
import { findMissingManifests, markIncompletePrune } from "./missing-manifests.ts";
import { suspendMissingRouters } from "./missing-routers.ts";
import { describeObsoleteObjects, findReplacedManifests, listObsoleteObjects } from "./obsolete-objects.ts";
import {
  checkDeletedManifests,
  checkEmptiedManifests,
  planChassisGroupRelease,
  toEmptyManifest,
} from "./offboarding.ts";
import { listOwners } from "./ownership.ts";
import { addPortDefaults } from "./port-defaults.ts";
import { requireKnownReferences, requireSharedTransits } from "./references.ts";
import { describeRenames, planRenames, requireCompletedRenames, requireDistinctOldNames } from "./rename.ts";
import { requireDeclaredRenames, suggestRename } from "./rename-hints.ts";
import { listSavedGroups } from "./saved-gateways.ts";
import { findStrandedAddresses } from "./stranded-addresses.ts";
import { findAttachmentErrors, findDrainWarnings, findIcErrors } from "./validate.ts";
import { omitOtherZones, retainAssertedSwitches, retainSharedRows, selectZones } from "./zone-part.ts";

/** The options of `applyManifest`. */
export interface ApplyManifestOptions extends ChangeOptions {
  /** Changes only IC-NB and these zones, and prunes nothing that another zone uses. Default: all zones. */
  readonly zones?: readonly string[];
  /** Deletes the objects that the manifest owns but no longer lists. Default: false. */
  readonly prune?: boolean | undefined;
  /** Makes the manifest the owner of the existing objects that it lists and that have no owner. Default: false. */
  readonly adopt?: boolean | undefined;
  /** Removes everything that the manifests' names own, instead of applying them. Implies `prune`. Default: false. */
  readonly delete?: boolean;
  /**
   * Treats the manifests as a whole directory, and reports the further kinds of `Drift`, such as the other manifests
   * that own objects or keys. A prune that leaves their objects in place is `incomplete`. Default: false.
   */
  readonly reportOtherOwners?: boolean | undefined;
  /** Returns the source of a manifest's entry for error messages, such as `red.yaml:4:3`. Default: none is named. */
  readonly locate?: ((manifest: string, ...path: string[]) => string) | undefined;
}

const APPLY_OPTIONS = is.object<ApplyManifestOptions>({
  ...CHANGE_OPTIONS.shape,
  zones: is.defined(is.strings),
  prune: is.boolean,
  adopt: is.boolean,
  delete: is.defined(is.boolean),
  reportOtherOwners: is.boolean,
  locate: is.function,
});

/** The outcome of `applyManifest`. */
export interface ApplyManifestResult extends ChangeResult {
  /** The names of the other manifests that `reportOtherOwners` has found, sorted. Empty without that option. */
  readonly otherOwners: readonly string[];
  /** The differences that the change leaves as they are. Each is also a warning of the plan. */
  readonly drift: readonly Drift[];
}

/**
 * Makes the databases match one or more manifests in a single change, like `ovn-icctl apply`. A dry run also warns
 * about route options that no manifest lists.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if the manifest names an unknown zone, router or transit switch, or a zone cannot be read
 * @throws ProblemError if a manifest violates `json-schema/interconnection.json`, or has an undefined value
 * @throws ProblemError if two manifests have the same name or claim the same port
 * @throws ProblemError if a manifest with `renamed_from` does not list every object of that name
 * @throws ProblemError with `delete`, if a manifest lists none of the ports that its name owns
 * @example await applyManifest(session, { version: 1, transit_switches: { ts1: {} } });
 */
export async function applyManifest(
  session: ChangeSession,
  manifest: Manifest | readonly Manifest[],
  options: ApplyManifestOptions = {},
): Promise<ApplyManifestResult> {
  requireArguments(arguments, { session: SESSION, manifest: is.required(is.json), options: APPLY_OPTIONS });
  const { parseManifest } = await import("./parse-manifest.ts");
  const manifests = [manifest]
    .flat()
    .map((content, i) => parseManifest(content, () => `invalid manifest ${i + 1}`));
  try {
    requireDistinctNames(manifests);
    requireDistinctOldNames(manifests);
    let drift: readonly Drift[] = [];
    const build = async () => {
      const isDenied = await isReservationDenied(session);
      await addManifestRows(session, manifests);
      if (options.delete) return buildDeletion(session, manifests, options, isDenied);
      const request = await buildRenamedRequest(session, manifests, options, isDenied).catch(
        async (error) => {
          throw await suggestRename(error, manifests, (others) =>
            canApply(session, others, options, isDenied),
          );
        },
      );
      ({ drift } = request);
      return request;
    };
    const buildWithWaivers = async () => addDeclaredWaivers(await build(), manifests, options);
    const result = await applyChange(session, buildWithWaivers, options);
    const otherOwners = drift.flatMap(({ kind, manifest: name }) =>
      kind === "missing-manifest" ? name : [],
    );
    const verification =
      result.verification && markIncompletePrune(result.verification, options.prune ? otherOwners : []);
    return { ...result, verification, otherOwners, drift };
  } catch (error) {
    if (!(error instanceof ManifestError) || options.locate === undefined) throw error;
    throw new ProblemError(`${options.locate(...error.location)}: ${error.message}`, {
      code: error.code,
      cause: error,
      hints: error.hints,
    });
  }
}

/** Makes the session read the rows outside the interconnection that the manifests can affect. */
async function addManifestRows(session: ChangeSession, manifests: readonly Manifest[]): Promise<void> {
  const deployment = session.live.replicas.deployment();
  for (const zone of deployment.loadedZones.keys())
    session.live.addTables(deployment.getConfigIndex(zone), GATEWAY_LOAD_TABLES);
  await session.refresh();
  const [names, routers]: [string[][], string[][]] = [[], []];
  const owners = new Set(
    manifests.flatMap((manifest) => [getManifestName(manifest), manifest.renamed_from ?? []].flat()),
  );
  for (const { name: zone, view } of deployment.loadedZones.values()) {
    const specs = new Map(
      manifests.map((manifest) => [getManifestName(manifest), manifest.zones?.[zone] ?? {}]),
    );
    const used = listDesiredAttachments(specs).flatMap(({ router, transitSwitch, spec }) => {
      const row = findRouter(view, router);
      const defaults = row ? Object.values(getDefaultPortNames(zone, row, transitSwitch)) : [];
      return [...defaults, spec.router_port, spec.switch_port, spec.ha_chassis_group].flatMap(
        (name) => name ?? [],
      );
    });
    const listKeys = (section: "routers" | "ha_chassis_groups") =>
      [...specs.values()].flatMap((spec) => Object.keys(spec[section] ?? {}));
    const owned = [...view.nb.HA_Chassis_Group].filter((row) =>
      listOwners("HA_Chassis_Group", row).some((owner) => owners.has(owner)),
    );
    const groups = [...listKeys("ha_chassis_groups"), ...owned.map(({ name }) => name)];
    names.push(used, groups, listSavedGroups(view));
    routers.push(listKeys("routers"));
  }
  const assertedRouters = manifests
    .flatMap((manifest) => Object.values(manifest.transit_switches ?? {}))
    .flatMap((spec) => spec?.assertions ?? [])
    .flatMap(({ from, to }) => [from, to]);
  await session.refresh({ names: names.flat(), routers: [...routers.flat(), ...assertedRouters] });
}

/** Plans the renames, and then the rest of the manifests on the renamed rows. */
async function buildRenamedRequest(
  session: PlanningSession,
  manifests: readonly Manifest[],
  options: ApplyManifestOptions,
  isDenied: boolean,
): Promise<ChangeRequest & Pick<ApplyManifestResult, "drift">> {
  const current = session.deployment();
  const { renames, edits, errors, warnings } = planRenames(current, manifests, options.zones);
  const renamed = await assumeEdits(session, edits);
  const notices = describeRenames(current, renamed.deployment(), renames);
  if (options.reportOtherOwners) requireDeclaredRenames(renamed.deployment(), manifests);
  const request = await buildRequest(renamed, manifests, options, isDenied);
  return {
    ...request,
    renames: edits,
    edits: [...edits, ...request.edits],
    errors: [...errors, ...(request.errors ?? [])],
    warnings: [...(request.warnings ?? []), ...notices, ...warnings],
  };
}

/**
 * Checks whether the manifests have no error that only `force` overrides. Their effect on traffic is not validated.
 *
 * @throws ProblemError if no plan can be made
 */
async function canApply(
  session: ChangeSession,
  manifests: readonly Manifest[],
  options: ApplyManifestOptions,
  isDenied: boolean,
): Promise<boolean> {
  await addManifestRows(session, manifests);
  const { edits, errors = [] } = await buildRenamedRequest(session, manifests, options, isDenied);
  await assumeEdits(session, edits);
  return errors.every(({ waiver }) => waiver !== undefined);
}

async function buildRequest(
  session: PlanningSession,
  shared: readonly Manifest[],
  options: ApplyManifestOptions,
  isDenied: boolean,
): Promise<ChangeRequest & Pick<ApplyManifestResult, "drift">> {
  const { prune = false, adopt = false, reportOtherOwners: isComplete = false, locate } = options;
  const deployment = session.deployment();
  const { zones: selected } = options;
  const manifests = selected ? shared.map((manifest) => omitOtherZones(manifest, selected)) : shared;
  const selection = selectZones(deployment, selected);
  const asserted = retainAssertedSwitches(deployment, shared, selection);
  const retained = selected ? retainSharedRows(deployment, asserted, selected) : asserted;
  requireReadableZones(session, manifests, selected);
  const errors = manifests.map((manifest) => findIcErrors(manifest, deployment));
  const warnings: (Problem | Problem[])[] = [];
  const filterChanges: ZoneRequest[] = [];
  const portAdditions: ZoneRequest[] = [];
  // A zone that a manifest omits may still have keys and rows from an earlier version of the manifest.
  for (const state of deployment.zones.values()) {
    const zone = state.name;
    if (!isLoaded(state) || selected?.includes(zone) === false) continue;
    const { view } = state;
    const sections = new Map(
      manifests.map((manifest) => [getManifestName(manifest), manifest.zones?.[zone] ?? {}]),
    );
    const { specs, suspended = [] } = isComplete
      ? suspendMissingRouters(deployment, zone, sections)
      : { specs: sections };
    const attachments = listDesiredAttachments(specs);
    const request = {
      zone,
      specs,
      attachments,
      suspended,
      prune,
      defaultGateways: session.suggestGateways(zone),
      requestsKey: (transitSwitch: string) => mayRequestKey(state, transitSwitch),
    };
    requireKnownReferences(manifests, request, view);
    errors.push(findAttachmentErrors(request, state));
    warnings.push(findDrainWarnings(request, view));
    const addsPort = attachments.some((attachment) => findExistingPort(view, attachment) === undefined);
    (addsPort ? portAdditions : filterChanges).push(request);
  }
  // Write the filters first, so that they are in effect before routes are learned through the new ports.
  const requests = [...filterChanges, ...portAdditions];
  const claims = listClaims(deployment, manifests, requests);
  const allocation = allocateAddresses(session, planIcApply(shared, selection, adopt), shared, requests, {
    retained,
    isDenied,
    claims,
  });
  const { zones, icEdit, planned } = allocation;
  requireSharedTransits(deployment, planned, manifests, requests);
  const deletions = prune
    ? [
        ...zones.map(planChassisGroupPrune),
        ...zones.flatMap((request) => planChassisGroupRelease(request, shared)),
        planIcPrune(retained),
      ]
    : [];
  const obsolete = listObsoleteObjects(session, retained, zones);
  errors.push(findReplacedManifests(deployment, shared, obsolete, requests));
  errors.push(findStrandedAddresses(deployment, allocation, prune ? obsolete : []));
  const adoption = adopt ? planAdoption(deployment, claims, zones) : null;
  const owned = selectOwnedClaims(claims, adopt);
  const context = { deployment, planned, requests, zones: selected, claims, owned, isComplete, locate };
  const differences = findDrift(context, options.dryRun === true);
  warnings.push(differences.warnings);
  warnings.push(adoption?.warnings ?? findUnownedObjects(claims));
  if (prune) warnings.push(checkEmptiedManifests(deployment, manifests));
  warnings.push(allocation.warnings);
  const listEdits = (parts: readonly ZoneRequest[]) => [
    icEdit,
    ...parts.map(planZoneApply),
    ...(adoption?.edits ?? []),
  ];
  const adoptedPorts = new Set(adopt ? owned.map(({ row }) => row.uuid) : []);
  const completed = await addPortDefaults(
    session,
    zones.map((zone) => ({ ...zone, adoptedPorts })),
    listEdits,
  );
  const edits = [...listEdits(completed), ...deletions];
  const drift = [
    ...(isComplete ? findMissingManifests(deployment, shared) : []),
    ...differences.drift,
    // Tracing the assertions of all tenants takes seconds, during which a real run would hold the writer lock.
    ...(options.dryRun ? await findAssertionDrift(context, shared, edits) : []),
  ];
  return {
    drift,
    edits,
    refusesClosedPaths: true,
    errors: [
      ...errors.flat().map((error) => addSourceHint(error, options)),
      ...findSharedGroupErrors(claims),
    ],
    warnings: [...drift, ...warnings.flat(), ...(prune ? [] : describeObsoleteObjects(obsolete))],
    scopes: manifests.flatMap((manifest) => listScopes(manifest, prune)),
    detachments: prune ? manifests.flatMap(listPossibleDetachments) : [],
  };
}

async function buildDeletion(
  session: ChangeSession,
  manifests: readonly Manifest[],
  options: ApplyManifestOptions,
  isDenied: boolean,
): Promise<ChangeRequest> {
  const { zones } = options;
  // An empty manifest names no zone, so it would skip an unreadable one and leave the tenant attached there.
  const parts = zones ? manifests.map((manifest) => omitOtherZones(manifest, zones)) : manifests;
  requireReadableZones(session, parts, zones);
  requireCompletedRenames(session.deployment(), manifests);
  const warnings = checkDeletedManifests(session.deployment(), manifests);
  const empty = manifests.map(toEmptyManifest);
  const request = await buildRequest(
    session,
    empty,
    { ...options, prune: true, reportOtherOwners: false },
    isDenied,
  );
  return { ...request, warnings: [...warnings, ...(request.warnings ?? [])] };
}

/** The source is not part of the text, because the digest of a saved plan must not depend on file names. */
function addSourceHint({ location, ...problem }: LocatedProblem, { locate }: ApplyManifestOptions): Problem {
  return locate ? { ...problem, hints: [...(problem.hints ?? []), `see ${locate(...location)}`] } : problem;
}

/**
 * Lists the connections that an earlier run may have pruned, so that their leftover routes are deleted. A
 * pruned port leaves no record, so the result pairs each zone of the manifest with each of its transit
 * switches.
 */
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

function requireReadableZones(
  session: PlanningSession,
  manifests: readonly Manifest[],
  selected: readonly string[] = [],
): void {
  for (const zone of selected) requireReadableZone(session, zone);
  for (const [zone, [first]] of groupByKeys(manifests, ({ zones = {} }) => Object.keys(zones)))
    if (first)
      withLocation([getManifestName(first), "zones", zone], () => requireReadableZone(session, zone));
}

/** @throws ProblemError if the zone is unknown, or if its NB or SB cannot be read */
function requireReadableZone(session: PlanningSession, zone: string): void {
  const names = [...session.deployment().zones.keys()];
  const isKnown = names.includes(zone) || session.deployment().dumps.zones.some(({ name }) => name === zone);
  if (!isKnown && findClosestMatch(zone, names) !== undefined)
    throw createUnknownNameError("zone", zone, names);
  const readable = listZoneScopes(session.deployment()).map((scope) => scope.zone);
  const values = readable.length > 0 ? readable : ["ZONE"];
  session.requireZone(["nb", "sb"], zone, {
    parts: ["to apply only the parts for other zones, use ", { option: "zones", values }],
  });
}
