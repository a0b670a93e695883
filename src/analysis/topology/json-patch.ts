/**
 * Creates and applies JSON Patches (RFC 6902), which carry incremental topology updates.
 *
 * Array elements are matched by `IDENTITY_KEYS`, so an insertion at any position is a single operation.
 */

export type PatchOperation =
  | { readonly op: "add" | "replace"; readonly path: string; readonly value: unknown }
  | { readonly op: "remove"; readonly path: string };

type JsonRecord = Readonly<Record<string, unknown>>;

/** @example createJsonPatch({ a: [1, 2] }, { a: [1, 3, 2] }); // [{ op: "add", path: "/a/1", value: 3 }] */
export function createJsonPatch(before: unknown, now: unknown): PatchOperation[] {
  const operations: PatchOperation[] = [];
  diffValues(before, now, "", operations);
  return operations;
}

function diffValues(before: unknown, now: unknown, path: string, found: PatchOperation[]): void {
  if (before === now) return;
  if (Array.isArray(before) && Array.isArray(now)) diffArrays(before, now, path, found);
  else if (isRecord(before) && isRecord(now)) diffObjects(before, now, path, found);
  else found.push({ op: "replace", path, value: now });
}

function diffObjects(before: JsonRecord, now: JsonRecord, path: string, found: PatchOperation[]): void {
  const isThere = (all: JsonRecord, name: string) => Object.hasOwn(all, name) && all[name] !== undefined;
  for (const name of new Set([...Object.keys(before), ...Object.keys(now)])) {
    const at = `${path}/${name.replaceAll("~", "~0").replaceAll("/", "~1")}`;
    const was = isThere(before, name);
    const is = isThere(now, name);
    if (was && is) diffValues(before[name], now[name], at, found);
    else if (is) found.push({ op: "add", path: at, value: now[name] });
    else if (was) found.push({ op: "remove", path: at });
  }
}

function diffArrays(
  before: readonly unknown[],
  now: readonly unknown[],
  path: string,
  found: PatchOperation[],
): void {
  const old = indexByIdentity(before);
  const current = indexByIdentity(now);
  const left = [...old.keys()].filter((identity) => current.has(identity));
  const stayed = [...current.keys()].filter((identity) => old.has(identity));
  // If the order of the elements changed, replace the whole array. This is rare, so a larger patch is
  // acceptable.
  if (left.some((identity, i) => identity !== stayed[i])) {
    found.push({ op: "replace", path, value: now });
    return;
  }
  // Remove from the end, so that earlier indexes stay valid.
  const gone = [...old.keys()].flatMap((identity, i) => (current.has(identity) ? [] : [i]));
  for (const i of gone.reverse()) found.push({ op: "remove", path: `${path}/${i}` });
  for (const [i, [identity, value]] of [...current].entries())
    if (old.has(identity)) diffValues(old.get(identity), value, `${path}/${i}`, found);
    else found.push({ op: "add", path: `${path}/${i}`, value });
}

/** The properties that identify an array element. */
const IDENTITY_KEYS = ["id", "name", "stage", "prefix", "zone", "router", "transitSwitch"] as const;

function indexByIdentity(list: readonly unknown[]): Map<string, unknown> {
  const known = new Map<string, unknown>();
  for (const value of list) {
    const names = isRecord(value) ? IDENTITY_KEYS.map((member) => value[member]) : [];
    const identity = JSON.stringify(names.some((name) => typeof name === "string") ? names : value);
    let free = identity;
    for (let n = 2; known.has(free); n++) free = `${identity} ${n}`;
    known.set(free, value);
  }
  return known;
}

/** The web UI bundles this file, so it cannot import `isJsonObject` from the OVSDB client, which needs Node.js. */
function isRecord(value: unknown): value is JsonRecord {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/**
 * The descriptor for `Object.defineProperty`. Patches define properties instead of assigning them, because
 * assigning to `__proto__` would change the object's prototype.
 */
const PROPERTY_DESCRIPTOR = { configurable: true, enumerable: true, writable: true };

/**
 * Applies a patch, modifying `value` in place, and returns the result.
 *
 * @throws RangeError if the patch does not match the value.
 */
export function applyPatch(value: unknown, operations: readonly PatchOperation[]): unknown {
  const root = { value };
  for (const operation of operations) {
    const names = ["value", ...operation.path.split("/").slice(1)];
    const last = names.pop() ?? "";
    const holder = names.reduce<unknown>((within, name) => getChild(within, name), root);
    if (Array.isArray(holder)) applyToArray(holder, Number(last), operation);
    else if (!isRecord(holder)) throw new RangeError(`patch path not found: ${operation.path}`);
    else if (operation.op === "remove") Reflect.deleteProperty(holder, unescapePointer(last));
    else
      Object.defineProperty(holder, unescapePointer(last), {
        ...PROPERTY_DESCRIPTOR,
        value: operation.value,
      });
  }
  return root.value;
}

function applyToArray(list: unknown[], at: number, operation: PatchOperation): void {
  if (operation.op === "remove") list.splice(at, 1);
  else list.splice(at, operation.op === "add" ? 0 : 1, operation.value);
}

function getChild(holder: unknown, name: string): unknown {
  if (Array.isArray(holder)) return holder[Number(name)];
  return isRecord(holder) ? holder[unescapePointer(name)] : undefined;
}

function unescapePointer(name: string): string {
  return name.replaceAll("~1", "/").replaceAll("~0", "~");
}
