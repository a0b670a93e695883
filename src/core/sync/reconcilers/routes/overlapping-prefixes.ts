/**
 * Finds the prefixes of a table that contain a network or are inside it, without scanning the table.
 *
 * The indexes, which are built on first use, group prefixes by level and block:
 * - The level of a prefix is its length, rounded down to whole bytes. 10.1.16.0/20 has level 16.
 * - Its block is the prefix truncated to that level, here 10.1.0.0/16.
 *
 * A search for the prefixes that contain a network reads only one block per level. Each block has at most 255
 * distinct networks of its own level.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { CountedTable, ZoneView } from "#core/model/index";
import { memoizePerPass } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { formatSupernet, parseRoutePrefix, prefixesOverlap } from "#core/net/prefix";

const BITS_PER_LEVEL = 8;

/**
 * Yields the prefixes that overlap a network, as they are written in the table. A prefix may repeat.
 *
 * @param minLength the length of the shortest prefix to yield
 */
export type OverlapFinder = (
  view: ZoneView,
  network: Prefix,
  minLength: number,
) => Generator<string, void, void>;

/** Creates the overlap lookup for a table. Invalid prefixes are ignored. */
export function createOverlapFinder<R extends { readonly _uuid: Uuid }, C extends string>(
  getTable: (view: ZoneView) => CountedTable<R, C>,
  listPrefixes: (row: R) => readonly string[],
): OverlapFinder {
  /** Returns the distinct prefixes that `getKey` maps to a block. `name` identifies `getKey`. */
  const read = (view: ZoneView, name: string, block: string, getKey: (prefix: Prefix) => string | null) => {
    const index = getTable(view).indexBy(name, (row) => {
      const keys = parseAll(listPrefixes(row)).flatMap(({ prefix }) => getKey(prefix) ?? []);
      return keys.length > 1 ? keys : keys[0];
    });
    const texts = new Set(index.find(block).flatMap(listPrefixes));
    return parseAll([...texts]).filter(({ prefix }) => getKey(prefix) === block);
  };
  const listAtLevel = memoizePerPass((view: ZoneView, block: string) =>
    read(view, "block", block, (prefix) => formatSupernet(prefix, getLevel(prefix))),
  );
  const listBelowLevel = memoizePerPass((view: ZoneView, level: number, block: string) =>
    read(view, `below /${level}`, block, (prefix) =>
      getLevel(prefix) > level ? formatSupernet(prefix, level) : null,
    ),
  );
  return function* (view, network, minLength) {
    if (getTable(view).size === 0) return;
    const select = (entries: readonly ParsedPrefix[]) =>
      entries
        .filter(({ prefix }) => prefix.length >= minLength && prefixesOverlap(prefix, network))
        .map(({ text }) => text);
    const ownLevel = getLevel(network);
    for (let level = 0; level <= ownLevel; level += BITS_PER_LEVEL)
      yield* select(listAtLevel(view, formatSupernet(network, level)));
    yield* select(listBelowLevel(view, ownLevel, formatSupernet(network, ownLevel)));
  };
}

interface ParsedPrefix {
  readonly text: string;
  readonly prefix: Prefix;
}

function parseAll(texts: readonly string[]): ParsedPrefix[] {
  return texts.flatMap((text) => {
    const prefix = parseRoutePrefix(text);
    return prefix === null ? [] : [{ text, prefix }];
  });
}

function getLevel({ length }: Prefix): number {
  return length - (length % BITS_PER_LEVEL);
}
