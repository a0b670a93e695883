/**
 * The format of the file in which a monitor keeps the paths that work; see FILES in ovn-icctl-monitor(8). Every later
 * release must read version 1.
 */
import { isDeepStrictEqual } from "node:util";
import type { PathList, RecordedCause, RecordedPaths, ZoneIdentity } from "#analysis/monitoring/index";
import type { PathNetwork, PathSet } from "#analysis/paths/paths";
import { LOSS_GRADES, listEndZones } from "#analysis/paths/paths";
import type { RowRef } from "#core/model/index";
import { is } from "#core/util/arguments";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { EncodedState, StateFormat } from "./state-file.ts";
import { parseStateJson } from "./state-file.ts";
import { NETWORKS } from "./state-rules.ts";

const VERSION = 1;
const MAX_FILE_BYTES = 16 * 1024 * 1024;

type Listing = Omit<RecordedPaths, keyof PathSet>;

/** The paths from one list of networks to several others. The numbers are positions in `StoredPaths.ends`. */
interface StoredEntry extends Listing {
  readonly from: number;
  readonly to: readonly number[];
}

interface StoredPaths {
  readonly version: number;
  readonly zones: readonly ZoneIdentity[];
  readonly ends: readonly (readonly PathNetwork[])[];
  readonly paths: readonly StoredEntry[];
}

const TEXT = is.required(is.string);
const TEXTS = is.required(is.array(TEXT));

/** The rule for `PathList.zones`. */
export const ZONES = is.array(
  is.object<ZoneIdentity>({ name: TEXT, nbGlobal: is.string, registration: is.string }),
);

const CAUSE = is.object<RecordedCause>({
  key: TEXT,
  changed: is.object<NonNullable<RecordedCause["changed"]>>({
    zone: is.required(is.nullable(is.string)),
    key: TEXTS,
    text: TEXT,
    row: is.object<RowRef>({
      database: is.required(is.oneOf("nb", "sb", "icNb", "icSb")),
      table: is.name,
      uuid: is.name,
      name: TEXT,
    }),
  }),
});

/** The rules for the members of an entry other than its networks. */
export const LISTING_MEMBERS = {
  transits: TEXTS,
  partial: is.object<NonNullable<Listing["partial"]>>({
    protocols: is.required(is.array(is.oneOf("tcp", "udp"))),
    causes: TEXTS,
  }),
  lost: is.object<NonNullable<Listing["lost"]>>({
    grade: is.required(is.oneOf(...LOSS_GRADES)),
    causes: is.required(is.array(CAUSE)),
  }),
};

const STORED_PATHS = is.object<StoredPaths>({
  version: is.required(is.number),
  zones: is.required(ZONES),
  ends: is.required(is.array(NETWORKS)),
  paths: is.required(
    is.array(
      is.object<StoredEntry>({
        ...LISTING_MEMBERS,
        from: is.required(is.number),
        to: is.required(is.array(is.number)),
      }),
    ),
  ),
});

/** The file of the working paths. */
export const PATH_FORMAT: StateFormat<PathList> = {
  extension: "paths",
  subject: "working paths",
  maxBytes: MAX_FILE_BYTES,
  decode: decodePaths,
  encode: encodePaths,
  // Two lists share the entries of the domains that were not evaluated again, so only the others are compared.
  isSame: isDeepStrictEqual,
};

/**
 * Returns the text of the file. Each list of networks is stored once, and the order of the paths has no influence.
 *
 * @param maxBytes the maximum size of the text
 */
export function encodePaths({ zones, paths }: PathList, maxBytes = MAX_FILE_BYTES): EncodedState {
  const texts = new Map<readonly PathNetwork[], string>();
  const format = (networks: readonly PathNetwork[]) =>
    getOrCreate(texts, networks, () => JSON.stringify(networks));
  const alike = groupByKeys(paths, ({ sources, transits, partial, lost }) => [
    JSON.stringify({ transits, partial, lost }) + format(sources),
  ]);
  const entries = [...alike.keys()].sort().map((key) => alike.get(key) ?? []);
  const encode = (selected: typeof entries) => {
    const ends = new Map<string, number>();
    const locate = (text: string) => getOrCreate(ends, text, () => ends.size);
    const stored = selected.flatMap((own) =>
      own.slice(0, 1).map(({ sources, transits, partial, lost }): StoredEntry => {
        const to = [...new Set(own.map(({ destinations }) => format(destinations)))].sort();
        return { from: locate(format(sources)), to: to.map(locate), transits, partial, lost };
      }),
    );
    const used = new Set(selected.flat().flatMap(listEndZones));
    const named = JSON.stringify(zones.filter(({ name }) => used.has(name)));
    return `{"version":${VERSION},"zones":${named},"ends":[${[...ends.keys()].join()}],"paths":${JSON.stringify(stored)}}\n`;
  };
  let [count, text] = [entries.length, encode(entries)];
  while (count > 0 && Buffer.byteLength(text) > maxBytes) {
    count = Math.floor((count * maxBytes) / Buffer.byteLength(text));
    text = encode(entries.slice(0, count));
  }
  const omitted = entries.length - count;
  return {
    text: count === 0 ? null : text,
    omitted: omitted === 0 ? undefined : `${formatCountedNoun(omitted, "set")} of working paths`,
  };
}

/** Parses the text of a file. @throws Error if it is invalid, or has another version */
export function decodePaths(text: string): PathList {
  const { zones, ends, paths } = parseStateJson<StoredPaths>(text, VERSION, STORED_PATHS);
  const find = (position: number) => {
    const networks = ends[position];
    if (networks === undefined) throw new Error("a path has no networks");
    return networks;
  };
  return {
    zones,
    paths: paths.flatMap(({ from, to, ...listing }) =>
      to.map((position) => ({ ...listing, sources: find(from), destinations: find(position) })),
    ),
  };
}
