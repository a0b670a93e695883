/** Tests which lookups a trace reports if the reply is omitted or hypothetical. */
import { expect, test } from "vitest";
import { findTraceEndpoints, tracePacket } from "#analysis/trace/index";
import type { Lookup } from "#analysis/trace/state/lookups";
import { DeploymentState } from "#deployment/state/deployment-state";
import { createDeploymentWithVms } from "./fixtures.ts";

test("a TCP request that a router rejects depends on the protocol, because the router accepts a ping", () => {
  const deployment = new DeploymentState(createDeploymentWithVms().dumps).withOptionalIc();
  const [from, to] = ["vm1", "10.0.2.1"].map((text) => findTraceEndpoints(deployment, text)[0]);
  if (from === undefined || to === undefined) expect.unreachable();
  const lookups: Lookup[] = [];
  const result = tracePacket(deployment, from, to, { protocol: "tcp", port: 80 }, lookups, () => false);
  expect(result?.forward.paths).toMatchObject([{ obstacles: [{ cause: "no-service" }] }]);
  expect(lookups.map(({ table }) => table.kind)).toContain("protocol");
});

test.each([
  ["depends", true],
  ["does not depend", false],
])("a trace with SNAT on the reply's path %s on the protocol (request has a route: %s)", (_, hasRoute) => {
  const snat = { _uuid: "snat", type: "snat", external_ip: "169.254.100.2", logical_ip: "10.0.2.0/24" };
  const fixture = createDeploymentWithVms()
    .add("az2.nb", "NAT", snat)
    .set("az2.nb", "Logical_Router", "lr2", { nat: ["snat"] });
  if (!hasRoute)
    fixture
      .drop("az1.nb", "Logical_Router_Static_Route")
      .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] });
  const deployment = new DeploymentState(fixture.dumps).withOptionalIc();
  const [from, to] = ["vm1", "vm2"].map((text) => findTraceEndpoints(deployment, text)[0]);
  if (from === undefined || to === undefined) expect.unreachable();
  const lookups: Lookup[] = [];
  tracePacket(deployment, from, to, { protocol: "tcp", port: 80 }, lookups);
  expect(lookups.some(({ table }) => table.kind === "protocol")).toBe(hasRoute);
});
