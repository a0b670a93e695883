/** Tests which differences from an approved plan a drain accepts. */
import { describe, expect, test } from "vitest";
import type { ForwardingEntry } from "#core/sync/impact/forwarding-state";
import { summarizeImpact } from "#core/sync/impact/impact";
import type { RowDescription } from "#core/sync/plan/index";
import type { ApprovedPlan } from "#operations/pipeline/index";
import { matchesApprovedPlan } from "#operations/pipeline/plan/approved-plan";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import { fixtureUuid } from "#test/harness/memory/memory-zone";

/** It has the switch ports ts1-az1 and ts1-az2, and no port named `deleted`. */
const DEPLOYMENT = buildDeployment();

/** Builds a plan that changes the rows of some switch ports, and binds other ports to gateways. */
function buildPlan(changed: readonly string[], gatewayByPort: Record<string, string> = {}): ApprovedPlan {
  const table = "Logical_Switch_Port";
  const rows = changed.map(
    (name): RowDescription => ({
      database: "OVN_Northbound",
      table,
      action: "update",
      uuid: fixtureUuid("nb", table, name),
      name,
      columns: {},
    }),
  );
  const added = new Map(
    Object.entries(gatewayByPort).map(([name, location]): [string, ForwardingEntry] => [
      name,
      { kind: "gateway", zone: "az1", transitSwitch: "ts1", name, location },
    ]),
  );
  const impact = summarizeImpact({ added, removed: new Map() }, added);
  return { digest: "", steps: [{ rows }], impact, paths: [], domainJoins: [], connections: [], errors: [] };
}

test.each([
  ["gw3", true],
  ["gw4", false],
])("the gateway %s decides whether a saved plan matches, and not its text: %s", (gateway, matches) => {
  const plan = buildPlan([], { "ts1-az1": "gw3" });
  const impact = plan.impact.map((entry) => ({ ...entry, gateway, ...(matches && { text: "any wording" }) }));
  expect(matchesApprovedPlan(plan, JSON.parse(JSON.stringify({ ...plan, impact })), DEPLOYMENT)).toBe(
    matches,
  );
});

describe.each<[string, (plan: ApprovedPlan) => ApprovedPlan]>([
  ["confirmed", (plan) => plan],
  ["saved", (plan) => JSON.parse(JSON.stringify(plan))],
])("a %s plan", (_, store) => {
  test.each([
    ["deleted", true],
    ["ts1-az2", false],
  ])("with the additional row %s matches: %s", (name, matches) => {
    const approved = store(buildPlan(["ts1-az1", name]));
    expect(matchesApprovedPlan(buildPlan(["ts1-az1"]), approved, DEPLOYMENT)).toBe(matches);
  });

  test.each<[Record<string, string>, boolean]>([
    [{ "ts1-az1": "gw3", deleted: "gw3" }, true],
    [{ "ts1-az1": "gw3", deleted: "gw4" }, true],
    [{ "ts1-az1": "gw4", deleted: "gw3" }, false],
    [{ "ts1-az1": "gw3", "ts1-az2": "gw3" }, false],
    [{ "ts1-az1": "old gw3" }, false],
  ])("that binds %j matches a plan that binds ts1-az1 to gw3: %s", (bindings, matches) => {
    const approved = store(buildPlan([], bindings));
    expect(matchesApprovedPlan(buildPlan([], { "ts1-az1": "gw3" }), approved, DEPLOYMENT)).toBe(matches);
  });
});
