/** Tests how the work of suggested commands grows with the rows. */
import { expect, test } from "vitest";
import { findUnneededVxlanKeys } from "#analysis/compatibility/compatibility-table";
import { VXLAN_MODE_KEY } from "#core/schema/keys/index";
import { SimulatedDeployment } from "#operations/pipeline/simulate/simulated-deployment";
import { countCalls } from "#test/harness/analysis/call-counts";
import { addNb, buildDeployment } from "#test/harness/analysis/fixture-mutations";

const SWITCHES = 100;

test("a command for each switch does not read all switches", async () => {
  const other_config = { [VXLAN_MODE_KEY.name]: "false" };
  const switches = Array.from({ length: SWITCHES }, (_, i) => ({ name: `new${i}`, other_config }));
  // The copy of a table calls a function for each row that a loop visits.
  const state = new SimulatedDeployment(buildDeployment(addNb(1, "Logical_Switch", ...switches))).getState();
  const view = state.loadedZones.get("az1")?.view ?? expect.unreachable();
  const calls = await countCalls(() => expect(findUnneededVxlanKeys("az1", view).fix).toHaveLength(SWITCHES));
  expect([...calls].filter(([, count]) => count >= SWITCHES ** 2)).toEqual([]);
});
