/** Tests whether a missing route to az2's network counts as a fault, if az1 rejects that route on purpose. */
import { expect, test } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { setRoutes } from "./fixtures.ts";

test.each<[string, string, object]>([
  ["10.0.2.0/24", "broken", {}],
  ["10.0.2.0/24", "not-connected", { policy: "src-ip" }],
  ["10.0.2.0/24", "not-connected", { route_table: "blue" }],
  ["10.0.0.0/16", "broken", {}],
  ["10.0.0.0/16", "not-connected", { policy: "src-ip" }],
  ["10.0.0.0/16", "not-connected", { route_table: "blue" }],
  ["10.1.0.0/16", "not-connected", {}],
  ["invalid", "not-connected", {}],
])(
  "with a route to %s through a missing port, the path is %s if the route has %j",
  (ip_prefix, expected, columns) => {
    const route = { ip_prefix, nexthop: "169.254.100.2", output_port: "missing", ...columns };
    const { dumps } = setRoutes(createDeploymentWithVms(), "drop", route).set("az1.nb", "NB_Global", "az1", {
      options: { "ic-route-learn": "false" },
    });
    const { groups } = analyzeReachability(new DeploymentState(dumps));
    const fromAz1 = groups.filter(({ sources }) => sources[0]?.zone === "az1");
    expect(fromAz1.map(({ verdict }) => verdict)).toEqual([expected]);
  },
);
