import { assert, expect, test } from "vitest";
import { DeploymentState } from "#deployment/state/deployment-state";
import { findMoveWarnings } from "#operations/gateway/drain-checks";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { addChassis, assign } from "#test/unit/deployment/gateway-mutations";

test.each([
  ["allow-related", "true", 1],
  ["allow-related", "false", 0],
  ["allow", "true", 0],
])(
  "a drain with an %s ACL and enable_router_port_acl=%s has %i warnings about connections",
  (action, option, count) => {
    const fixture = new DeploymentFixture()
      .add("az1.nb", "ACL", { _uuid: "acl", direction: "from-lport", priority: 1, match: "ip", action })
      .set("az1.nb", "Logical_Switch", "ts1", { acls: ["acl"] })
      .set("az1.nb", "Logical_Switch_Port", "ts1-az1", {
        options: { "router-port": "lr1-ts1", enable_router_port_acl: option },
      });
    for (const mutate of [addChassis("gw3", "registered"), assign("gw1", "gw3")]) mutate(fixture);
    const zone = new DeploymentState(fixture.dumps).loadedZones.get("az1");
    assert(zone !== undefined);
    const warnings = findMoveWarnings(zone, "gw1", true);
    expect(warnings.filter(({ text }) => text.includes("established connections"))).toHaveLength(count);
  },
);
