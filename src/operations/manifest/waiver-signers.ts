/**
 * Decides which manifests must list the waiver of a refusal. They are called its signers.
 *
 * A directory is planned as one change, so a refusal does not show which manifest has caused it. Every changed
 * manifest that can have caused it must therefore sign. Otherwise, one tenant's waiver would accept another's change.
 */

import type { Refusal } from "#analysis/doctor/index";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { summarizeNames } from "#core/util/summarize-names";
import type { RoutingDomain, RoutingDomainMember } from "#deployment/domains/routing-domains";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import { isHub } from "#deployment/domains/shared-transits";
import { listRouterOwners } from "#deployment/domains/tenant-intent";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { WaiverSigners } from "../pipeline/index.ts";
import { findRouter } from "./existing-ports.ts";
import type { Manifest } from "./manifest.ts";
import { getManifestName, listAttachedSwitches } from "./manifest.ts";
import type { ManifestChange } from "./manifest-changes.ts";
import { parseAssertionOwner } from "./ownership.ts";

/** A routing domain, or the key of a transit that does not exist yet. */
type Place = RoutingDomain | string;

interface ChangedManifest {
  readonly name: string;
  readonly isShared: boolean;
  /** The keys of its routers and transits. */
  readonly members: ReadonlySet<string>;
  readonly places: readonly Place[];
  readonly listedZones: readonly string[];
}

/** Returns a function that finds the signers of a refusal, or the reason why no manifest can waive it. */
export function createSignerFinder(
  deployment: DeploymentState,
  manifests: readonly Manifest[],
  changes: ReadonlyMap<string, ManifestChange>,
): (refusal: Refusal) => WaiverSigners {
  const findPlace = (member: RoutingDomainMember): Place =>
    findRoutingDomain(deployment, member) ?? getMemberKey(member);
  /** The names of the manifests that list a member, by its key. */
  const listers = new Map<string, string[]>();
  const changed = manifests.flatMap((manifest): ChangedManifest[] => {
    const name = getManifestName(manifest);
    const listed = listMembers(deployment, manifest);
    for (const member of listed) getOrCreate(listers, getMemberKey(member), () => []).push(name);
    const change = changes.get(name);
    if (change === undefined) return [];
    const members = [...listed, ...change.members];
    return [
      {
        name,
        isShared: change.isShared,
        members: new Set(members.map(getMemberKey)),
        places: [...new Set(members.map(findPlace))],
        listedZones: Object.keys(manifest.zones ?? {}),
      },
    ];
  });
  const byPlace = groupByKeys(changed, ({ places }) => places);

  /** Lists the changed manifests that are connected to some members, before or after the change. */
  const listPossibleCauses = (members: readonly RoutingDomainMember[]) => {
    const places = new Set(members.map(findPlace));
    const found = new Set<ChangedManifest>();
    // The loop also visits the places that it adds.
    for (const place of places)
      for (const manifest of byPlace.get(place) ?? []) {
        if (!found.has(manifest)) for (const other of manifest.places) places.add(other);
        found.add(manifest);
      }
    return changed.filter((manifest) => manifest.isShared || found.has(manifest));
  };

  /** Returns the routers and transits that entitle a manifest to waive a refusal, and the manifests that have them. */
  const findClaims = ({ subjects: { members = [] } = {} }: Refusal) => {
    const routers = members.filter((member) => member.kind === "router");
    // A hub is a switch of all its tenants, and does not entitle one of them to accept harm to another's router.
    const named = members.filter(
      (member) => member.kind === "router" || routers.length === 0 || !isHub(deployment, member.name),
    );
    const keys = named.map(getMemberKey);
    const owners = routers.flatMap((router) => listRouterOwners(deployment, router));
    return { keys, claimants: new Set([...owners, ...keys.flatMap((key) => listers.get(key) ?? [])]) };
  };

  return (refusal) => {
    const { members = [], manifests: stored = [] } = refusal.subjects ?? {};
    const named = stored.map((owner) => {
      const { name, zone } = parseAssertionOwner(owner);
      return changed.find((own) => own.name === name && (zone === undefined || hasZone(own, zone)));
    });
    if (!named.every((manifest) => manifest !== undefined)) {
      const names = formatManifests(stored.filter((_, index) => named[index] === undefined));
      const obstacle =
        members.length > 0
          ? `the assertion belongs to ${names}; if the change is intended, edit or remove the assertion there`
          : `this plan does not change ${names}; run the command once with the waiver as an option`;
      return { manifests: [], obstacle };
    }
    // Any change can depend on a zone as a whole.
    const causes = members.length > 0 ? listPossibleCauses(members) : named.length > 0 ? [] : changed;
    const { zone } = refusal;
    const { keys, claimants } = findClaims(refusal);
    const isConcerned = (manifest: ChangedManifest) =>
      keys.some((key) => manifest.members.has(key)) ||
      claimants.has(manifest.name) ||
      (claimants.size === 0 && zone !== null && hasZone(manifest, zone));
    if (named.length === 0 && !causes.some(isConcerned))
      return { manifests: [], obstacle: describeUnrelatedRefusal([...claimants], keys.length > 0, zone) };
    return { manifests: [...new Set([...named, ...causes].map(({ name }) => name))] };
  };
}

