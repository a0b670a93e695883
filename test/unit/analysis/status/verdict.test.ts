// Tests the first line of `status`.
import { expect, test } from "vitest";
import type { DeploymentStatus } from "#analysis/status/health";
import { getShownState, getWorstState } from "#analysis/status/health";
import {
  listVerdictSubjects,
  summarizeFaults,
  summarizeStatus,
  summarizeTenants,
} from "#analysis/status/verdict";
import { requireValue } from "../fixes/fix-fixtures.ts";
import { HEALTHY, withIc, withTenants, withUnreadIc, withZones } from "./status-fixtures.ts";

const FAILED = { state: "failed" } as const;
const UNKNOWN = { state: "unknown" } as const;
const PEER = { state: "peer", mode: "peer" } as const;
const UNATTACHED = { mode: "unattached" } as const;
const contact = { zone: "az2", message: "check the controller" };
const suspect = (...ends: number[]) => ({ ...FAILED, suspectZones: ends.map((n) => `az${n}`) });
const withPaths = (counts: object) => ({ ...HEALTHY, paths: { ...requireValue(HEALTHY.paths), ...counts } });

test.each<[string, DeploymentStatus]>([
  ["No availability zone has registered yet", withZones()],
  ["Zone az1 is healthy", withZones({})],
  ["All 3 zones are healthy", withZones({}, {}, {})],
  ["2 zones are healthy; az3 is drained", withZones({}, {}, { mode: "drained" })],
  ["az1 is healthy; az2, az3 are peers", withZones({}, PEER, PEER)],
  ["az1, az2, az3 have failed", withZones(FAILED, FAILED, FAILED, {})],
  ["4 zones have failed", withZones(FAILED, FAILED, FAILED, FAILED, {})],
  ["az3 has failed; az2 could not be fully checked", withZones({ state: "degraded" }, UNKNOWN, FAILED)],
  ["None of the 3 zones could be fully checked", withZones(UNKNOWN, UNKNOWN, UNKNOWN)],
  ["Neither zone is attached to a transit switch", withZones(UNATTACHED, UNATTACHED)],
  ["az1 is affected", withZones({ isAffected: true }, {})],
  ["az2 (peer) has failed", withZones({}, { ...PEER, ...FAILED, isSilent: true, contact })],
  [
    "az1 is healthy; az2 is a peer that did not respond to the probe",
    withZones({}, { ...PEER, isSilent: true }),
  ],
  [
    "az2 (peer) did not respond to the probe, and may have failed",
    withZones({}, { ...PEER, ...UNKNOWN, isSilent: true, contact }),
  ],
  ["az2 (peer) could not be fully checked", withZones({}, { ...PEER, ...UNKNOWN, isSilent: true })],
  ["az2 could not be fully checked", withZones({}, { ...UNKNOWN, contact })],
  [
    "Both zones are degraded (redundancy lost)",
    withZones(
      { state: "degraded", reason: "redundancy-lost" },
      { state: "degraded", reason: "paths-broken" },
    ),
  ],
  ["The connection between az1 and az2 has failed", withZones(suspect(1, 2), suspect(1, 2), {})],
  [
    "Several connections between az1, az2, az3 have failed",
    withZones(suspect(1, 2), suspect(1, 2), suspect(2, 3)),
  ],
  ["az1, az2, az3 have failed", withZones(suspect(1, 2), suspect(1, 2), FAILED, {})],
  ["The IC databases have an error", withIc(FAILED)],
  [
    "The IC databases are degraded (redundancy lost)",
    withIc({ state: "degraded", reason: "redundancy-lost" }),
  ],
  [
    "az1 has failed; the IC databases are degraded",
    { ...withZones(FAILED, {}), ic: withIc({ state: "degraded" }).ic },
  ],
  ["Status unknown: cannot read one of the IC databases", withUnreadIc("unreachable")],
  ["Status unknown: cannot read the IC databases", withUnreadIc("unreachable", "unreachable")],
  ["Status unknown: the IC-SB database is not in these files", withUnreadIc("unreachable", "absent")],
  ["Status unknown: the IC databases are not in these files", withUnreadIc("absent", "absent")],
  [
    "az1 has failed; cannot read one of the IC databases",
    { ...withUnreadIc("unreachable"), zones: withZones(FAILED, {}).zones },
  ],
  ["1 path is broken, 2 partly broken, 3 unknown", withPaths({ broken: 1, "partly-broken": 2, unknown: 3 })],
  ["1 transit switch has failed: ts1", withTenants(FAILED, { kind: "transit-router" })],
  ["2 of 3 transit switches have failed: ts1, ts3", withTenants(FAILED, {}, FAILED)],
  [
    "1 transit router has failed: ts2; 1 transit switch is degraded: ts1",
    withTenants({ state: "degraded" }, { ...FAILED, kind: "transit-router" }),
  ],
  ["Both zones are healthy", withTenants({ ...FAILED, cause: "zone" })],
])("the verdict is: %s", (text, status) => {
  expect(summarizeStatus(status).text).toBe(text);
});

test.each<[string, DeploymentStatus]>([
  ["ts1, ts2 are healthy; both zones are healthy", withTenants({}, {})],
  ["ts1 has failed", withTenants(FAILED, {})],
  [
    "ts1 is healthy; neither zone has transit ports in the selected routing domains",
    withZones(UNATTACHED, UNATTACHED),
  ],
])("the verdict for selected routing domains is: %s", (text, status) => {
  expect(summarizeStatus(status, true).text).toBe(text);
});

test.each<[string, string, DeploymentStatus]>([
  ["unknown", "", withTenants()],
  ["failed", "ts2 has failed; ts1 is used only by peers", withTenants({ state: "peer" }, FAILED)],
  ["healthy", "ts1/red is healthy", withTenants({}, { kind: "route-tag", name: "ts1/red", transit: "ts1" })],
  [
    "healthy",
    "ts1, ts1/red are healthy",
    withTenants({ kind: "transit-router" }, { kind: "route-tag", name: "ts1/red", transit: "ts1" }),
  ],
])("tenants are %s with the text %j", (state, text, { transits }) => {
  expect(summarizeTenants(transits)).toEqual({ state, text });
});

test.each<[string, DeploymentStatus]>([
  ["", HEALTHY],
  ["az1 has failed", withZones(FAILED, { mode: "drained" })],
  ["Status unknown: cannot read one of the IC databases", withUnreadIc("unreachable")],
])("the summary of the faults is %j", (text, status) => {
  expect(summarizeFaults(status)).toBe(text);
});

test("the subjects of a verdict are the first three zones of each fault", () => {
  const status = withZones({ mode: "drained" }, FAILED, FAILED, FAILED, FAILED);
  expect(listVerdictSubjects(status)).toEqual(status.zones.slice(1, 4));
});

test("a deployment without zones is unknown", () => {
  expect(getWorstState(withZones())).toBe("unknown");
});

test("only a healthy zone is shown as affected", () => {
  const zones = [
    { state: "healthy", isAffected: true },
    { ...FAILED, isAffected: true },
    { state: "healthy" },
  ] as const;
  expect(zones.map(getShownState)).toEqual(["affected", "failed", "healthy"]);
});
