import { expect, onTestFinished, test } from "vitest";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { MutationTestbed } from "./mutation-testbed.ts";
import { recordMutation } from "./record-mutation.ts";

/** In this deployment, az1 has the NAT address 10.1.8.5, and an ACL drops the packets to 10.1.2.0/24. */
const DEPLOYMENT_SEED = 502;

test("a flow that a NAT rule diverts to an existing ACL is recorded as filtered", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const testbed = await MutationTestbed.start("sid");
  onTestFinished(() => testbed.stop());
  await testbed.deploy(DEPLOYMENT_SEED);
  const { lost, filtered } = await recordMutation(testbed, "nb.NAT.logical_ip", {
    kind: "deliberate",
    description: "the NAT address moves to vm1-2",
    commands: ["az1.nb set NAT {az1 NAT external_ip=10.1.8.5} logical_ip=10.1.2.10"],
  });
  expect(lost).not.toEqual([]);
  expect(filtered).toEqual(lost);
});
