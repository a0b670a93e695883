import { expect, test } from "vitest";
import { parseManifest } from "#operations/manifest/parse-manifest";

const parse = (sections: object) =>
  parseManifest({ version: 1, ...sections }, (path) => `[${path.join(" ")}]`);
const ASSERTION = { from: "az1/a", to: "az2/b", expect: "reachable" };

test.each<[object, unknown]>([
  [{ version: 2 }, "[version]: version: must be 1"],
  [{ zone: {} }, '[zone]: unknown key "zone"; did you mean "zones"?'],
  [{ zones: { "a/b~c": { colour: 1 } } }, '[zones a/b~c colour]: zones.a/b~c: unknown key "colour"'],
  [{ zones: [] }, "[zones]: zones: must be a mapping (see `ovn-icctl export` for an example)"],
  [{ name: 1 }, "[name]: name: must be a string; put the value in quotes"],
  [{ allow: {} }, expect.stringMatching(/^\[allow\]: allow: must be a list/)],
  [{ allow: ["IC0215:az1"] }, expect.stringMatching(/keys identity, reason, until$/)],
  [
    { options: { key: [] } },
    "[options key]: options.key: must not be an empty list; use null to unset the key",
  ],
  [
    { transit_switches: { ts1: { assertions: [{ ...ASSERTION, expect: "up" }] } } },
    expect.stringMatching(/\.expect: must be one of reachable, unreachable$/),
  ],
  // The error of the schema's `if` keyword would add a second line.
  [
    { zones: { az1: { routers: { lr1: { transit_switches: { ts1: { mac: "x" } } } } } } },
    expect.stringMatching(/^[^\n]*ts1\.mac: must be a MAC address[^\n]*$/),
  ],
])("a manifest with %j is rejected with the location and the reason", (sections, message) => {
  expect(() => parse(sections)).toThrow(expect.objectContaining({ code: "invalid-argument", message }));
});

test("allow can stay after its last entry is removed", () => {
  expect(parse({ allow: null })).toEqual({ version: 1, allow: null });
});

test("an error of the whole manifest has no path", () => {
  expect(() => parseManifest({}, () => "red.yaml")).toThrow(
    /^red.yaml: must have required property 'version'$/,
  );
});
