import { expect, test } from "vitest";
import type { Assertion } from "#core/model/transit/assertions";
import { ASSERTIONS_KEY_PREFIX, listStoredAssertions } from "#core/model/transit/assertions";
import { copyDatabase } from "#core/sync/simulation/index";
import type { Manifest } from "#operations/manifest/index";
import { planIcApply } from "#operations/manifest/index";
import { canRemoveAssertion, retainSharedRows, selectZones } from "#operations/manifest/zone-part";
import { applyEdit } from "#operations/pipeline/simulate/simulate-edit";
import type { ZoneAccess } from "../pipeline/fixture-states.ts";
import { buildState } from "../pipeline/fixture-states.ts";
import { attach, mark } from "./requests.ts";

const between = (from: string, to: string): Assertion => ({
  from: `${from}/a`,
  to: `${to}/b`,
  expect: "reachable",
});
const [IN_AZ1, IN_AZ2, ACROSS] = [between("az1", "az1"), between("az2", "az2"), between("az1", "az2")];

test.each<[string, ZoneAccess, string[] | undefined, string, Assertion, boolean]>([
  ["with an end in its zone", { az2: "peer" }, undefined, "red", ACROSS, true],
  ["within a peer", { az2: "peer" }, undefined, "red", IN_AZ2, false],
  ["that a peer has stored", { az2: "peer" }, undefined, "default@az2", ACROSS, false],
  ["that its zone has stored", { az2: "peer" }, undefined, "default@az1", ACROSS, true],
  ["within a peer, if it has no zone", { az1: "peer", az2: "peer" }, undefined, "red", IN_AZ2, true],
  ["between deleted zones", {}, undefined, "red", between("az8", "az9"), true],
  ["between a deleted zone and a peer", { az2: "peer" }, undefined, "red", between("az8", "az2"), false],
  ["between deleted zones, if it selects a zone", {}, ["az1"], "red", between("az8", "az9"), false],
])("a caller may remove an assertion %s only as listed", (_, access, zones, owner, assertion, expected) => {
  expect(canRemoveAssertion(selectZones(buildState([], access), zones), owner, assertion)).toBe(expected);
});

/** Applies a manifest on behalf of a zone, and returns the assertions on ts1 by owner. */
async function apply(zone: string, stored: Record<string, unknown>, sections: Omit<Manifest, "version">) {
  const keys = Object.entries(stored).map(([owner, list]) => [
    ASSERTIONS_KEY_PREFIX + owner,
    JSON.stringify(list),
  ]);
  const state = buildState([mark("ic.nb", "Transit_Switch", "ts1", Object.fromEntries(keys))]);
  const icNb = copyDatabase("icNb", state.rows.icNb);
  await applyEdit(planIcApply([{ version: 1, ...sections }], selectZones(state, [zone])), icNb);
  const lists = [...icNb.table("Transit_Switch")].flatMap((row) => listStoredAssertions(row.external_ids));
  return Object.fromEntries(lists.map(({ manifest, assertions, error }) => [manifest, error ?? assertions]));
}

const onTs1 = (...assertions: Assertion[]) => ({ transit_switches: { ts1: { assertions } } });
const INVALID = expect.stringContaining("expected an object");

test.each<[string, string, Record<string, unknown>, Omit<Manifest, "version">, Record<string, unknown>]>([
  ["keeps those of other zones", "az1", { red: [IN_AZ1, IN_AZ2] }, { name: "red" }, { red: [IN_AZ2] }],
  [
    "keeps the order of listed ones",
    "az1",
    { red: [IN_AZ1, ACROSS] },
    { name: "red", ...onTs1(ACROSS, IN_AZ1) },
    { red: [IN_AZ1, ACROSS] },
  ],
  [
    "repeats those of another named manifest",
    "az1",
    { blue: [ACROSS] },
    { name: "red", ...onTs1(ACROSS) },
    { blue: [ACROSS], red: [ACROSS] },
  ],
  ["stores unnamed ones under its own end", "az2", {}, onTs1(ACROSS), { "default@az2": [ACROSS] }],
  [
    "stores unnamed ones of other zones under its own name",
    "az2",
    {},
    onTs1(IN_AZ1),
    { "default@az2": [IN_AZ1] },
  ],
  [
    "deletes only its own invalid or empty list",
    "az1",
    { "default@az1": [], "default@az2": [1], blue: [1] },
    {},
    { "default@az2": INVALID, blue: INVALID },
  ],
])("a zone that applies assertions %s", async (_, zone, stored, sections, expected) => {
  expect(await apply(zone, stored, sections)).toEqual(expected);
});

test.each<[string, Assertion[]]>([
  ["invalid assertion on ts1: from and to must be different routers", [{ ...ACROSS, to: ACROSS.from }]],
  [
    "cannot store the assertions on ts1: the value is longer than",
    Array.from({ length: 250 }, (_, i) => ({ ...ACROSS, to: `az2/${String(i).padStart(255, "r")}` })),
  ],
])("applying assertions fails: %s", async (message, assertions) => {
  await expect(apply("az1", {}, onTs1(...assertions))).rejects.toThrow(message);
});

test("an entry with only assertions creates its switch if the manifest attaches a router to it", async () => {
  const sections = {
    transit_switches: { ts2: { assertions: [ACROSS] } },
    zones: { az1: attach("lr1", "ts2") },
  };
  expect(await apply("az1", {}, sections)).toEqual({ "default@az1": [ACROSS] });
});

test.each([
  [["az1"], { ts1: { ports: { "ts1-az2": null } } }],
  [["az1", "az2"], {}],
])("a prune in %j retains the registered ports of the other zones", (zones, retained) => {
  expect(retainSharedRows(buildState(), [{ version: 1 }], zones)[1]?.transit_switches).toEqual(retained);
});
