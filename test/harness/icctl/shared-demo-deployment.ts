/** The deployment from demo-deployment.ts. All tests in a test file share this deployment. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { OVN_IC_COMMAND, runSuccessfully } from "../programs/ic-daemon.ts";
import { WAIT_TIMEOUT_MS } from "../wait.ts";
import { startDemoDeployment } from "./demo-deployment.ts";

export interface DemoDeployment {
  readonly sandbox: Sandbox;
  /** A snapshot of all databases. */
  readonly snapshot: string;
  /** A directory that is removed after the tests. */
  readonly directory: string;
}

/** Registers hooks that start and stop the deployment. The result is usable once the first test begins. */
export function useDemoDeployment(): DemoDeployment {
  let sandbox: Sandbox | undefined;
  const directory = mkdtempSync(join(tmpdir(), "ic-demo-deployment-"));
  const snapshot = join(directory, "cities.snap");
  beforeAll(async () => {
    sandbox = await startDemoDeployment(runSuccessfully);
    const env = { ...process.env, ...sandbox.env };
    await runSuccessfully([...OVN_IC_COMMAND, "snapshot", "save", snapshot], env);
  }, 2 * WAIT_TIMEOUT_MS);
  afterAll(async () => {
    await sandbox?.stop();
    rmSync(directory, { recursive: true });
  }, WAIT_TIMEOUT_MS);
  return {
    get sandbox() {
      if (sandbox === undefined) throw new Error("the demo deployment has not started");
      return sandbox;
    },
    snapshot,
    directory,
  };
}
