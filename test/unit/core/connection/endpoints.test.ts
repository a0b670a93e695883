import { expect, test } from "vitest";
import { createUnconfiguredZoneError, describeRelabeling, listRemoteHints } from "#core/connection/endpoints";
import { requireValidAlgorithms, requireValidRemotes, shareRemote } from "#core/connection/remotes";
import { requireMatchingLabel } from "#core/connection/zone-name";
import { SOCKET_OWNER_HINT } from "#core/util/connection-failures";

const ENDPOINT = { remotes: "tcp:db:1", tls: {} };
const DEPLOYMENT = { icNb: ENDPOINT, icSb: ENDPOINT, zones: [] };

test.each([
  ["socket-denied", "$OVN_NB_DB", [SOCKET_OWNER_HINT]],
  ["unreachable", "$OVN_NB_DB", ["check the remotes, which come from $OVN_NB_DB"]],
  ["unreachable", undefined, []],
] as const)("the failure %j of remotes from %s has the hints %j", (kind, source, hints) => {
  expect(listRemoteHints({ ...ENDPOINT, source }, kind)).toEqual(hints);
});

test.each([
  [ENDPOINT, 'did you mean "london"? Otherwise add it to'],
  [null, "check the name, or add it to"],
])("a similar zone with the NB %j results in the hint %j", (nb, hint) => {
  const error = createUnconfiguredZoneError("londn", [{ name: "london", nb, sb: null }]);
  expect(error).toMatchObject({
    code: "unknown-zone",
    hints: [{ parts: [`${hint} `, { values: ["londn"] }] }],
  });
});

test("the hint for a new label names the place of the old label", () => {
  expect(describeRelabeling(DEPLOYMENT, "a", "b")).toBe("change a to b in the list of zones");
  expect(describeRelabeling({ ...DEPLOYMENT, locateLabel: () => "f:3" }, "a", "b")).toBe(
    "change a to b in f:3",
  );
});

test("a label must equal the zone's name, unless the zone has no name", () => {
  const check = (name: string) => () =>
    requireMatchingLabel(DEPLOYMENT, { label: "az1", name, remotes: "r" });
  expect(check("az1")).not.toThrow();
  expect(check("")).not.toThrow();
  expect(check("az2")).toThrow("zone az1 is configured at r, but that database belongs to zone az2");
});

test.each([
  ["tcp:a:1,tcp:b:1", "tcp:c:1,tcp:b:1", true],
  ["tcp:a:1", "tcp:a:2", false],
  ["unix:/run/../run/db", "unix:/run/db", true],
])("%s and %s have a server in common: %s", (a, b, expected) => {
  expect(shareRemote(a, b)).toBe(expected);
});

const MISSING_FILES = { privateKey: "/nonexistent", certificate: "/nonexistent", caCert: "/nonexistent" };

test.each([
  ["ssl:db:1", MISSING_FILES, false],
  ["pssl:1", MISSING_FILES, false],
  ["ssl:db:1", undefined, true],
  ["tcp:db:1", MISSING_FILES, true],
  ["smtp:db", undefined, false],
])("the remote %s with the credentials %j is valid: %s", (remote, tls, isValid) => {
  const check = expect(() => requireValidRemotes([undefined, remote], tls));
  if (isValid) check.not.toThrow();
  else check.toThrow(expect.objectContaining({ code: "invalid-config" }));
});

test("a list of unknown ciphers is invalid", () => {
  expect(() => requireValidAlgorithms({ ciphers: "NO-SUCH-CIPHER" })).toThrow(
    expect.objectContaining({ code: "invalid-config" }),
  );
});
