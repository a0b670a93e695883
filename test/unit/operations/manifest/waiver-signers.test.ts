import { expect, test } from "vitest";
import { SHARED_TRANSIT_KEY } from "#core/schema/keys/index";
import type { Manifest } from "#operations/manifest/manifest";
import { createSignerFinder } from "#operations/manifest/waiver-signers";
import { buildState } from "#test/unit/operations/pipeline/fixture-states";

const tenant = (name: string, n: number): Manifest => ({
  version: 1,
  name,
  zones: { [`az${n}`]: { routers: { [`lr${n}`]: { transit_switches: { ts1: null } } } } },
});

test.each([
  ["red", []],
  ["blue", ["blue"]],
])("if %s changes, a refusal about blue's router on a hub has the signers %j", (changed, signers) => {
  const external_ids = { [SHARED_TRANSIT_KEY.name]: "true" };
  const state = buildState([(fixture) => fixture.set("ic.nb", "Transit_Switch", "ts1", { external_ids })]);
  const routers = [...(state.loadedZones.get("az2")?.view.nb.Logical_Router ?? [])];
  const members = [
    { kind: "transit-switch", name: "ts1" } as const,
    ...routers.map(({ _uuid: uuid }) => ({ kind: "router", zone: "az2", uuid }) as const),
  ];
  const changes = new Map([[changed, { members: [], isShared: false }]]);
  const findSigners = createSignerFinder(state, [tenant("red", 1), tenant("blue", 2)], changes);
  expect(findSigners({ zone: "az2", text: "", subjects: { members } }).manifests).toEqual(signers);
});
