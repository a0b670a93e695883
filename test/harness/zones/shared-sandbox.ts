/** A sandbox for the tests of a file that only read it. */
import { afterAll } from "vitest";
import type { Sandbox, SandboxOptions } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { WAIT_TIMEOUT_MS } from "../wait.ts";

/**
 * Returns a function that starts a sandbox on first use. The sandbox stops after the file's last test. Tests
 * must not write to its databases or stop its servers.
 *
 * @example const getEmptyZone = shareSandbox({ azs: ["az1"], northd: false });
 */
export function shareSandbox(options: SandboxOptions): () => Promise<Sandbox> {
  let started: Promise<Sandbox> | undefined;
  afterAll(async () => (await started)?.stop(), WAIT_TIMEOUT_MS);
  return () => {
    started ??= startSandbox({ routes: true, ...options });
    return started;
  };
}
