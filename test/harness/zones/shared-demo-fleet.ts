/** The world of cities.ts, started once for all tests of a file. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { OVN_IC_COMMAND, ROOT, runProgram } from "../programs/ic-daemon.ts";
import { WAIT_TIMEOUT_MS } from "../wait.ts";
import { startDemoFleet } from "./demo-fleet.ts";

export interface DemoFleet {
  readonly sandbox: Sandbox;
  /** Of all its databases. */
  readonly snapshot: string;
  /** Gone when the tests are over. */
  readonly directory: string;
}

/** @returns what is there once the first test begins */
export function useDemoFleet(): DemoFleet {
  let sandbox: Sandbox | undefined;
  const directory = mkdtempSync(join(tmpdir(), "ic-demo-fleet-"));
  const snapshot = join(directory, "cities.snap");
  beforeAll(async () => {
    sandbox = await startDemoFleet(ROOT);
    const env = { ...process.env, ...sandbox.env };
    expect(await runProgram([...OVN_IC_COMMAND, "snapshot", "save", snapshot], env)).toMatchObject({
      status: 0,
    });
  }, 2 * WAIT_TIMEOUT_MS);
  afterAll(async () => {
    await sandbox?.stop();
    rmSync(directory, { recursive: true });
  }, WAIT_TIMEOUT_MS);
  return {
    get sandbox() {
      if (sandbox === undefined) throw new Error("the cities are not there yet");
      return sandbox;
    },
    snapshot,
    directory,
  };
}
