/**
 * Allocates tunnel keys for datapaths and ports.
 *
 * The allocator prefers the NB row's current key if that key is free, so that traffic continues after IC-SB
 * is recreated. Otherwise a datapath gets the lowest free key, and a port the first free key from a hash of its names
 * (`getInitialPortKey`). Controllers that race to insert the same row therefore choose the same key, and the server
 * accepts only one of their transactions. Each allocator must be used to plan only one set of transactions.
 *
 * After a reset of IC-SB, the keys of the zone's other NB rows are not free: the rows may be registered again, and
 * a changed key interrupts traffic until every zone has copied it.
 */

import { createHash } from "node:crypto";
import type { ZoneView } from "#core/model/index";
import { joinKey, sortByTunnelKey } from "#core/model/index";
import { isRouterDatapathType } from "#core/model/tables/southbound-enumerations";
import type { DatapathBinding } from "#core/schema/ic-sb";
import { MAX_DATAPATH_KEY, MAX_PORT_KEY, TUNNEL_KEY_OPTION } from "#core/schema/keys/index";
import { getOrCreate } from "#core/util/maps";
import type { PlannedOperation } from "./operations.ts";

interface KeyRange {
  readonly min: number;
  readonly max: number;
}

interface KeySearch extends KeyRange {
  /** The key at which the search for a free key starts. After `max`, the search wraps around to `min`. */
  readonly start: number;
}

const DATAPATH_KEY_RANGE: KeySearch = { min: 16711681, max: MAX_DATAPATH_KEY, start: 16711682 };
const VXLAN_DATAPATH_KEY_RANGE: KeySearch = { min: 1024, max: 4095, start: 1025 };
/** The port keys that every encapsulation can carry (ovn-architecture(7), "Tunnel Encapsulations"). */
const VXLAN_PORT_KEY_RANGE: KeyRange = { min: 1, max: 2047 };
const HIGH_PORT_KEY_RANGE: KeySearch = { min: 2048, max: MAX_PORT_KEY, start: 2048 };

/** The `other_config` of an NB switch or the `options` of a router or port; undefined if the row does not exist. */
type RowOptions = ReadonlyMap<string, string> | undefined;

export class TunnelKeyAllocator {
  readonly #view: ZoneView;
  readonly #isIcSbReset: boolean;
  readonly #allocated = new Map<string, Set<number>>();
  readonly #reserved = new Map<string, ReadonlySet<number>>();
  /** The number of keys that earlier searches have skipped, by scope and start. */
  readonly #skipped = new Map<string, number>();
  /** The ranges without a free key, by scope and minimum. */
  readonly #fullRanges = new Set<string>();
  #failedAllocations = 0;

  /** @param isIcSbReset whether the zone has a grace period for IC-SB */
  constructor(view: ZoneView, isIcSbReset = false) {
    this.#view = view;
    this.#isIcSbReset = isIcSbReset;
  }

  /** Allocates a datapath key. Returns null if all keys are in use. */
  allocateDatapathKey(vxlanMode: boolean, options: RowOptions): number | null {
    const range = vxlanMode ? VXLAN_DATAPATH_KEY_RANGE : DATAPATH_KEY_RANGE;
    const used = (key: number) => this.#view.icSbIndexes.datapathByKey.has(key);
    return this.#allocate(`datapath ${range.min}`, [range], used, options, () =>
      listDatapathOptions(this.#view),
    );
  }

  /**
   * Allocates a port tunnel key that is not used by any zone on the transit switch or router `parent`. Returns null
   * if all keys are in use.
   */
  allocatePortKey(parent: string, port: string, options: RowOptions): number | null {
    const { portBySwitchAndKey } = this.#view.icSbIndexes;
    const used = (key: number) => portBySwitchAndKey.has(joinKey(parent, String(key)));
    const start = getInitialPortKey(parent, port);
    const searches = [{ ...VXLAN_PORT_KEY_RANGE, start }, HIGH_PORT_KEY_RANGE];
    return this.#allocate(`port ${parent}`, searches, used, options, () =>
      listPortOptions(this.#view, parent),
    );
  }

