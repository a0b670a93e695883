/** Tests which failovers need a trace. */
import { expect, test } from "vitest";
import { findFailoverLosses } from "#analysis/reachability/failover";
import { getProbedPairs } from "#analysis/reachability/probed-paths";
import { runSteps } from "#core/util/steps";
import { listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import { DeploymentState } from "#deployment/state/deployment-state";
import { createRandom, pickRandom } from "#test/harness/random";
import { addChassis } from "#test/unit/deployment/gateway-mutations";
import type { Picker } from "./gateway-layouts.ts";
import { LAYOUTS } from "./gateway-layouts.ts";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";
import { createTenantRouter } from "./random-hubs.ts";

test.each([
  { rules: "stateful ACLs", host: "hv5", isTraced: false },
  { rules: "stateful ACLs", host: "gw1", isTraced: false },
  { rules: "NAT", host: "hv5", isTraced: false },
  { rules: "NAT", host: "gw1", isTraced: true },
  { rules: "load balancers", host: "hv5", isTraced: false },
  { rules: "load balancers", host: "gw3", isTraced: true },
])(
  "a failover from gw1 to gw3 with $rules and a VM on $host traces paths: $isTraced",
  async ({ rules, host, isTraced }) => {
    const pick: Picker = (...values) => pickRandom(createRandom(0), values);
    const fixture = buildHubFixture({
      1: [{ ...createTenantRouter("mesh", 1, 1), ...LAYOUTS[rules]?.rules?.(1, pick) }],
      2: [createTenantRouter("mesh", 2, 1)],
    });
    addChassis("gw3", "registered")(fixture);
    addChassis("hv5", "hypervisor")(fixture);
    fixture.set("az1.sb", "Port_Binding", "r1-1-s0-host", { chassis: host });
    const { dumps, rows } = (await convergeFixture(fixture)).getState();
    const state = new DeploymentState(dumps, rows);
    const moves = [...state.zones.values()]
      .slice(0, 1)
      .flatMap((zone) => listZoneTransitPorts(state, zone))
      .map((port) => ({ port, active: "gw1", standby: "gw3" }));
    expect(moves).toHaveLength(1);
    runSteps(findFailoverLosses(state, moves));
    // A pair that the failover has traced takes no further step.
    const countSteps = (probed: DeploymentState) => [...getProbedPairs(probed)].length;
    expect(countSteps(state) < countSteps(new DeploymentState(dumps, rows))).toBe(isTraced);
  },
);
