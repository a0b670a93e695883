// Standard output carries only shell commands for `eval`, or JSON. Messages go to standard error.

import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { isatty } from "node:tty";
import { Command, InvalidArgumentError, Option } from "commander";
import { collectNames } from "#commands/shared/names";
import { print } from "#commands/shared/output";
import { getSignalNumber, TerminationSignals } from "#commands/shared/termination-signals";
import { closeInspector } from "#platform/inspector";
import { selfExecCommand } from "#platform/self-exec";
import type { ControllerKind, Sandbox, SandboxLayout, SandboxProcess } from "#sandbox/index";
import {
  formatShellExports,
  getSandboxEnv,
  identifyProcess,
  quoteForShell,
  readRunningSandbox,
  recordProcess,
  startSandbox,
  stopSandbox,
  toShellName,
} from "#sandbox/index";
import type { PlatformName } from "#sandbox/layouts/index";
import { MAX_LAYOUT_ZONES, PLATFORM_LAYOUTS } from "#sandbox/layouts/index";
import {
  createExampleTopology,
  createPlatformExample,
  createTenantsExample,
  MAX_EXAMPLE_ZONES,
} from "./example-topology.ts";
import { DEFAULT_ZONES, formatFailureCode } from "./failed-start.ts";

interface ControllerChoice {
  /**
   * The zone to which this choice of controller applies. If undefined, the choice is the default for all
   * zones.
   */
  readonly az: string | undefined;
  readonly kind: ControllerKind | "none";
}

interface SandboxCommandOptions {
  dir?: string;
  zone?: string[];
  controller?: ControllerChoice[];
  routes?: boolean;
  rbac?: boolean;
  example?: true | PlatformName | "tenants";
  northd: boolean;
  ovnRoot?: string;
  schemaDir?: string;
  keep?: boolean;
  json?: boolean;
  env?: string;
  stop?: string;
}

const HELP_EPILOG = `
Without COMMAND, the sandbox runs until interrupted. To use one from this shell:
  eval "$(ovn-icctl sandbox --keep)"
  in_az1 ovn-nbctl show
  ovn-icctl sandbox --stop "$OVN_IC_SANDBOX"

With several zones, ovn-nbctl and ovn-sbctl need the prefix in_ZONE.
Sockets and logs are in DIR/ZONE and DIR/ic. Stopping the sandbox removes them.
If the sandbox was killed, clean up with --stop DIR.`;

export function sandboxCommand(): Command {
  return new Command("sandbox")
    .usage("[options] [-- COMMAND [ARG...]]")
    .argument("[COMMAND...]", "Run this command in the sandbox, then stop the sandbox")
    .option("--dir <DIR>", "New or empty directory to use (default: a temporary one)")
    .option("--zone <ZONES>", "Zones to create; repeatable, comma-separated (default: az1,az2)", collectNames)
    .option(
      "--controller <[ZONE=]none|c|builtin>",
      "Controller for all zones, or for ZONE: `c` (OVN's ovn-ic) or `builtin` (this package's controller); repeatable (default: none)",
      parseController,
    )
    .option("--routes", "Enable route advertisement and learning in every zone")
    .option("--rbac", "Enforce RBAC in the IC databases, with a certificate for each zone")
    .addOption(
      new Option(
        "--example [LAYOUT]",
        "Connect one router per zone to a transit switch, or create the LAYOUT of a platform or of several tenants; implies --controller builtin and --routes",
      ).choices([...Object.keys(PLATFORM_LAYOUTS), "tenants"]),
    )
    .addOption(new Option("--no-northd", "Do not run ovn-northd").conflicts("example"))
    .option("--ovn-root <DIR>", "Use the OVN installed under this prefix or root directory")
    .option("--schema-dir <DIR>", "Directory of the .ovsschema files")
    .option("--keep", "Leave the sandbox running in the background")
    .option("--json", "Print JSON instead of shell commands")
    .addOption(new Option("--env <DIR>", "Print the environment of a running sandbox").conflicts("stop"))
    .addOption(new Option("--stop <DIR>", "Stop a sandbox and remove its files").conflicts("json"))
    .addHelpText("after", HELP_EPILOG)
    .action((command: string[], options: SandboxCommandOptions) => runSandbox(command, options));
}