/** Formats a phrase such as `manifests "red", "blue"`, which is empty without names. */
export function formatManifests(names: readonly string[]): string {
  return summarizeNames(
    "manifest",
    names.map((name) => `"${name}"`),
  ).join("");
}

/** Explains a refusal that concerns none of the changed manifests. `claimants` have its routers and transits. */
function describeUnrelatedRefusal(
  claimants: readonly string[],
  hasMembers: boolean,
  zone: string | null,
): string {
  const once = "run the command once with the waiver as an option";
  if (claimants.length > 0)
    return `it concerns only ${formatManifests(claimants)}, which this plan does not change; make the change ${claimants.length === 1 ? "there" : "in one of them"}, or ${once}`;
  if (hasMembers)
    return `no manifest lists the routers or switches that it concerns; list one of them in the changed manifest, or ${once}`;
  return `it concerns ${zone === null ? "no manifest" : `zone ${zone}, which no changed manifest uses`}; ${once}`;
}

/** Lists the transits that a manifest lists or attaches to, and its routers in the readable zones. */
function listMembers({ loadedZones }: DeploymentState, manifest: Manifest): RoutingDomainMember[] {
  const { transit_switches = {}, transit_routers = {}, zones = {} } = manifest;
  return [
    ...[...Object.keys(transit_switches), ...listAttachedSwitches(manifest)].map(
      (name) => ({ kind: "transit-switch", name }) as const,
    ),
    ...Object.keys(transit_routers).map((name) => ({ kind: "transit-router", name }) as const),
    ...Object.entries(zones).flatMap(([zone, spec]) => {
      const view = loadedZones.get(zone)?.view;
      return Object.keys(spec?.routers ?? {})
        .flatMap((name) => (view && findRouter(view, name)) ?? [])
        .map(({ _uuid: uuid }) => ({ kind: "router", zone, uuid }) as const);
    }),
  ];
}

function getMemberKey(member: RoutingDomainMember): string {
  return member.kind === "router"
    ? joinKey(member.kind, member.zone, member.uuid)
    : joinKey(member.kind, member.name);
}

/** Checks whether a manifest lists a zone, or shares a routing domain with one of the zone's routers. */
function hasZone({ listedZones, places }: ChangedManifest, zone: string): boolean {
  return (
    listedZones.includes(zone) ||
    places.some((place) => typeof place !== "string" && listZones(place).has(zone))
  );
}

const listZones = memoizeByIdentity(({ routers }: RoutingDomain) => new Set(routers.map(({ zone }) => zone)));
