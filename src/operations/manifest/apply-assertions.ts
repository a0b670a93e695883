/** Stores each manifest's assertions under its own key of a transit switch. */
import type { Transaction } from "ovsdb-client-ts";
import {
  ASSERTIONS_KEY_PREFIX,
  describeAssertion,
  findAssertionError,
  listStoredAssertions,
  parseAssertions,
} from "#core/model/assertions";
import type { Schemas } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import { ManifestError } from "./location.ts";
import type { Manifest, TransitRouterManifest, TransitSwitchManifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";

/** Checks whether an entry only refers to a transit switch, which its manifest therefore does not adopt. */
export function hasOnlyAssertions(spec: TransitSwitchManifest | TransitRouterManifest | null): boolean {
  return Object.keys(spec ?? {}).join() === "assertions";
}

/** @throws ManifestError if an assertion is invalid, or if a list is too long */
export function applyAssertions(txn: Transaction<Schemas["icNb"]>, manifests: readonly Manifest[]): void {
  const owners = new Set(manifests.map(getManifestName));
  const bySwitch = groupByKeys(manifests, ({ transit_switches = {} }) => Object.keys(transit_switches));
  for (const { _uuid, name, external_ids } of [...txn.rows("Transit_Switch")]) {
    const stored = listStoredAssertions(external_ids);
    const obsolete = new Set(stored.map(({ manifest }) => manifest).filter((owner) => owners.has(owner)));
    const foreign = new Set(
      stored.flatMap(({ manifest, assertions }) =>
        owners.has(manifest) ? [] : assertions.map(describeAssertion),
      ),
    );
    for (const manifest of bySwitch.get(name) ?? []) {
      const owner = getManifestName(manifest);
      const location = [owner, "transit_switches", name, "assertions"] as const;
      const declared = manifest.transit_switches?.[name]?.assertions ?? [];
      for (const [i, error] of declared.map(findAssertionError).entries())
        if (error !== null)
          throw new ManifestError([...location, String(i)], `invalid assertion on ${name}: ${error}`, {
            code: "invalid-argument",
          });
      // The export of a whole deployment has no name, and lists the assertions of all manifests.
      const own = declared.filter(
        (one) => manifest.name !== undefined || !foreign.has(describeAssertion(one)),
      );
      if (own.length === 0) continue;
      const value = JSON.stringify(own);
      const { error } = parseAssertions(value);
      if (error !== null)
        throw new ManifestError(location, `cannot store the assertions on ${name}: ${error}`, {
          code: "invalid-argument",
          hints: ["divide them among several manifests"],
        });
      obsolete.delete(owner);
      const key = ASSERTIONS_KEY_PREFIX + owner;
      if (external_ids.get(key) !== value) txn.setKey("Transit_Switch", _uuid, "external_ids", key, value);
    }
    for (const owner of obsolete)
      txn.removeKey("Transit_Switch", _uuid, "external_ids", ASSERTIONS_KEY_PREFIX + owner);
  }
}
