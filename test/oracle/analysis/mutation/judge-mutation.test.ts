import { expect, test } from "vitest";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { PacketHost } from "#test/harness/packets/packet-oracle";
import { addAcl } from "#test/unit/analysis/reachability/fixtures";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";
import { judgeMutation } from "./judge-mutation.ts";
import { evaluateRun } from "./summary.ts";

test("a path with hosts that is reported as lost, but loses no flow, is counted against a limit", () => {
  const hosts = [1, 2].map(
    (n): PacketHost => ({
      name: `vm${n}`,
      zone: `az${n}`,
      chassis: null,
      mac: "",
      gatewayMac: "",
      addresses: [`10.0.${n}.10`],
    }),
  );
  const judgement = judgeMutation({
    setting: "nb.Logical_Switch.acls",
    mutation: { kind: "deliberate", description: "an ACL", commands: [] },
    hosts,
    before: new DeploymentState(createDeploymentWithVms().dumps),
    after: new DeploymentState(addAcl(createDeploymentWithVms(), "ip4").dumps),
    working: [],
    failed: [],
    restored: [],
    lost: [],
    filtered: [],
    narrowed: [],
    unreliable: [],
    stopped: [],
    cutOffVms: [],
    tested: [],
  });
  expect(judgement.outcome).toBe("unconfirmed-loss");
  expect(evaluateRun([judgement, judgement])).toContainEqual(
    expect.objectContaining({ name: "unconfirmed-loss", isMet: false }),
  );
});
