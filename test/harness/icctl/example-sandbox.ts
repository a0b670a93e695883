/** The deployments of `ovn-icctl sandbox --example`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { PlatformName } from "#sandbox/layouts/index";
import { createTempDirectory, OVN_ICCTL_COMMAND } from "../programs/ic-daemon.ts";
import { ChildDaemon } from "../programs/process.ts";
import { WAIT_TIMEOUT_MS, waitUntil } from "../wait.ts";

/**
 * Starts the default example or the example of a platform, and returns the environment for commands in it. The
 * sandbox stops when the test ends.
 */
export async function startExampleSandbox(platform?: PlatformName): Promise<NodeJS.ProcessEnv> {
  const log = join(createTempDirectory(), "sandbox.log");
  const example = platform === undefined ? "--example" : `--example=${platform}`;
  const owner = new ChildDaemon([...OVN_ICCTL_COMMAND, "sandbox", "--json", example], log, {
    pipeStdout: true,
  });
  onTestFinished(() => owner.stop(), WAIT_TIMEOUT_MS);
  let json = "";
  owner.child.stdout?.setEncoding("utf8").on("data", (text: string) => {
    json += text;
  });
  await waitUntil(() => json.endsWith("\n}\n") || !owner.running, "the sandbox has printed its environment");
  if (!owner.running) throw new Error(`the sandbox has exited: ${readFileSync(log, "utf8")}`);
  const { env }: { env: NodeJS.ProcessEnv } = JSON.parse(json);
  return { ...process.env, ...env };
}
