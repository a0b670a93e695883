/** Divides the export of a whole deployment into the manifests of its tenants and hubs. */

import type { Uuid } from "ovsdb-client-ts";
import type { ZoneView } from "#core/model/index";
import { listStoredAssertions } from "#core/model/transit/assertions";
import { requireArguments } from "#core/util/arguments";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import { ProblemError } from "#core/util/problem";
import { suggestCommand } from "#core/util/suggested-commands";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { DEPLOYMENT } from "#deployment/state/deployment-state";
import { TRANSIT_KINDS } from "./apply-ic.ts";
import { findRouter, listGroupPriorities, listLivePorts } from "./existing-ports.ts";
import { buildExport, listRecordedKeys, listUnreadZones } from "./export.ts";
import { ExportHomes, findManager } from "./export-homes.ts";
import type { KeyValues, Manifest, ZoneManifest } from "./manifest.ts";
import { parseAssertionOwner } from "./ownership.ts";
import { listAllOwners } from "./tenant-rows.ts";

/**
 * Exports the current configuration as one manifest for each tenant and each hub, like `ovn-icctl export --out-dir`.
 * The manifests have distinct names, by which they are sorted. Applying them together with `adopt` changes no traffic.
 *
 * An object or key that has an owner is in the manifest of that name. The other settings that belong to no tenant, such
 * as zone options, are in one further manifest. Secrets and peers are omitted, as by `exportManifest`.
 *
 * @param deployment the whole deployment
 * @throws ProblemError if IC-NB or a configured zone is unavailable, or if `deployment` is only a part
 * @example await applyManifest(session, exportManifests(await session.read()), { adopt: true });
 */
export function exportManifests(deployment: DeploymentState): Manifest[] {
  requireArguments(arguments, { deployment: DEPLOYMENT });
  return buildExports(deployment).manifests;
}

/** Like `exportManifests`, but also returns the path of each omitted secret. */
export function buildExports(deployment: DeploymentState): {
  readonly manifests: Manifest[];
  readonly secrets: readonly string[];
} {
  const { manifest: whole, secrets } = buildExport(deployment, null);
  const unread = listUnreadZones(deployment);
  if (unread.length > 0)
    throw new ProblemError(
      `cannot divide the deployment into tenants: cannot read the databases of ${unread.join(", ")}`,
      {
        code: "unreachable",
        hints: [`run \`${suggestCommand("status")}\` for details`],
      },
    );
  const homes = new ExportHomes(deployment);
  const drafts = new ManifestDrafts();
  // An owner without a manifest would be reported as a deleted file.
  for (const owner of listAllOwners(deployment)) drafts.open(owner, []);
  const [global] = deployment.ic.icNb.IC_NB_Global;
  drafts.addKeys(["options"], whole.options, global, () => homes.getGlobalHome());
  divideTransits(deployment, whole, homes, drafts);
  for (const [zone, spec] of Object.entries(whole.zones ?? {})) {
    const view = deployment.loadedZones.get(zone)?.view;
    if (view !== undefined) divideZone(zone, view, spec ?? {}, homes, drafts);
  }
  // `apply` refuses a directory without a manifest.
  if (drafts.isEmpty) drafts.open(homes.getGlobalHome(), []);
  return { manifests: drafts.finish(), secrets };
}

type Section = Map<string, unknown>;

/** The manifests under construction. Their sections are maps, because any text can be the name of an object. */
class ManifestDrafts {
  readonly #byName = new Map<string, Section>();

  get isEmpty(): boolean {
    return this.#byName.size === 0;
  }

