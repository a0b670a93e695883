/** Stores each manifest's assertions under its own key of a transit switch. */

import type { Transaction } from "ovsdb-client-ts";
import { listAssertedZones } from "#analysis/reachability/index";
import type { Schemas } from "#core/model/index";
import type { Assertion } from "#core/model/transit/assertions";
import {
  ASSERTIONS_KEY_PREFIX,
  describeAssertion,
  findAssertionError,
  listStoredAssertions,
  parseAssertions,
} from "#core/model/transit/assertions";
import type { TransitSwitch } from "#core/schema/ic-nb";
import { DEFAULT_MANIFEST_NAME } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import { ManifestError } from "./location.ts";
import type { Manifest, TransitRouterManifest, TransitSwitchManifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";
import { formatAssertionOwner, parseAssertionOwner } from "./ownership.ts";
import type { ZoneSelection } from "./zone-part.ts";
import { canRemoveAssertion } from "./zone-part.ts";

/**
 * Checks whether `assertions` is the only key of a manifest's entry. Such an entry merely refers to a transit
 * switch, so the manifest does not adopt the switch.
 */
export function hasOnlyAssertions(spec: TransitSwitchManifest | TransitRouterManifest | null): boolean {
  return Object.keys(spec ?? {}).join() === "assertions";
}

/** @throws ManifestError if an assertion is invalid, or if a list is too long */
export function applyAssertions(
  txn: Transaction<Schemas["icNb"]>,
  manifests: readonly Manifest[],
  selection: ZoneSelection,
): void {
  const names = new Set(manifests.map(getManifestName));
  const bySwitch = groupByKeys(manifests, ({ transit_switches = {} }) => Object.keys(transit_switches));
  for (const ts of [...txn.rows("Transit_Switch")]) {
    const declared = new Map(
      (bySwitch.get(ts.name) ?? []).map((manifest) => [
        getManifestName(manifest),
        readAssertions(manifest, ts.name),
      ]),
    );
    const stored = listStoredAssertions(ts.external_ids);
    const lists = new Map<string, Assertion[]>();
    for (const { manifest: owner, assertions } of stored) {
      const { name } = parseAssertionOwner(owner);
      const listed = new Set(declared.get(name)?.map(describeAssertion));
      const isKept = (assertion: Assertion) =>
        !names.has(name) ||
        listed.has(describeAssertion(assertion)) ||
        !canRemoveAssertion(selection, owner, assertion);
      lists.set(owner, assertions.filter(isKept));
    }
    for (const [name, assertions] of declared) {
      // For a manifest without a name, skip the assertions that any manifest has stored. The export of a
      // whole deployment has no name and lists all assertions, so applying it would otherwise duplicate them.
      const existing = name === DEFAULT_MANIFEST_NAME ? [...lists.values()].flat() : lists.get(name);
      const known = new Set(existing?.map(describeAssertion));
      const extended = new Set<string>();
      for (const assertion of assertions.filter((candidate) => !known.has(describeAssertion(candidate)))) {
        const end = listAssertedZones(assertion).find((zone) => selection.zones.includes(zone));
        const owner = formatAssertionOwner(name, end ?? selection.zones[0]);
        lists.set(owner, [...(lists.get(owner) ?? []), assertion]);
        extended.add(owner);
      }
      // A list that grows takes the manifest's order, so that reverting a removal restores the stored value.
      const positions = new Map(assertions.map((assertion, i) => [describeAssertion(assertion), i]));
      const getPosition = (assertion: Assertion) => positions.get(describeAssertion(assertion)) ?? -1;
      for (const owner of extended) lists.get(owner)?.sort((a, b) => getPosition(a) - getPosition(b));
    }
    for (const [owner, assertions] of lists) {
      const { name, zone } = parseAssertionOwner(owner);
      if (names.has(name) && (zone === undefined || selection.includesAny([zone])))
        writeAssertions(txn, ts, owner, assertions);
    }
  }
}

/** @throws ManifestError if an assertion is invalid */
function readAssertions(manifest: Manifest, transitSwitch: string): readonly Assertion[] {
  const assertions = manifest.transit_switches?.[transitSwitch]?.assertions ?? [];
  for (const [i, error] of assertions.map(findAssertionError).entries())
    if (error !== null)
      throw new ManifestError(
        [getManifestName(manifest), "transit_switches", transitSwitch, "assertions", String(i)],
        `invalid assertion on ${transitSwitch}: ${error}`,
        { code: "invalid-argument" },
      );
  return assertions;
}

/** @throws ManifestError if the list is too long */
function writeAssertions(
  txn: Transaction<Schemas["icNb"]>,
  { _uuid, name, external_ids }: TransitSwitch,
  owner: string,
  assertions: readonly Assertion[],
): void {
  const key = ASSERTIONS_KEY_PREFIX + owner;
  const value = JSON.stringify(assertions);
  const { error } = parseAssertions(value);
  if (error !== null)
    throw new ManifestError(
      [parseAssertionOwner(owner).name, "transit_switches", name, "assertions"],
      `cannot store the assertions on ${name}: ${error}`,
      { code: "invalid-argument", hints: ["divide them among several manifests"] },
    );
  if (assertions.length > 0 && external_ids.get(key) === value) return;
  // Another zone must not add an assertion to the list between the read and the commit.
  txn.verify("Transit_Switch", _uuid, ["external_ids"]);
  if (assertions.length === 0) txn.removeKey("Transit_Switch", _uuid, "external_ids", key);
  else txn.setKey("Transit_Switch", _uuid, "external_ids", key, value);
}
