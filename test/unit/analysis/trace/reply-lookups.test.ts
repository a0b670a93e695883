/** Tests which lookups a trace reports if it omits the reply. */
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
