import { expect, test } from "vitest";
import { ConflictError, PreconditionError } from "#core/model/tables/database-edit";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { Manifest, ZoneManifest } from "#operations/manifest/index";
import { withLocation } from "#operations/manifest/location";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import { findUnmanagedOptions } from "#operations/manifest/unlisted-options";
import { findAttachmentErrors, findDrainWarnings, findIcErrors } from "#operations/manifest/validate";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildState, listTexts, requireZone } from "../pipeline/fixture-states.ts";
import { attach, buildRequest, mark } from "./requests.ts";

const setPort =
  (columns: Record<string, unknown>): FixtureMutation =>
  (fixture) =>
    fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", columns);

test.each<[Omit<Manifest, "version">, string, FixtureMutation]>([
  [
    { transit_routers: { "": null } },
    "the name of a transit router must not be empty",
    (fixture) => fixture.add("ic.nb", "Transit_Router", { name: "" }),
  ],
  [
    { options: { vxlan_mod: true, vxlan_mode: true, unrelated: 1 } },
    "unknown key vxlan_mod on IC_NB_Global",
    (fixture) => fixture.set("ic.nb", "IC_NB_Global", "", { options: { vxlan_mod: "false" } }),
  ],
  [
    { transit_switches: { ts1: { other_config: { subnett: "x" } } } },
    "unknown key subnett on Transit_Switch ts1",
    (fixture) => fixture.set("ic.nb", "Transit_Switch", "ts1", { other_config: { subnett: "y" } }),
  ],
])("%j is an error unless IC-NB already has it", (sections, text, mutation) => {
  const check = (...mutations: FixtureMutation[]) =>
    listTexts(findIcErrors({ version: 1, ...sections }, buildState(mutations)));
  expect([check(), check(mutation)]).toEqual([[text], []]);
});

const RULES = { options: { "ic-route-learn-tag-rules": "allow:red" } };

test.each<[AttachmentManifest, string]>([
  [{ networks: ["10.9.0/24"] }, "10.9.0/24 on the port of lr1 on ts1 is not a valid address"],
  [{ options: { route_tabel: "red" } }, "unknown key route_tabel on the port of lr1 on ts1"],
  [RULES, "ic-route-learn-tag-rules=allow:red would be ignored"],
])("%j is an error unless the port already has it", (port, text) => {
  const check = (...mutations: FixtureMutation[]) => {
    const state = buildState([(fixture) => fixture.runOvnController("az1", "23.03.1"), ...mutations]);
    return listTexts(
      findAttachmentErrors(buildRequest({ red: attach("lr1", "ts1", port) }), requireZone(state)),
    );
  };
  expect([check(), check(setPort({ ...port }))]).toEqual([[expect.stringContaining(text)], []]);
});

test("tag rules may be ignored in a zone whose controller is unknown", () => {
  const state = buildState([
    (fixture) =>
      fixture
        .set("az1.nb", "NB_Global", "az1", { external_ids: { "interconn-nb": undefined } })
        .set("ic.sb", "Availability_Zone", "az1", { _uuid: "az1", name: "former" }),
  ]);
  expect(
    listTexts(findAttachmentErrors(buildRequest({ red: attach("lr1", "ts1", RULES) }), requireZone(state))),
  ).toEqual([expect.stringContaining("may be ignored")]);
});

const listUnmanaged = (deployment: DeploymentState, red: ZoneManifest) =>
  listTexts(
    findUnmanagedOptions({ deployment, requests: [buildRequest({ red })], owned: [], isComplete: false }),
  );

const TAG = { options: { "ic-route-tag": "red", gateway_mtu: "1400" } };
const ownTag = mark("az1.nb", "Logical_Router_Port", "lr1-ts1", {
  "ovn-ic-apply:options:ic-route-tag": "blue",
});

test.each<[string, ZoneManifest, FixtureMutation[], string[]]>([
  ["is omitted", attach("lr1", "ts1"), [], ["ic-route-tag=red on port lr1-ts1 is not in the manifest"]],
  ["is listed", attach("lr1", "ts1", TAG), [], []],
  ["belongs to a manifest", attach("lr1", "ts1"), [ownTag], []],
  ["is on a port that is not listed", attach("lr1", "ts2"), [], []],
])("a port's route option that %s has the listed warnings", (_, section, mutations, texts) => {
  const state = buildState([setPort(TAG), ...mutations]);
  expect(listUnmanaged(state, section)).toEqual(texts);
});

test("a drain hides only ic-route-adv from the omitted options, and only a drain delays it", () => {
  const drained = buildState([
    (fixture) =>
      fixture.set("az1.nb", "NB_Global", "az1", {
        options: { "ic-route-adv": "false", "ovn-ic-drained": "true" },
      }),
  ]);
  expect(listUnmanaged(drained, { options: {} })).toEqual([
    "ic-route-learn=true on NB_Global is not in the manifest",
  ]);
  const request = buildRequest({ red: { options: { "ic-route-adv": true } }, blue: {} });
  expect(
    [drained, buildState()].map((state) => findDrainWarnings(request, requireZone(state).view).length),
  ).toEqual([1, 0]);
});

test.each([
  [new PreconditionError("precondition", { code: "not-found" }), true],
  [new ConflictError("conflict"), false],
  [new TypeError("bug"), false],
])("%s gets the location of its entry: %s", (error, isLocated) => {
  const fail = () =>
    withLocation(["red", "zones"], () => {
      throw error;
    });
  expect(fail).toThrow(
    expect.objectContaining(
      isLocated ? { location: ["red", "zones"], code: "not-found" } : { name: error.name },
    ),
  );
});
