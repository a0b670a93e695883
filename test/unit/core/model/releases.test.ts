// The comparison of OVN versions, and the detection of a zone's release.
import { expect, test } from "vitest";
import {
  detectNorthdRelease,
  findNextChange,
  getRelease,
  isNewerThanTable,
  versionHasBehavior,
} from "#core/model/releases/releases";
import { hasSchemaVersion } from "#core/model/tables/schema-features";
import { createZoneView } from "#test/harness/memory/memory-zone";

test.each([
  ["24.03.89", "24.03"],
  ["24.03.90", "24.09"],
  ["24.09.90", "25.03"],
  ["23.06.90", "23.09"],
  ["23.09.90", "24.03"],
  ["22.09.90", "22.12"],
  ["22.12.90", "23.03"],
  ["25.03", "25.03"],
])("version %s belongs to release %s", (version, release) => {
  expect(getRelease(version)).toBe(release);
});

test.each([
  ["23.09.9", "router-port-acl", false, "24.03.8"],
  ["24.03.7", "router-port-acl", false, "24.03.8"],
  ["24.03.8", "router-port-acl", true, undefined],
  ["24.09.9", "router-port-acl", false, "25.03.3"],
  ["25.03.90", "router-port-acl", false, "25.09.3"],
  ["25.09.90", "router-port-acl", true, undefined],
  ["26.09.0", "router-port-acl", true, undefined],
  ["23.03.1", "output-port-by-uuid", true, "23.06.0"],
  ["23.06.0", "output-port-by-uuid", false, undefined],
  ["26.09.0", "updates-all-columns", false, undefined],
] as const)("in %s, %s is %s and next changes in %s", (version, behavior, isPresent, next) => {
  expect(versionHasBehavior(version, behavior)).toBe(isPresent);
  expect(findNextChange(version, behavior)).toBe(next);
});

test.each([
  ["26.09.1-21.7.0-80.9", "26.09", false],
  ["26.09.90-21.7.0-80.9", "27.03", true],
])("ovn-northd %s has release %s; newer than the table: %s", (version, release, isNewer) => {
  const view = createZoneView({ nb: { NB_Global: [{ options: { northd_internal_version: version } }] } });
  expect(detectNorthdRelease(view)).toEqual({ release, certain: true });
  expect(isNewerThanTable(view)).toBe(isNewer);
});

test("the release is uncertain if ovn-northd reports no version", () => {
  expect(detectNorthdRelease(createZoneView({})).certain).toBe(false);
});

test("a schema has its own version and older ones, but no newer one", () => {
  const { schemas } = createZoneView({});
  const versions = ["1.0.0", schemas.version("nb") ?? "", "100.0.0"];
  expect(versions.map((version) => hasSchemaVersion(schemas, "nb", version))).toEqual([true, true, false]);
});