  /**
   * @param searches the ranges of valid keys, in order of preference
   * @param listNbOptions returns the options of the NB rows whose keys are in the scope
   */
  #allocate(
    scope: string,
    searches: readonly KeySearch[],
    used: (key: number) => boolean,
    options: RowOptions,
    listNbOptions: () => readonly RowOptions[],
  ): number | null {
    const allocated = getOrCreate(this.#allocated, scope, () => new Set());
    const free = (key: number) => !allocated.has(key) && !used(key);
    const inUse = getRequestedKey(options);
    if (Number.isInteger(inUse) && searches.some((range) => isInRange(inUse, range)) && free(inUse)) {
      allocated.add(inUse);
      return inUse;
    }
    const reserved = getOrCreate(
      this.#reserved,
      scope,
      () => new Set(this.#isIcSbReset ? listNbOptions().map(getRequestedKey) : []),
    );
    for (const search of searches) {
      const found = this.#findKey(scope, search, (key) => !reserved.has(key) && free(key));
      if (found === null) continue;
      allocated.add(found);
      return found;
    }
    this.#failedAllocations++;
    return null;
  }

  /** Returns the first available key. No key becomes free meanwhile, so a search continues where the last one ended. */
  #findKey(
    scope: string,
    { min, max, start }: KeySearch,
    isAvailable: (key: number) => boolean,
  ): number | null {
    const [rangeId, searchId] = [joinKey(scope, String(min)), joinKey(scope, String(start))];
    if (this.#fullRanges.has(rangeId)) return null;
    const size = max - min + 1;
    for (let skipped = this.#skipped.get(searchId) ?? 0; skipped < size; skipped++) {
      const key = min + ((start - min + skipped) % size);
      if (!isAvailable(key)) continue;
      this.#skipped.set(searchId, skipped);
      return key;
    }
    this.#fullRanges.add(rangeId);
    return null;
  }

  /** The number of allocations that found no free key. */
  get failedAllocations(): number {
    return this.#failedAllocations;
  }
}

/**
 * Returns the key at which the search for a port's tunnel key starts, from 1 to 2,047.
 *
 * A datapath key is reused at once, so a zone that is behind can send one tenant's packets with the datapath key of
 * another. The receiving gateway drops such a packet unless the port key also matches. Port keys must therefore
 * differ between transit switches and routers, even if the ports are registered in the same order.
 */
export function getInitialPortKey(parent: string, port: string): number {
  const hash = createHash("sha256").update(joinKey(parent, port)).digest().readUInt32BE();
  return VXLAN_PORT_KEY_RANGE.min + (hash % VXLAN_PORT_KEY_RANGE.max);
}

function isInRange(key: number, { min, max }: KeyRange): boolean {
  return key >= min && key <= max;
}

/** Returns the tunnel key of an NB row, or NaN if it has none. */
function getRequestedKey(options: RowOptions): number {
  return Number(options?.get(TUNNEL_KEY_OPTION.name));
}

function listDatapathOptions({ nb }: ZoneView): RowOptions[] {
  return [
    ...Array.from(nb.Logical_Switch, (row) => row.other_config),
    ...Array.from(nb.Logical_Router, (row) => row.options),
  ];
}

/** Returns the options of the NB ports of a transit switch or router. */
function listPortOptions({ nb, nbIndexes }: ZoneView, name: string): RowOptions[] {
  const ports = [
    ...nbIndexes.switchByTransitSwitch.find(name).flatMap((row) => nb.Logical_Switch_Port.follow(row.ports)),
    ...nbIndexes.routerByTransitRouter.find(name).flatMap((row) => nb.Logical_Router_Port.follow(row.ports)),
  ];
  return ports.map(({ options }) => options);
}

/** Checks whether an operation inserts a port with a tunnel key that is no longer free. */
export function hasTunnelKeyConflict(view: ZoneView, operation: PlannedOperation): boolean {
  if (operation.kind !== "insert" || operation.table !== "Port_Binding") return false;
  const { transit_switch: name, tunnel_key: key } = operation.columns;
  if (typeof name !== "string" || typeof key !== "number") return false;
  return view.icSbIndexes.portBySwitchAndKey.has(joinKey(name, String(key)));
}

/**
 * Selects a datapath's tunnel key. The current key is kept unless it is out of range or is a duplicate.
 * Duplicates can occur if a controller ignores the IC-SB lock. Returns null if a new key is needed and none
 * is free.
 */
export function selectDatapathKey(
  view: ZoneView,
  keys: TunnelKeyAllocator,
  current: DatapathBinding | undefined,
  vxlanMode: boolean,
  options: RowOptions,
): number | null {
  const key = current === undefined ? undefined : Number(current.tunnel_key);
  const canKeep = key !== undefined && isDatapathKey(key, vxlanMode) && !losesKeyConflict(view, current);
  // If an existing datapath needs a new tunnel key, ignore the NB option `requested-tnl-key`, because that
  // option still holds the old key.
  return canKeep ? key : keys.allocateDatapathKey(vxlanMode, current === undefined ? options : undefined);
}

/**
 * Checks whether the tunnel key of a recreated transit router is still used by a datapath that is about to be
 * deleted.
 */
export function isKeyPendingRelease(view: ZoneView, options: RowOptions): boolean {
  const holders = [...view.icSbIndexes.datapathByKey.find(getRequestedKey(options))];
  return (
    holders.length > 0 &&
    holders.every((row) => isRouterDatapathType(row.type) && !hasTransitOwner(view, row))
  );
}

/**
 * Checks whether a datapath tunnel key is in the valid range, which depends on whether VXLAN mode is enabled.
 */
function isDatapathKey(key: number, vxlanMode: boolean): boolean {
  return isInRange(key, vxlanMode ? VXLAN_DATAPATH_KEY_RANGE : DATAPATH_KEY_RANGE);
}

/**
 * Returns the number of valid datapath tunnel keys and the number of keys in use. The number of valid keys
 * depends on whether VXLAN mode is enabled.
 */
export function getDatapathKeyUsage({ icSb, vxlanMode }: ZoneView): {
  readonly size: number;
  readonly used: number;
} {
  const { min, max } = vxlanMode ? VXLAN_DATAPATH_KEY_RANGE : DATAPATH_KEY_RANGE;
  let used = 0;
  for (const { tunnel_key: key } of icSb.Datapath_Binding) if (isDatapathKey(Number(key), vxlanMode)) used++;
  return { size: max - min + 1, used };
}

/**
 * Sorts the datapaths of one transit switch or router. The first datapath in the result is the one to keep.
 * Any zone can insert a duplicate datapath, so the sort prefers a datapath whose tunnel key is already used
 * by this zone.
 *
 * @param options returns the options of the NB row; called only if there are duplicates
 */
export function sortDatapathsByPreference(
  datapaths: readonly DatapathBinding[],
  options: () => RowOptions,
): DatapathBinding[] {
  if (datapaths.length < 2) return [...datapaths];
  const inUse = options()?.get(TUNNEL_KEY_OPTION.name);
  return sortByTunnelKey(datapaths, ({ tunnel_key: key }) => (String(key) === inUse ? -1 : key));
}

/**
 * Checks whether another datapath with a lower UUID has the same tunnel key. Orphaned and duplicate datapaths
 * are ignored, because they will soon be deleted or modified. If such a datapath is modified, this check runs
 * again.
 */
function losesKeyConflict(view: ZoneView, datapath: DatapathBinding | undefined): boolean {
  if (datapath === undefined) return false;
  return listKeyOwners(view, Number(datapath.tunnel_key)).some((row) => row._uuid < datapath._uuid);
}

/**
 * Returns the datapaths that have a tunnel key; normally one. Datapaths that are about to be deleted, because they are
 * orphaned or share their transit switch or router, are omitted.
 */
export function listKeyOwners(view: ZoneView, key: number): DatapathBinding[] {
  return view.icSbIndexes.datapathByKey.find(key).filter((row) => isSoleDatapath(view, row));
}

function isSoleDatapath(view: ZoneView, datapath: DatapathBinding): boolean {
  return hasTransitOwner(view, datapath) && listSiblingDatapaths(view, datapath).length === 1;
}

function hasTransitOwner(
  view: ZoneView,
  { type, transit_switch: name, nb_ic_uuid: uuid }: DatapathBinding,
): boolean {
  return isRouterDatapathType(type)
    ? view.icNb.Transit_Router.get(uuid) !== undefined
    : view.icNbIndexes.transitSwitchByName.has(name);
}

/** Returns the given datapath and all other datapaths that belong to the same transit switch or router. */
function listSiblingDatapaths(
  view: ZoneView,
  { type, transit_switch: name, nb_ic_uuid: uuid }: DatapathBinding,
) {
  return isRouterDatapathType(type)
    ? view.icSbIndexes.datapathByTransitRouter.find(uuid ?? "")
    : listSwitchDatapaths(view, name);
}

/** Returns the IC-SB datapaths of a transit switch; normally one. */
export function listSwitchDatapaths(view: ZoneView, name: string): DatapathBinding[] {
  return view.icSbIndexes.datapathBySwitch.find(name).filter((row) => !isRouterDatapathType(row.type));
}

/**
 * Returns the given datapaths and the other datapaths of the same transit switches or routers. The result
 * also includes every datapath that shares a tunnel key with one of these datapaths.
 */
export function findDatapathsSharingKeys(
  view: ZoneView,
  datapaths: readonly DatapathBinding[],
): DatapathBinding[] {
  const found = new Set([
    ...datapaths,
    ...datapaths.flatMap((datapath) => listSiblingDatapaths(view, datapath)),
  ]);
  for (const datapath of [...found])
    for (const other of view.icSbIndexes.datapathByKey.find(datapath.tunnel_key)) found.add(other);
  return [...found];
}

/** Like `findDatapathsSharingKeys`, for the datapaths of added or deleted transit switches or routers. */
export function findDatapathsSharingKeysByOwner(
  view: ZoneView,
  holders: readonly { readonly _uuid: string; readonly name: string }[],
): DatapathBinding[] {
  const own = holders.flatMap(({ _uuid: uuid, name }) => [
    ...listSwitchDatapaths(view, name),
    ...view.icSbIndexes.datapathByTransitRouter.find(uuid),
  ]);
  return findDatapathsSharingKeys(view, own);
}
