import { readdirSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { formatDuration } from "ovsdb-client-ts/internal";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { toDiagnosis } from "#analysis/status/diagnose-deployment";
import { deriveStatus, selectShownStatus } from "#analysis/status/status";
import { addDeploymentOptions } from "#commands/icctl/databases/read-deployment";
import type { SaveSnapshotOptions, SnapshotContents } from "#commands/icctl/databases/save-snapshot";
import { saveSnapshot } from "#commands/icctl/databases/save-snapshot";
import { formatJsonOutput } from "#commands/shared/json-output";
import { runSubcommand } from "#commands/shared/output";
import { getRunDirectory } from "#core/util/default-remotes";
import { callUnixctl } from "#daemon/unixctl-client";
import { needInterconnection, readDeployment } from "#deployment/reader/index";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { redactBundle } from "#deployment/state/redact";

export function gatherCommand(): Command {
  const command = new Command("gather")
    .argument("<FILE>", "File to write")
    .option("--overwrite", "Replace an existing file");
  return addDeploymentOptions(command, true).action((file: string, options: SaveSnapshotOptions) =>
    runSubcommand("gather", () =>
      saveSnapshot("gather", file, { ...options, diagnosesSplit: true }, buildBundle),
    ),
  );
}

async function buildBundle(unredacted: DeploymentDumps): Promise<SnapshotContents> {
  const collected = new Map([
    ["versions", formatJsonOutput("versions", collectVersions())],
    ["controller", await queryControllers()],
  ]);
  const { dumps, reports } = redactBundle({ dumps: unredacted, reports: collected });
  // The checks run on the redacted rows, because findings can quote values.
  const deployment = await readDeployment({ dumps }, needInterconnection());
  const report = runChecks(deployment, DOCTOR_CHECKS);
  const doctor = formatJsonOutput(
    "doctor",
    toDiagnosis(report, selectShownStatus(deployment, deriveStatus(deployment, report))),
  );
  return { dumps, reports: new Map([["doctor", doctor], ...reports]) };
}

function collectVersions(): object {
  const { versions: node, platform, arch } = process;
  return { tools: __OVN_IC_TOOLS_VERSION__, node: node.node, platform, arch };
}

/** The read-only commands that are supported by both this controller and OVN's ovn-ic. */
const APPCTL_COMMANDS = [
  "version",
  "status",
  "nb-connection-status",
  "sb-connection-status",
  "ic-nb-connection-status",
  "ic-sb-connection-status",
  "vlog/list",
  "coverage/show",
];

const APPCTL_TIMEOUT_MS = 2000;

/** Queries each controller that has a control socket in the run directory. */
async function queryControllers(): Promise<string> {
  const directory = getRunDirectory(process.env);
  const parts: string[] = [];
  for (const name of findControlSockets(directory)) {
    for (const appctlCommand of APPCTL_COMMANDS)
      parts.push(
        `$ ovn-appctl -t ${name} ${appctlCommand}\n${await runAppctlCommand(name, appctlCommand)}\n`,
      );
  }
  return parts.length === 0 ? `no controller has a control socket in ${directory}\n` : parts.join("\n");
}

function findControlSockets(directory: string): string[] {
  try {
    return readdirSync(directory)
      .filter((name) => /^ovn-ic\.\d+\.ctl$/.test(name))
      .map((name) => join(directory, name));
  } catch {
    return [];
  }
}

async function runAppctlCommand(socket: string, appctlCommand: string): Promise<string> {
  const late = new Promise<never>((_, reject) => {
    setTimeout(
      () => reject(new Error(`timed out after ${formatDuration(APPCTL_TIMEOUT_MS)}`)),
      APPCTL_TIMEOUT_MS,
    ).unref();
  });
  try {
    const reply = await Promise.race([callUnixctl(socket, appctlCommand, []), late]);
    return "result" in reply ? reply.result.trimEnd() : reply.error.trimEnd();
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
