import { expect, onTestFinished, test } from "vitest";
import { resolveDeploymentEndpoints } from "#commands/shared/databases/endpoints";
import { surveyDeployment } from "#deployment/reader/survey";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { startTestSandbox } from "#test/harness/zones/zones";

test("a zone counts as large while its NB is silent, but not if the server has stopped", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const survey = () =>
    surveyDeployment(resolveDeploymentEndpoints({}, sandbox.env), { timeout: WAIT_TIMEOUT_MS });
  const server = sandbox.processes.get("az1/nb");
  server?.kill("SIGSTOP");
  onTestFinished(() => void server?.kill("SIGCONT"));
  expect(await survey()).toMatchObject({ hasLargeZone: true });
  server?.kill("SIGCONT");
  await server?.stop();
  expect(await survey()).toMatchObject({ hasLargeZone: false });
});
