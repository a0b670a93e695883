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

/** A library program that fails, like `status`, unless all zones are healthy. */
const LIBRARY_PROGRAM = `
import { computeStatus, openSession } from "ovn-ic-tools/deployment";
const session = await openSession({ config: process.env.OVN_IC_CONFIG });
const { zones } = computeStatus(await session.read());
await session.close();
for (const { zone, state } of zones) if (state !== "healthy") throw new Error("zone " + zone + " is " + state);
`;

/** A built checkout. */
export interface Build {
  readonly name: string;
  readonly checkout: string;
}

/** A subcommand of `ovn-icctl`, or a program that uses the library. */
export interface Subcommand {
  readonly label: string;
  /** @throws Error if the command fails, or reports a problem in the deployment. */
  run(build: Build, environment: Readonly<Record<string, string>>): Promise<ProgramUsage>;
}

/** The arguments of `status --switch` and `trace`. */
export interface CommandTargets {
  readonly transitSwitch: string;
  readonly source: string;
  readonly destination: string;
}

/** A name that `--only` accepts. */
export type CommandName = keyof ReturnType<typeof defineCommands>;

/** Returns the commands for one deployment, keyed by name. */
export function defineCommands({ transitSwitch, source, destination }: CommandTargets) {
  return {
    status: defineCommand("status"),
    trace: defineCommand("trace", `${source} ${destination}`),
    drain: defineCommand("az drain --dry-run", "az2", PENDING_CHANGES_STATUS),
    "status-switch": defineCommand("status --switch", transitSwitch),
    doctor: defineCommand("doctor"),
    sync: defineCommand("sync --dry-run", "--zone=az1"),
    snapshot: defineCommand("snapshot save", "--overwrite SANDBOX/large.snap"),
    library: { label: "computeStatus()", run: runLibraryProgram },
    monitor: { label: "monitor", run: (build, environment) => withMonitor(build, environment, readUsage) },
  } satisfies Record<string, Subcommand>;
}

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

function runLibraryProgram(
  { name, checkout }: Build,
  environment: Readonly<Record<string, string>>,
): Promise<ProgramUsage> {
  // Node.js resolves the package's name from the working directory.
  const command = ["env", "-C", checkout, process.execPath, "--input-type=module", "-e", LIBRARY_PROGRAM];
  return measureUsage({ name: `library (${name})`, command, environment });
}

/** Returns the resources that a running process has used since its start. */
export function readUsage(pid: number): ProgramUsage {
  return { cpuSeconds: readCpuTimeMs(pid) / 1000, memory: readMemory(pid).peak };
}

/** Starts `monitor`, calls `measure` when the first analysis is complete, and then stops the monitor. */
export async function withMonitor<T>(
  { name, checkout }: Build,
  environment: Readonly<Record<string, string>>,
  measure: (pid: number, origin: string) => T | Promise<T>,
  { args = [] as readonly string[], timeoutMs = SETUP_TIMEOUT_MS } = {},
): Promise<T> {
  const words = [join(checkout, "bin/ovn-icctl"), "monitor", "--metrics-listen=0", ...args];
  const child = spawn(process.execPath, words, {
    // Keeps the monitor's token out of the home directory.
    env: { ...process.env, XDG_STATE_HOME: join(checkout, ".cache"), ...environment },
    stdio: ["ignore", "ignore", "pipe"],
  });
  const closed = once(child, "close");
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text) => {
    log += text;
  });
  const findOrigin = () => /(http:\S+)\/metrics/.exec(log)?.[1];
  const isReady = async () => {
    if (child.exitCode !== null || child.signalCode !== null)
      throw new Error(`monitor (${name}) exited: ${log}`);
    const origin = findOrigin();
    if (origin === undefined) return false;
    // A busy monitor can close an idle connection before it reads the next request.
    return fetch(`${origin}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    );
  };
  try {
    await waitUntil(isReady, "the monitor is ready", timeoutMs);
    return await measure(child.pid ?? 0, findOrigin() ?? "");
  } finally {
    child.kill("SIGKILL");
    await closed;
  }
}
