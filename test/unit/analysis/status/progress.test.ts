import { expect, onTestFinished, test, vi } from "vitest";
import { computeStatus } from "#analysis/status/status";
import { setProgressListener } from "#core/util/progress";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

test("the analysis of a deployment reports progress, although it never yields to a timer", () => {
  const listener = vi.fn();
  setProgressListener(listener);
  onTestFinished(() => setProgressListener(null));
  computeStatus(new DeploymentState(new DeploymentFixture().dumps));
  expect(listener).toHaveBeenCalled();
});
