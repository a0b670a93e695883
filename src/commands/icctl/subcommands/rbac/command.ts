import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import type { QueryOptions, WriteOptions } from "#commands/icctl/change/options";
import { addConfirmOptions, addQueryOptions } from "#commands/icctl/change/options";
import { readInputFile, readInputText, writeFileAtomically } from "#commands/icctl/files/files";
import { getConnections } from "#commands/shared/databases/connections";
import { selectDeployment } from "#commands/shared/databases/endpoints";
import { writeEscaped } from "#commands/shared/index";
import { EXIT_STATUS, print, printJson, runSubcommand } from "#commands/shared/output";
import { INPUT_LIMITS } from "#core/util/input-limits";
import type { RbacConnection } from "#operations/rbac/database";
import { disableRbac } from "#operations/rbac/disable";
import type { SchemaStore } from "#operations/rbac/enable";
import { enableRbac, isRestrictableTarget } from "#operations/rbac/enable";
import { extendSchemaFile } from "#operations/rbac/schema-file";
import { readRbacStatus } from "#operations/rbac/status";
import { reportRbacChange } from "./report-change.ts";
import { formatRbacStatus } from "./status-format.ts";

/** The servers may run as another user, and a schema contains no rows. */
const SCHEMA_FILE_MODE = 0o644;

interface EnableOptions extends WriteOptions {
  readonly icNbListen: string;
  readonly icSbListen: string;
  readonly schemaDir: string;
}

export function rbacCommand(): Command {
  const enable = new Command("enable")
    .description("Restrict each zone to its own rows, or repair the configuration")
    .requiredOption("--ic-nb-listen <TARGET>", "Restricted listener of IC-NB, as pssl:PORT[:IP]", parseTarget)
    .requiredOption("--ic-sb-listen <TARGET>", "Restricted listener of IC-SB, as pssl:PORT[:IP]", parseTarget)
    .requiredOption("--schema-dir <DIR>", "Existing directory in which to write the schemas for ovn-ctl")
    .option("--force", "Restrict a listener even if it exists and is unrestricted");
  const status = new Command("status").description("Show which listeners and zones are restricted");
  const disable = new Command("disable")
    .description("Remove the restricted listeners and restore the stock schemas")
    .option("--force", "Remove the listeners even if zones use them");
  const schema = new Command("schema")
    .description("Print a stock schema with the RBAC tables added, for an upgrade")
    .argument("<FILE>", "IC-NB or IC-SB schema of an OVN release");

  addConfirmOptions(enable).action((options: EnableOptions) =>
    runSubcommand("rbac enable", () => runEnable(options)),
  );
  addQueryOptions(status).action((options: QueryOptions) =>
    runSubcommand("rbac status", () => runStatus(options)),
  );
  addConfirmOptions(disable).action((options: WriteOptions) =>
    runSubcommand("rbac disable", () => runDisable(options)),
  );
  schema.action((file: string) => runSubcommand("rbac schema", () => runSchema(file)));
  return new Command("rbac").addCommand(enable).addCommand(status).addCommand(disable).addCommand(schema);
}

function parseTarget(target: string): string {
  if (isRestrictableTarget(target)) return target;
  throw new InvalidArgumentError(
    "Expected pssl:PORT[:IP], because zones are identified by their certificates.",
  );
}

async function resolveConnection(options: QueryOptions, isReadOnly = false): Promise<RbacConnection> {
  const endpoints = await selectDeployment(options, isReadOnly ? "read" : "write");
  return { endpoints, ...getConnections() };
}

function runEnable(options: EnableOptions): Promise<number> {
  const { icNbListen, icSbListen, schemaDir } = options;
  const schemas: SchemaStore = {
    locate: (name) => resolve(schemaDir, name),
    read: (path) => (existsSync(path) ? readInputFile(path, INPUT_LIMITS.schema) : null),
    write: (path, text) => writeFileAtomically(path, text, SCHEMA_FILE_MODE),
  };
  return reportRbacChange("rbac enable", options, async (run) =>
    enableRbac(await resolveConnection(options, options.dryRun), { icNbListen, icSbListen, schemas }, run),
  );
}

function runDisable(options: WriteOptions): Promise<number> {
  return reportRbacChange("rbac disable", options, async (run) =>
    disableRbac(await resolveConnection(options, options.dryRun), run),
  );
}

async function runStatus(options: QueryOptions): Promise<number> {
  const status = await readRbacStatus(await resolveConnection(options, true));
  if (options.json === true) printJson("rbac status", status);
  else print(formatRbacStatus(status));
  return status.findings.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.findings;
}

async function runSchema(file: string): Promise<number> {
  writeEscaped(1, extendSchemaFile(await readInputText(file, INPUT_LIMITS.schema), file));
  return EXIT_STATUS.ok;
}
