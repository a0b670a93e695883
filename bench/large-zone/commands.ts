/** The commands that are measured, and how each is run. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { waitUntil } from "#test/harness/wait";
import { measureUsage } from "../ctl/measure.ts";
import { readCpuTimeMs } from "../sync/cpu.ts";
import { readMemory } from "../sync/memory.ts";
import type { ProgramUsage } from "./cost.ts";
import { SETUP_TIMEOUT_MS } from "./deployment.ts";

/** The exit status of a dry run whose plan is valid and not empty. */
const PENDING_CHANGES_STATUS = 2;

/** A built checkout. */
export interface Build {
  readonly name: string;
  readonly checkout: string;
}

/** A subcommand of `ovn-icctl`. */
export interface Subcommand {
  readonly label: string;
  /** @throws Error if the command fails, or reports a problem in the deployment. */
  run(build: Build, environment: Readonly<Record<string, string>>): Promise<ProgramUsage>;
}

export const COMMANDS = {
  status: defineCommand("status"),
  trace: defineCommand("trace", "t7-az1-vm1 t7-az2-vm1"),
  drain: defineCommand("az drain --dry-run", "az2", PENDING_CHANGES_STATUS),
  "status-switch": defineCommand("status --switch", "ts-t7"),
  doctor: defineCommand("doctor"),
  sync: defineCommand("sync --dry-run", "--zone=az1"),
  snapshot: defineCommand("snapshot save", "--overwrite SANDBOX/large.snap"),
  monitor: { label: "monitor", run: runMonitor },
} satisfies Record<string, Subcommand>;

/** @param args further arguments, in which `SANDBOX` stands for the sandbox's directory */
function defineCommand(label: string, args = "", exitStatus = 0): Subcommand {
  return {
    label,
    run({ name, checkout }, environment) {
      const words = `${label} ${args}`.trim().split(" ");
      const command = [
        process.execPath,
        join(checkout, "bin/ovn-icctl"),
        ...words.map((word) => word.replace("SANDBOX", environment.OVN_IC_SANDBOX ?? "")),
      ];
      return measureUsage({ name: `${label} (${name})`, command, environment, exitStatus });
    },
  };
}

/** Runs `monitor` until its first analysis is complete. */
async function runMonitor(
  { name, checkout }: Build,
  environment: Readonly<Record<string, string>>,
): Promise<ProgramUsage> {
  const child = spawn(process.execPath, [join(checkout, "bin/ovn-icctl"), "monitor", "--metrics-listen=0"], {
    env: { ...process.env, ...environment },
    stdio: ["ignore", "ignore", "pipe"],
  });
  const closed = once(child, "close");
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text) => {
    log += text;
  });
  const isReady = async () => {
    if (child.exitCode !== null || child.signalCode !== null)
      throw new Error(`monitor (${name}) exited: ${log}`);
    const [, origin] = /(http:\S+)\/metrics/.exec(log) ?? [];
    if (origin === undefined) return false;
    // A busy monitor can close an idle connection before it reads the next request.
    return fetch(`${origin}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    );
  };
  try {
    await waitUntil(isReady, "the monitor is ready", SETUP_TIMEOUT_MS);
    const pid = child.pid ?? 0;
    return { cpuSeconds: readCpuTimeMs(pid) / 1000, memory: readMemory(pid).peak };
  } finally {
    child.kill("SIGKILL");
    await closed;
  }
}
