// Runs OVN's scripts and unit files. PATH is set so that they start this daemon instead of OVN's ovn-ic.

import { readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { BIN_DIRECTORY } from "#test/harness/programs/built-programs";
import { buildDaemonEnv, createTempDirectory, runProgram } from "#test/harness/programs/ic-daemon";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import { isAlive } from "#test/harness/programs/process";
import { selectReleases } from "#test/harness/select-releases";
import { waitUntil } from "#test/harness/wait";

let sandbox: Sandbox;

beforeAll(async () => {
  sandbox = await startSandbox({ azs: ["az1"] });
});
afterAll(() => sandbox?.stop());

interface OvnCtl {
  readonly env: NodeJS.ProcessEnv;
  readonly directory: string;
  /** Runs `ovn-ctl` as a unit file does. */
  run(...words: string[]): Promise<string>;
}

function createOvnCtl(root: string): OvnCtl {
  const directory = createTempDirectory();
  const env = {
    ...buildDaemonEnv(directory),
    PATH: `${BIN_DIRECTORY}:${process.env.PATH}`,
    OVN_SYSCONFDIR: directory,
  };
  const zone = sandbox.azs.get("az1");
  const databases = [
    `--ovn-northd-nb-db=${zone?.nb}`,
    `--ovn-northd-sb-db=${zone?.sb}`,
    `--ovn-ic-nb-db=${sandbox.icNb}`,
    `--ovn-ic-sb-db=${sandbox.icSb}`,
  ];
  const script = join(root, "usr/share/ovn/scripts/ovn-ctl");
  const run = async (...words: string[]) => {
    const { stdout, stderr, status } = await runProgram(["sh", script, ...databases, ...words], env);
    expect({ words, stderr, status }).toEqual({ words, stderr: "", status: 0 });
    return stdout;
  };
  return { env, directory, run };
}

function readUnitCommand(root: string, key: string): string[] {
  const unit = readFileSync(join(root, "usr/lib/systemd/system/ovn-ic.service"), "utf8");
  const line = new RegExp(`^${key}=/usr/share/ovn/scripts/ovn-ctl (.*)$`, "m").exec(unit)?.[1] ?? "";
  return line.split(" ").filter((word) => word !== "" && !word.startsWith("$"));
}

describe.each(selectReleases("23.03.1", "sid"))("ovn-ctl and the unit file of %s", (release) => {
  const root = ensureOvnRoot(release);

  test("starts the daemon, reports its status, handles a second start and stops it", async () => {
    const { directory, env, run } = createOvnCtl(root);
    const before = await sandbox.run("ovn-ic-sbctl", [
      "--bare",
      "--columns=_uuid",
      "list",
      "Availability_Zone",
    ]);
    const start = readUnitCommand(root, "ExecStart");
    expect(start[0]).toBe("start_ic");
    expect(await run(...start)).toMatch(/Starting ovn-ic/);
    // systemd reads this file for Type=forking.
    const pid = Number(readFileSync(join(directory, "ovn-ic.pid"), "utf8"));
    const runs = [readlinkSync(`/proc/${pid}/exe`), readFileSync(`/proc/${pid}/cmdline`, "utf8")];
    expect(runs.join(" ")).toContain(join(BIN_DIRECTORY, "ovn-ic"));
    if (before === "")
      await sandbox.run("ovn-ic-sbctl", ["--timeout=20", "wait-until", "Availability_Zone", "az1"]);
    expect(await run("status_ic")).toBe(`ovn-ic is running with pid ${pid}\n`);
    expect(await run(...start)).toMatch(/already running/);
    expect(await runProgram(["ovn-appctl", "-t", "ovn-ic", "is-paused"], env)).toMatchObject({
      stdout: "false\n",
    });
    await run(...readUnitCommand(root, "ExecStop"));
    expect(isAlive(pid)).toBe(false);
  });

  test("runs the daemon with --monitor, the default of ovn-ctl", async () => {
    const { directory, run } = createOvnCtl(root);
    await run("start_ic");
    const pid = Number(readFileSync(join(directory, "ovn-ic.pid"), "utf8"));
    const parent = Number(/^PPid:\t(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
    expect(readFileSync(`/proc/${parent}/cmdline`, "utf8")).toContain("--monitor");
    await run("stop_ic");
    await waitUntil(() => !isAlive(pid) && !isAlive(parent), "both processes have exited");
  });
});