/** Returns the shell code to print if the command fails. On a terminal, the code would only bury the error message. */
export function formatSandboxFailure(words: readonly string[]): string | undefined {
  return isatty(1) ? undefined : formatFailureCode(sandboxCommand(), words);
}

function parseController(value: string, previous: ControllerChoice[] = []): ControllerChoice[] {
  const equals = value.lastIndexOf("=");
  const kind = value.slice(equals + 1);
  if (kind !== "none" && kind !== "c" && kind !== "builtin") {
    throw new InvalidArgumentError(`"${kind}": must be none, c or builtin`);
  }
  return [...previous, { az: equals < 0 ? undefined : value.slice(0, equals), kind }];
}

/**
 * Determines which controller to run in each zone. A choice for a specific zone overrides a choice for all
 * zones. Otherwise, a later choice overrides an earlier one.
 */
function resolveControllerKinds(
  azs: readonly string[],
  choices: readonly ControllerChoice[],
): Map<string, ControllerKind> {
  const general = choices.findLast((choice) => choice.az === undefined)?.kind ?? "none";
  const kinds = new Map<string, ControllerKind | "none">(azs.map((az) => [az, general]));
  for (const { az, kind } of choices) if (az !== undefined) kinds.set(az, kind);
  return new Map([...kinds].filter((entry): entry is [string, ControllerKind] => entry[1] !== "none"));
}

async function runSandbox(command: readonly string[], options: SandboxCommandOptions): Promise<void> {
  if (options.stop !== undefined) return runStop(options.stop);
  if (options.env !== undefined) return printEnvironment(readRunningSandbox(options.env), options);
  for (const name of ["keep", "json"] as const)
    if (options[name] && command.length > 0) throw new Error(`--${name} cannot be used with a COMMAND`);
  closeInspector();
  const signals = new TerminationSignals();
  const started = performance.now();
  let sandbox: Sandbox;
  try {
    sandbox = await startWithExample(options, signals.abortSignal);
  } catch (error) {
    if (signals.firstSignal === undefined) throw error;
    printNotice("interrupted: stopped all processes");
    process.exitCode = signals.exitStatus;
    return;
  }
  const seconds = ((performance.now() - started) / 1000).toFixed(1);
  printNotice(`${[...sandbox.azs.keys()].join(", ")} up in ${seconds} s in ${sandbox.dir}`);
  if (options.keep) {
    printEnvironment(sandbox.layout, options);
    printNotice(`to stop it: ovn-icctl sandbox --stop ${quoteForShell(sandbox.dir)}`);
    signals.release();
    return;
  }
  const me = identifyProcess(process.pid);
  if (me !== undefined) recordProcess(sandbox.dir, { name: "ovn-icctl sandbox", role: "owner", ...me });
  try {
    if (command.length > 0) await runCommand(command, sandbox, signals);
    else await waitForSignal(sandbox, options, signals);
  } finally {
    await sandbox.stop();
  }
}

async function startWithExample(options: SandboxCommandOptions, signal: AbortSignal): Promise<Sandbox> {
  const sandbox = await startSandbox(buildSandboxOptions(options, signal));
  try {
    // Add this program to the sandbox's PATH, so that the user can run suggested commands in the sandbox.
    const { file, args } = selfExecCommand([]);
    symlinkSync(args.at(-1) ?? file, join(sandbox.layout.azBin, "ovn-icctl"));
    if (options.example === true) await createExampleTopology(sandbox, signal);
    else if (options.example === "tenants") await createTenantsExample(sandbox, signal);
    else if (options.example) await createPlatformExample(sandbox, PLATFORM_LAYOUTS[options.example], signal);
    return sandbox;
  } catch (error) {
    await sandbox.stop();
    throw error;
  }
}