  /** Returns a section of a manifest, and creates both if necessary. */
  open(home: string, path: readonly string[]): Section {
    let section = getOrCreate(this.#byName, home, (): Section => new Map());
    // The cast is safe because no path leads through a value.
    for (const key of path) section = getOrCreate(section, key, () => new Map()) as Section;
    return section;
  }

  /** Adds each key of a map column to its owner's manifest, or else to `getHome`. `path` ends with the column. */
  addKeys(
    path: readonly string[],
    values: KeyValues | undefined,
    row: { readonly external_ids: ReadonlyMap<string, string> } | undefined,
    getHome: () => string,
  ): void {
    const owners = listRecordedKeys(row?.external_ids ?? new Map(), path.at(-1) ?? "");
    for (const [key, value] of Object.entries(values ?? {}))
      this.open(owners.get(key) ?? getHome(), path).set(key, value);
  }

  finish(): Manifest[] {
    const toObject = (section: Section): object =>
      Object.fromEntries(
        [...section].map(([key, value]) => [key, value instanceof Map ? toObject(value) : value]),
      );
    return [...this.#byName]
      .sort(([a], [b]) => compareNatural(a, b))
      .map(([name, section]) => ({ version: 1, name, ...toObject(section) }));
  }
}

function divideTransits(
  { ic }: DeploymentState,
  whole: Manifest,
  homes: ExportHomes,
  drafts: ManifestDrafts,
): void {
  for (const { table, section, portTable } of TRANSIT_KINDS) {
    const rows = new Map([...ic.icNb[table]].map((row) => [row.name, row]));
    const portOwners = new Map([...ic.icNb[portTable]].map((row) => [row.name, findManager(portTable, row)]));
    for (const [name, spec] of Object.entries(whole[section] ?? {})) {
      const [row, path, home] = [rows.get(name), [section, name], homes.getTransitHome(name)];
      const entry = drafts.open(home, path);
      if (spec?.shared !== undefined) entry.set("shared", spec.shared);
      for (const column of ["other_config", "external_ids"] as const)
        drafts.addKeys([...path, column], spec?.[column], row, () => home);
      for (const [port, columns] of Object.entries(spec?.ports ?? {}))
        drafts.open(portOwners.get(port) ?? home, [...path, "ports"]).set(port, columns);
      if (table !== "Transit_Switch" || row === undefined) continue;
      const stored = listStoredAssertions(row.external_ids)
        .filter(({ assertions }) => assertions.length > 0)
        .sort((a, b) => compareNatural(a.manifest, b.manifest));
      for (const [owner, lists] of groupByKeys(stored, ({ manifest }) => [
        parseAssertionOwner(manifest).name,
      ])) {
        // An entry with only assertions would merely refer to the switch.
        if (owner === home && entry.size === 0) entry.set("other_config", {});
        drafts.open(owner, path).set(
          "assertions",
          lists.flatMap(({ assertions }) => assertions),
        );
      }
    }
  }
}

function divideZone(
  zone: string,
  view: ZoneView,
  spec: ZoneManifest,
  homes: ExportHomes,
  drafts: ManifestDrafts,
): void {
  const [global] = view.nb.NB_Global;
  drafts.addKeys(["zones", zone, "options"], spec.options, global, () => homes.getGlobalHome());
  const portHomes = new Map<Uuid, string>();
  for (const [name, routerSpec] of Object.entries(spec.routers ?? {})) {
    const router = findRouter(view, name);
    if (router === undefined) continue;
    const path = ["zones", zone, "routers", name];
    const bySwitch = groupByKeys(listLivePorts(view, router), ({ transitSwitch }) => [transitSwitch]);
    const links = Object.entries(routerSpec?.transit_switches ?? {}).map(([transitSwitch, attachments]) => {
      const ports = bySwitch.get(transitSwitch) ?? [];
      return {
        transitSwitch,
        attachments,
        ports,
        home: homes.getPortHome(zone, router, transitSwitch, ports),
      };
    });
    drafts.addKeys(
      [...path, "options"],
      routerSpec?.options,
      router,
      () => links[0]?.home ?? homes.getRouterHome(zone, router),
    );
    for (const { transitSwitch, attachments, ports, home } of links) {
      drafts.open(home, [...path, "transit_switches"]).set(transitSwitch, attachments);
      for (const { routerPort } of ports) portHomes.set(routerPort._uuid, home);
    }
  }
  const users = groupByKeys(view.nb.Logical_Router_Port, (port) => [port.ha_chassis_group]);
  for (const group of [...view.nb.HA_Chassis_Group].sort((a, b) => compareNatural(a.name, b.name))) {
    const owner = findManager("HA_Chassis_Group", group);
    if (owner === undefined && !Object.hasOwn(spec.ha_chassis_groups ?? {}, group.name)) continue;
    const userHomes = new Set(users.get(group._uuid)?.map(({ _uuid }) => portHomes.get(_uuid)));
    const [only] = userHomes.size === 1 ? userHomes : [];
    drafts
      .open(owner ?? only ?? homes.getGlobalHome(), ["zones", zone, "ha_chassis_groups"])
      .set(group.name, listGroupPriorities(view, group));
  }
}
