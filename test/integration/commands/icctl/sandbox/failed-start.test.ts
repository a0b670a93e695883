// After a failed start, the commands that follow `eval` must not reach the host's databases.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { buildLayout } from "#sandbox/directory";
import { getSandboxEnv } from "#sandbox/index";
import { programCommand, programShellCommand } from "#test/harness/programs/built-programs";
import { createTestDirectory } from "#test/integration/sandbox-helpers";

const SANDBOX = `${programShellCommand("ovn-icctl")} sandbox`;
const FAILURE_CODE = /^export OVN_IC_SANDBOX='\/dev\/null\/.*\nfalse\n$/s;

async function runShell(shell: string, script: string, variables = {}): Promise<string> {
  return (await promisify(execFile)(shell, ["-c", script], { env: { ...process.env, ...variables } })).stdout;
}

test.for(["sh", "bash", "zsh"])(
  "in %s, eval fails and replaces every variable of a successful start",
  async (shell) => {
    const dir = createTestDirectory();
    const layout = buildLayout(dir, ["earlier"], false, false);
    const { PATH: _, ...inherited } = getSandboxEnv({ ...layout, restrictedPorts: { icNb: 1, icSb: 2 } });
    const output = await runShell(
      shell,
      `eval "$(${SANDBOX} --keep --zone eu-1 --zone=b,c --ovn-root ${dir})"; echo "status=$?"; env
       in_eu_1 sh -c 'echo "zone=$OVN_NB_DB"'`,
      { ...inherited, OVN_NB_DAEMON: join(dir, "nbctl.ctl") },
    );
    const values = Object.fromEntries(output.split("\n").map((line) => line.split("=")));
    expect(values).toMatchObject({ status: "1", OVN_NB_DAEMON: "", OVN_SB_DAEMON: "" });
    const paths = Object.keys(inherited).filter((name) => !name.endsWith("_DAEMON"));
    for (const name of [...paths, "zone", "OVN_RUNDIR_az1", "OVN_NB_DB_eu_1", "OVN_SB_DB_c"])
      expect(values[name], name).toMatch(/^(unix:)?\/dev\/null\//);
  },
);

test.for([
  "--no-such-option value",
  "--example=none --keep",
  "--keep --dir",
  "--dir --keep",
  "--keep --zone az1 az2",
  `--zone "a';b" --zone ,`,
  "--env /dev/null/sandbox",
  "--env /dev/null/sandbox az1",
])("sandbox %s prints shell code that fails", async (words) => {
  const code = await runShell("sh", `! ${SANDBOX} ${words}`);
  expect(code).toMatch(FAILURE_CODE);
  expect(await runShell("sh", `eval "$CODE" 2>&1; echo $?`, { CODE: code })).toBe("1\n");
});

test.for(["--stop /dev/null/sandbox", "--dir /dev/null/sandbox --routes true", "--no-such-option -- true"])(
  "sandbox %s prints no shell code",
  async (words) => expect(await runShell("sh", `! ${SANDBOX} ${words}`)).toBe(""),
);

test.for(["SIGINT", "SIGTERM", "SIGHUP"] as const)("%s during a start prints the code", async (signal) => {
  const dir = createTestDirectory();
  const [bin, marker] = [join(dir, "bin"), join(dir, "waiting")];
  mkdirSync(bin);
  // The start waits for this program, so it cannot succeed before the signal arrives.
  writeFileSync(join(bin, "ovn-nbctl"), `#!/bin/sh\n: >${marker}\nexec sleep 60\n`, { mode: 0o755 });
  const [program, ...words] = [...programCommand("ovn-icctl"), "sandbox", "--keep", "--zone=a"] as const;
  const env = { ...process.env, PATH: `${bin}:${process.env.PATH}` };
  const child = spawn(program, words, { env, stdio: ["ignore", "pipe", "ignore"] });
  const ended = Promise.all([text(child.stdout), once(child, "exit")]);
  await expect.poll(() => existsSync(marker), { timeout: 20_000 }).toBe(true);
  child.kill(signal);
  expect((await ended)[0]).toMatch(FAILURE_CODE);
});
