/**
 * Tunnel keys for datapaths and ports: the one that a switch or port has here already, if it is free, so that
 * packets go on when the global database was made anew; else the lowest free one, so that controllers that
 * race for one key choose the same, and the server lets one of them win.
 *
 * One allocator lives for one round of planning: it knows the keys that the databases hold, and those it gave
 * away in this round.
 */
import type { ZoneView } from "../model/index.ts";
import { sortByTunnelKey } from "../model/index.ts";
import type { DatapathBinding } from "../schema/ic-sb.ts";
import type { PlannedOperation } from "./operations.ts";

interface KeyRange {
  readonly min: number;
  readonly max: number;
  /** Where the search begins; what lies below is the last resort. */
  readonly start: number;
}

const DATAPATH_KEY_RANGE: KeyRange = { min: 16711681, max: 16777215, start: 16711682 };
const VXLAN_DATAPATH_KEY_RANGE: KeyRange = { min: 1024, max: 4095, start: 1025 };
const PORT_KEY_RANGE: KeyRange = { min: 1, max: 32767, start: 1 };

/** The option with the key that a switch, router or port has in this zone. */
const REQUESTED_KEY_OPTION = "requested-tnl-key";

/** What a switch, router or port has as its options in this zone, if it is there. */
type RowOptions = ReadonlyMap<string, string> | undefined;

export class TunnelKeyAllocator {
  readonly #view: ZoneView;
  readonly #allocated = new Map<string, Set<number>>();
  readonly #nextKey = new Map<string, number>();
  #failedAllocations = 0;

  constructor(view: ZoneView) {
    this.#view = view;
  }

  /** A free key for a transit switch's datapath; null when all are in use. */
  allocateDatapathKey(vxlanMode: boolean, options: RowOptions): number | null {
    const range = vxlanMode ? VXLAN_DATAPATH_KEY_RANGE : DATAPATH_KEY_RANGE;
    const used = (key: number) => this.#view.icSbIndexes.datapathByKey.has(key);
    return this.#allocate(`datapath ${range.min}`, range, used, options);
  }

  /** A free key for a port on a transit switch, whichever zone's; null when all are in use. */
  allocatePortKey(transitSwitch: string, options: RowOptions): number | null {
    const { portBySwitchAndKey } = this.#view.icSbIndexes;
    const used = (key: number) => portBySwitchAndKey.has(transitSwitch, key);
    return this.#allocate(`port ${transitSwitch}`, PORT_KEY_RANGE, used, options);
  }

  #allocate(
    scope: string,
    range: KeyRange,
    used: (key: number) => boolean,
    options: RowOptions,
  ): number | null {
    const allocated = this.#allocated.get(scope) ?? new Set();
    this.#allocated.set(scope, allocated);
    const free = (key: number) => !allocated.has(key) && !used(key);
    const inUse = Number(options?.get(REQUESTED_KEY_OPTION));
    if (Number.isInteger(inUse) && inUse >= range.min && inUse <= range.max && free(inUse)) {
      allocated.add(inUse);
      return inUse;
    }
    const from = this.#nextKey.get(scope) ?? range.start;
    let found: number | null = null;
    for (let key = from; key <= range.max && found === null; key++) if (free(key)) found = key;
    this.#nextKey.set(scope, found ?? range.max + 1);
    for (let key = range.min; key < range.start && found === null; key++) if (free(key)) found = key;
    if (found === null) this.#failedAllocations++;
    else allocated.add(found);
    return found;
  }

  /** How often a key was asked for in vain. */
  get failedAllocations(): number {
    return this.#failedAllocations;
  }
}

/** Whether an operation makes a port with a key that was free when it was planned, and is another's now. */
export function hasTunnelKeyConflict(view: ZoneView, operation: PlannedOperation): boolean {
  if (operation.kind !== "insert" || operation.table !== "Port_Binding") return false;
  const { transit_switch: name, tunnel_key: key } = operation.columns;
  if (typeof name !== "string" || typeof key !== "number") return false;
  return view.icSbIndexes.portBySwitchAndKey.has(name, key);
}

