import { expect, test } from "vitest";
import { listFixEdits } from "#analysis/fixes/automatic-fixes";
import { planChange } from "#operations/pipeline/index";
import { combine, setNb, setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { buildState, itSuggests, listRawFindings } from "./check-tables.ts";

const limitKeys = (switches: number, keys: number) =>
  combine(
    setZoneOptions(1, { max_tunid: String(keys) }),
    setNb(1, "Logical_Switch", "ts1", { other_config: { "ic-vxlan_mode": "false" } }),
    (fixture) => {
      for (let i = 0; i < switches; i++)
        fixture.add("az1.sb", "Datapath_Binding", { _uuid: `s${i}`, tunnel_key: 20 + i });
    },
  );

const REMOVE_KEY = "remove Logical_Switch ts1 other_config ic-vxlan_mode";

itSuggests("IC0802", [
  ["a needless limit that is almost reached", limitKeys(7, 10), REMOVE_KEY],
  ["a needless limit that is reached", limitKeys(8, 10), REMOVE_KEY, /recompute/],
  ["a limit with another cause", setZoneOptions(1, { max_tunid: "2" })],
]);

test("--fix can apply the equal fixes of IC0801 and IC0802 together", async () => {
  const scenario = limitKeys(7, 10);
  const edits = (["IC0801", "IC0802"] as const)
    .flatMap((code) => listRawFindings(code, scenario))
    .flatMap(({ fix }) => listFixEdits(fix));
  expect(edits).toHaveLength(2);
  expect((await planChange(buildState(scenario), { edits })).errors).toEqual([]);
});