function buildSandboxOptions(
  options: SandboxCommandOptions,
  signal: AbortSignal,
): Parameters<typeof startSandbox>[0] {
  const azs = options.zone ?? DEFAULT_ZONES;
  const example = options.example !== undefined;
  const implied: ControllerChoice[] = example ? [{ az: undefined, kind: "builtin" }] : [];
  const controllers = resolveControllerKinds(azs, [...implied, ...(options.controller ?? [])]);
  if (example && controllers.size < azs.length)
    throw new Error("--example requires a controller in every zone");
  const maxZones = options.example === true ? MAX_EXAMPLE_ZONES : MAX_LAYOUT_ZONES;
  if (example && azs.length > maxZones)
    throw new Error(`--example supports at most ${maxZones} zones, got ${azs.length}`);
  const { dir, northd, ovnRoot, schemaDir, keep, rbac } = options;
  const routes = example || options.routes;
  const onUnexpectedEnd = (process: SandboxProcess) => {
    if (!signal.aborted) printNotice(`${process.name} (pid ${process.pid}) exited; see ${process.log}`);
  };
  const { file, args } = selfExecCommand(["daemon"]);
  const ovnIc = [file, ...args];
  return {
    dir,
    azs,
    controllers,
    northd,
    routes,
    rbac,
    ovnRoot,
    schemas: schemaDir,
    keep,
    ovnIc,
    signal,
    onUnexpectedExit: onUnexpectedEnd,
  };
}

async function runStop(dir: string): Promise<void> {
  const ended = await stopSandbox(dir);
  printNotice(
    ended.length === 0 ? "no processes were running; files removed" : `stopped ${ended.length} processes`,
  );
}

function printEnvironment(description: SandboxLayout, options: SandboxCommandOptions): void {
  const { dir, icNb, icSb, azs } = description;
  const env = getSandboxEnv(description);
  const text = options.json
    ? `${JSON.stringify({ dir, icNb, icSb, azs, env }, undefined, 2)}\n`
    : formatShellExports(description);
  print(text);
}

async function waitForSignal(
  sandbox: Sandbox,
  options: SandboxCommandOptions,
  signals: TerminationSignals,
): Promise<void> {
  printEnvironment(sandbox.layout, options);
  const az = toShellName([...sandbox.azs.keys()][0] ?? "");
  printNotice(
    `in another shell: eval "$(ovn-icctl sandbox --env ${sandbox.dir})", then e.g.: in_${az} ovn-nbctl show`,
  );
  printNotice("press Ctrl-C to stop");
  // The child processes do not keep the event loop alive, because `unref()` was called on them. Use a timer
  // instead.
  const alive = setInterval(() => {}, 2 ** 30);
  await signals.received;
  clearInterval(alive);
}

async function runCommand(
  command: readonly string[],
  sandbox: Sandbox,
  signals: TerminationSignals,
): Promise<void> {
  const [file = "", ...args] = command;
  const child = spawn(file, args, { stdio: "inherit", env: { ...process.env, ...sandbox.env } });
  // Do not forward SIGINT, because the terminal already sends it directly to the child process.
  signals.onSignal = (signal) => {
    if (signal !== "SIGINT") child.kill(signal);
  };
  process.exitCode = await waitForExitStatus(child, file);
}

function waitForExitStatus(child: ChildProcess, file: string): Promise<number> {
  return new Promise((resolve) => {
    child.once("error", (error) => {
      printNotice(`cannot run ${file}: ${error.message}`);
      resolve(127);
    });
    child.once("exit", (code, signal) => resolve(code ?? 128 + getSignalNumber(signal ?? "SIGTERM")));
  });
}

function printNotice(text: string): void {
  process.stderr.write(`ovn-icctl sandbox: ${text}\n`);
}
