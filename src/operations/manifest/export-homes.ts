/** Chooses the manifest that lists each object of a divided export: its *home*. */

import { getMap } from "#core/model/tables/map-column";
import { parseOwnershipRecord, parseRecordKey } from "#core/model/tables/ownership-keys";
import { DEFAULT_MANIFEST_NAME } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import { listTransits } from "#deployment/domains/routing-domains";
import { findSharedTransit, findTransitRow } from "#deployment/domains/shared-transits";
import type { Tenant } from "#deployment/domains/tenants";
import { findTenant } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { TRANSIT_KINDS } from "./apply-ic.ts";
import type { AttachedPort } from "./existing-ports.ts";
import { listLivePorts } from "./existing-ports.ts";
import { getCreator, getRecordColumn } from "./ownership.ts";
import { deriveManifestName, listAllOwners } from "./tenant-rows.ts";

/** The preferred name of the manifest for the settings that belong to no tenant. */
const GLOBAL_MANIFEST_NAME = "global";

/** A tenant, or the name of a transit that belongs to no tenant. */
type Unit = Tenant | string;

/** Returns the owner of a row. A manifest that has only changed the row counts too, because it lists the row. */
export function findManager(table: string, row: Readonly<Record<string, unknown>>): string | undefined {
  const owners = [...getMap(row, getRecordColumn(table))].flatMap(([key, record]) =>
    parseRecordKey(key) === undefined ? [] : parseOwnershipRecord(record).owner,
  );
  return getCreator(table, row) ?? owners.sort(compareNatural)[0];
}

/** The homes of a deployment's objects. An unused name is given to the first object that needs it. */
export class ExportHomes {
  readonly #deployment: DeploymentState;
  readonly #usedNames: Set<string>;
  readonly #homes = new Map<Unit, string>();
  /** The owners of transits and ports. */
  readonly #objectOwners: ReadonlySet<string>;
  #global: string | undefined;

  constructor(deployment: DeploymentState) {
    this.#deployment = deployment;
    this.#usedNames = listAllOwners(deployment).add(DEFAULT_MANIFEST_NAME);
    const byOwner = groupByKeys(this.#listOwnedObjects(), ({ owner }) =>
      owner === undefined ? [] : [owner],
    );
    this.#objectOwners = new Set(byOwner.keys());
    // An owner of several tenants' objects gets no further ones, so that the other tenants get their own files.
    for (const [owner, [first, ...others]] of [...byOwner].sort(([a], [b]) => compareNatural(a, b)))
      if (first && !this.#homes.has(first.unit) && others.every(({ unit }) => unit === first.unit))
        this.#homes.set(first.unit, owner);
  }

  /** Returns the home of the options and groups that belong to no tenant. */
  getGlobalHome(): string {
    const { ic, loadedZones } = this.#deployment;
    this.#global ??=
      [...ic.icNb.IC_NB_Global, ...[...loadedZones.values()].flatMap(({ view }) => [...view.nb.NB_Global])]
        .flatMap((row) => findManager("NB_Global", row) ?? [])
        .sort(compareNatural)
        .find((owner) => !this.#objectOwners.has(owner)) ??
      this.#takeName({ transitSwitches: [GLOBAL_MANIFEST_NAME] });
    return this.#global;
  }

  /** Returns the home of a transit switch or transit router. */
  getTransitHome(name: string): string {
    const row = findTransitRow(this.#deployment, name);
    return (row && findManager("Transit_Switch", row)) ?? this.#getUnitHome(this.#findTransitUnit(name));
  }

  /** Returns the home of a router's ports on one transit switch, which only one manifest may list. */
  getPortHome(
    zone: string,
    router: LogicalRouter,
    transitSwitch: string,
    ports: readonly AttachedPort[],
  ): string {
    const tenant = findSharedTransit(this.#deployment, transitSwitch) && this.#findRouterTenant(zone, router);
    const [owner] = ports.flatMap((port) => findPortManager(port) ?? []);
    return owner ?? (tenant ? this.#getUnitHome(tenant) : this.getTransitHome(transitSwitch));
  }

  /** Returns the home of the options of a router that has no port on a transit switch. */
  getRouterHome(zone: string, router: LogicalRouter): string {
    const tenant = this.#findRouterTenant(zone, router);
    return tenant && listTransits(tenant.domain).length > 0
      ? this.#getUnitHome(tenant)
      : this.getGlobalHome();
  }

  #listOwnedObjects(): { readonly unit: Unit; readonly owner: string | undefined }[] {
    const { ic, loadedZones } = this.#deployment;
    const transits = TRANSIT_KINDS.flatMap(({ table }) =>
      [...ic.icNb[table]].map((row) => ({
        unit: this.#findTransitUnit(row.name),
        owner: findManager(table, row),
      })),
    );
    const ports = [...loadedZones.values()].flatMap(({ name: zone, view }) =>
      [...view.nb.Logical_Router].flatMap((router) =>
        listLivePorts(view, router).map((port) => ({
          unit: this.#findRouterTenant(zone, router) ?? port.transitSwitch,
          owner: findPortManager(port),
        })),
      ),
    );
    return [...transits, ...ports];
  }

  #findTransitUnit(name: string): Unit {
    const isSwitch = this.#deployment.ic.icNbIndexes.transitSwitchByName.has(name);
    return (
      findTenant(this.#deployment, { kind: isSwitch ? "transit-switch" : "transit-router", name }) ?? name
    );
  }

  #findRouterTenant(zone: string, { _uuid: uuid }: LogicalRouter): Tenant | null {
    return findTenant(this.#deployment, { kind: "router", zone, uuid });
  }

  #getUnitHome(unit: Unit): string {
    return getOrCreate(this.#homes, unit, () => {
      if (typeof unit === "string") return this.#takeName({ transitSwitches: [unit] });
      const isPrivate = (name: string) => findSharedTransit(this.#deployment, name) === null;
      return this.#takeName({
        transitSwitches: unit.parts.flatMap((part) => part.transitSwitches).filter(isPrivate),
        tags: unit.ports.flatMap(({ tag }) => tag ?? []),
        transitRouters: unit.parts.flatMap((part) => part.transitRouters).filter(isPrivate),
        routers: unit.parts.flatMap((part) => part.routers),
      });
    });
  }

  #takeName(objects: Partial<Parameters<typeof deriveManifestName>[0]>): string {
    const none = { transitSwitches: [], tags: [], transitRouters: [], routers: [] };
    const name = deriveManifestName({ ...none, ...objects }, this.#usedNames);
    this.#usedNames.add(name);
    return name;
  }
}

function findPortManager({ switchPort, routerPort }: AttachedPort): string | undefined {
  return getCreator("Logical_Switch_Port", switchPort) ?? findManager("Logical_Router_Port", routerPort);
}
