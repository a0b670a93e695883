// Tests which faults get a next step.
import { expect, test } from "vitest";
import { muteFix } from "#analysis/fixes/mute";
import { undoFix } from "#analysis/fixes/undo";
import type { DeploymentStatus } from "#analysis/status/health";
import { findServerHint, isShortCommand, listNextSteps, listRepairSteps } from "#analysis/status/next-steps";
import { HEALTHY, withIc, withTenants, withUnreadIc, withZones } from "./status-fixtures.ts";

const RUNNING = "check that the database servers are running";
const COMMAND = { zone: null, argv: ["true"] };
const UNDO = undoFix("az1", []);

let faultCount = 0;
/** Returns a fault with commands of its own, because faults with equal commands share a step. */
const fault = (code: string, commands = 1) =>
  ({ state: "failed", code, fix: Array(commands).fill({ ...COMMAND, zone: `z${faultCount++}` }) }) as const;

test.each([
  ["az1", "unreachable", RUNNING],
  [null, "unreachable", expect.stringContaining("If the IC database files are lost")],
  [null, "absent", undefined],
  [null, "socket-denied", undefined],
  [null, "wrong-database", undefined],
] as const)("a database of zone %s that fails as %s has the right server hint", (zone, kind, hint) => {
  expect(findServerHint([{ zone, kind }])).toEqual(hint);
});

function withIcHint(status: DeploymentStatus): DeploymentStatus {
  const database = { ...status.ic.databases.icNb, hints: ["restore the quorum"] };
  return { ...status, ic: { ...status.ic, databases: { icNb: database, icSb: database } } };
}

test.each<[string, DeploymentStatus, unknown[]]>([
  ["no fault", HEALTHY, []],
  ["a hint for both IC databases", withIcHint(withUnreadIc("unreachable")), ["restore the quorum: 0"]],
  ["an unreachable IC database", withUnreadIc("absent", "unreachable"), [expect.stringContaining(RUNNING)]],
  [
    "a denied socket",
    withUnreadIc("socket-denied"),
    ["check the remotes, and the permissions of local sockets: 0"],
  ],
  ["an IC database that is not in the files", withUnreadIc("absent"), []],
  ["a fault of the IC databases", withIc(fault("IC1")), ["for the IC databases (IC1): 1"]],
  [
    "a degraded and a failed zone",
    withZones({ ...fault("IC1"), state: "degraded" }, fault("IC2", 3)),
    ["for az2 (IC2): 3", "for az1 (IC1): 1"],
  ],
  [
    "a loss with only a mute, and a fault with a fix",
    withZones({ ...fault("IC1"), fix: [{ ...muteFix("IC1"), condition: "any wording" }] }, fault("IC2")),
    ["for az2 (IC2): 1", "for az1 (IC1): 1"],
  ],
  [
    "a fix with another doctor command, and a fault with a fix",
    withZones(
      { ...fault("IC1"), fix: [{ zone: null, argv: ["ovn-icctl", "doctor", "--fix"] }] },
      fault("IC2"),
    ),
    ["for az1 (IC1): 1", "for az2 (IC2): 1"],
  ],
  ["a long and a short fix", withZones(fault("IC1", 4), fault("IC2")), ["for az2 (IC2): 1"]],
  [
    "only long fixes",
    withZones(fault("IC1", 4), fault("IC2", 5)),
    ["for az1 (IC1), the first 3 of 4 commands: 3"],
  ],
  [
    "a long command among three",
    withZones(
      { ...fault("IC1"), fix: [COMMAND, COMMAND, { zone: null, argv: ["x".repeat(481)] }] },
      fault("IC2"),
    ),
    ["for az2 (IC2): 1"],
  ],
  [
    "only a fix with a long command",
    withZones({ ...fault("IC1"), fix: [COMMAND, COMMAND, { zone: null, argv: ["x".repeat(481)] }] }),
    ["for az1 (IC1): 3"],
  ],
  ["no fix", withZones(fault("IC1", 0)), ["for az1 (IC1), run ovn-icctl doctor --explain=IC1: 0"]],
  ["an undo that fits", withZones({ ...fault("IC1"), fix: [COMMAND, UNDO] }), ["for az1 (IC1): 2"]],
  [
    "an undo that does not fit",
    withZones({ ...fault("IC1"), fix: [COMMAND, COMMAND, COMMAND, UNDO] }),
    ["for az1 (IC1): 3"],
  ],
  [
    "two tenants with one finding",
    withTenants({ ...fault("IC1"), text: "same" }, { ...fault("IC1"), text: "same" }),
    ["for ts2 (IC1): 1"],
  ],
  [
    "three faults of one check before another",
    withZones(fault("IC1"), fault("IC1"), fault("IC1"), fault("IC2")),
    ["for az1 (IC1): 1", "for az2 (IC1): 1", "for az4 (IC2): 1"],
  ],
])("lists the steps and their number of commands for %s", (_, status, expected) => {
  expect(listNextSteps(status).map(({ text, fix }) => `${text}: ${fix.length}`)).toEqual(expected);
});

test("the step for a peer is the message to its operator", () => {
  const contact = { zone: "az1", message: "check the controller" };
  expect(listNextSteps(withZones({ state: "unknown", contact }))).toEqual([
    { text: "for az1", fix: [], contact },
  ]);
});

test("the preferred number of steps is exceeded only to give each check a step", () => {
  const steps = listRepairSteps(withZones(fault("IC1"), fault("IC1"), fault("IC2")), 1);
  expect(steps.map(({ text }) => text)).toEqual(["for az1 (IC1)", "for az3 (IC2)"]);
});

test("a command is short up to 480 characters", () => {
  expect([480, 481].map((length) => isShortCommand({ zone: null, argv: ["x".repeat(length)] }))).toEqual([
    true,
    false,
  ]);
});
