import { expect, test } from "vitest";
import { ChangeSession } from "#operations/pipeline/index";
import type { Probed } from "#operations/pipeline/plan/probe-components";
import { waitForFlows } from "#operations/pipeline/verify/wait-for-flows";
import { STOPPED } from "#test/harness/analysis/deployment-fixture";
import { createExpiringLimits } from "#test/harness/expiring-waits";
import { getEndpoints } from "#test/harness/zones/endpoints";
import { startTestSandbox } from "#test/harness/zones/zones";
import { buildFault } from "#test/unit/operations/pipeline/scripted-session";

test("a stopped ovn-northd leaves a change pending only if the change needs it", async () => {
  const sandbox = await startTestSandbox();
  await sandbox.processes.get("az2/northd")?.stop();
  const limits = createExpiringLimits(/^flows .*az2/);
  await using session = await ChangeSession.open(getEndpoints(sandbox), limits);
  const listZones = async (isRequired: boolean, changesFlows: boolean) => {
    const components = ["az1", "az2"].map(
      (zone, configIndex) => ({ zone, configIndex, kind: "northd", isRequired, changesFlows }) as const,
    );
    const options = { timeout: limits.timeout, signal: new AbortController().signal };
    const { pending, unverified } = await waitForFlows(session, components, [], ["az3"], options);
    return [pending, unverified].map((problems) => problems.map(({ zone }) => zone));
  };
  expect(await listZones(true, false)).toEqual([["az2"], ["az3"]]);
  expect(await listZones(false, true)).toEqual([["az2"], ["az3"]]);
  expect(await listZones(false, false)).toEqual([[], ["az2", "az3"]]);

  const northd = buildFault("az2", { kind: "northd", liveness: { ...STOPPED, text: "failed its probe" } });
  const wait = (faults: Probed[], signal = new AbortController().signal) =>
    waitForFlows(session, [northd, buildFault("az2")], faults, [], { timeout: limits.timeout, signal });
  expect(
    (await wait([buildFault("az2"), buildFault("az1", { kind: "northd" }), northd])).pending,
  ).toMatchObject([{ text: "the logical flows have not been updated: ovn-northd failed its probe" }]);
  expect(await wait([], AbortSignal.abort())).toMatchObject({ pending: [], unverified: [{ zone: "az2" }] });
});