/**
 * The key that a datapath should have: the one that it has, unless the mode forbids it or another datapath
 * has it too (left by a race of controllers that don't take the lock); otherwise a free one, null when there
 * is none.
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
  // A key that it must not keep is the one that it has here.
  return canKeep ? key : keys.allocateDatapathKey(vxlanMode, current === undefined ? options : undefined);
}

/**
 * Whether the key that a transit router has here is still that of a datapath which is about to go: the router
 * was made anew, and can have the key then.
 */
export function isKeyPendingRelease(view: ZoneView, options: RowOptions): boolean {
  const holders = [...view.icSbIndexes.datapathByKey.find(Number(options?.get(REQUESTED_KEY_OPTION)))];
  return (
    holders.length > 0 && holders.every((row) => row.type === "transit-router" && !hasTransitOwner(view, row))
  );
}

/** Whether a transit switch's key may stay in the present mode. */
function isDatapathKey(key: number, vxlanMode: boolean): boolean {
  const range = vxlanMode ? VXLAN_DATAPATH_KEY_RANGE : DATAPATH_KEY_RANGE;
  return key >= range.min && key <= range.max;
}

/** How many keys there are for transit switches and routers in the present mode, and how many are in use. */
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
 * The datapaths of one transit switch or router: the first is the one to be kept. Any zone can add one, and
 * the key that is in use here must not change for that.
 *
 * @param options what the switch or router here has as its options; asked for only if it makes a difference
 */
export function sortDatapathsByPreference(
  datapaths: readonly DatapathBinding[],
  options: () => RowOptions,
): DatapathBinding[] {
  if (datapaths.length < 2) return [...datapaths];
  const inUse = options()?.get(REQUESTED_KEY_OPTION);
  return sortByTunnelKey(datapaths, ({ tunnel_key: key }) => (String(key) === inUse ? -1 : key));
}

/**
 * Of several datapaths with one key, that with the lowest uuid keeps it. One of nothing doesn't count, nor
 * one of several of the same switch or router: it is about to go, or its change leads here again.
 */
function losesKeyConflict(view: ZoneView, datapath: DatapathBinding | undefined): boolean {
  if (datapath === undefined) return false;
  return [...view.icSbIndexes.datapathByKey.find(datapath.tunnel_key)].some(
    (row) => row._uuid < datapath._uuid && isSoleDatapath(view, row),
  );
}

function isSoleDatapath(view: ZoneView, datapath: DatapathBinding): boolean {
  return hasTransitOwner(view, datapath) && listSiblingDatapaths(view, datapath).length === 1;
}

function hasTransitOwner(
  view: ZoneView,
  { type, transit_switch: name, nb_ic_uuid: uuid }: DatapathBinding,
): boolean {
  return type === "transit-router"
    ? uuid !== null && view.icNb.Transit_Router.get(uuid) !== undefined
    : view.icNbIndexes.transitSwitchByName.has(name);
}

/** The datapaths of one transit switch or router, this one among them. */
function listSiblingDatapaths(
  view: ZoneView,
  { type, transit_switch: name, nb_ic_uuid: uuid }: DatapathBinding,
) {
  return type === "transit-router"
    ? view.icSbIndexes.datapathByTransitRouter.find(uuid ?? "")
    : listSwitchDatapaths(view, name);
}

/** The datapaths of a transit switch in the global database: one, as a rule. */
export function listSwitchDatapaths(view: ZoneView, name: string): DatapathBinding[] {
  return view.icSbIndexes.datapathBySwitch.find(name).filter((row) => row.type !== "transit-router");
}

/**
 * All datapaths that have the keys of some, or of others of the same transit switch or router, which may be
 * the only one now.
 */
export function findDatapathsSharingKeys(
  view: ZoneView,
  datapaths: readonly DatapathBinding[],
): DatapathBinding[] {
  const found = new Set([...datapaths, ...datapaths.flatMap((one) => listSiblingDatapaths(view, one))]);
  for (const datapath of [...found])
    for (const other of view.icSbIndexes.datapathByKey.find(datapath.tunnel_key)) found.add(other);
  return [...found];
}

/** The datapaths about whose keys a transit switch or router decides that came or went. */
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
