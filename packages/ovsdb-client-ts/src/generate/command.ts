/** The `ovsdb-client-ts generate` command. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { canonicalizeSchema } from "./canonicalize-schema.ts";
import { readSchema, readSourceFile } from "./read-schema.ts";
import type { SchemaSelection } from "./schema-module.ts";
import { generateSchemaModule, isSameModule } from "./schema-module.ts";
import { parseDocumentation } from "./xml-documentation.ts";

const USAGE = `usage: ovsdb-client-ts generate SCHEMA|REMOTE [OPTION...]

Generate a TypeScript module from a database schema. The module exports a constant for OvsdbClient's "schema"
option and a row type for each table.

  SCHEMA    Schema file, e.g. /usr/share/ovn/ovn-nb.ovsschema
  REMOTE    Running server: unix:PATH, tcp:HOST:PORT or ssl:HOST:PORT

  --database NAME               Database to use if the server has several
  --tables TABLE[:COLUMN,...]   Include only this table or these columns; repeat, or quote a space-separated list
  --documentation FILE          Generate comments from XML documentation, e.g. OVN's ovn-nb.xml
  --name NAME                   Name of the constant (default: derived from the database, e.g. ovnNorthbound)
  --output FILE                 Output file (default: standard output)
  --check                       Do not write; exit 2 if the output file is out of date
  -p, --private-key FILE        Private key for ssl: remotes
  -c, --certificate FILE        Certificate for ssl: remotes
  -C, --ca-cert FILE            CA certificate for ssl: remotes
  --ssl-groups GROUPS           Allowed TLS key exchange groups, colon separated
  -h, --help
`;

const OPTIONS = {
  database: { type: "string" },
  tables: { type: "string", multiple: true },
  documentation: { type: "string" },
  name: { type: "string" },
  output: { type: "string" },
  check: { type: "boolean" },
  "private-key": { type: "string", short: "p" },
  certificate: { type: "string", short: "c" },
  "ca-cert": { type: "string", short: "C" },
  "ssl-groups": { type: "string" },
  help: { type: "boolean", short: "h" },
} as const;

const REQUEST_TIMEOUT_MS = 10_000;

/** Command output and exit status: 0 on success, 1 on error, 2 if `--check` found a difference. */
export interface CliResult {
  readonly status: 0 | 1 | 2;
  readonly stdout?: string;
  readonly stderr?: string;
}

/**
 * Runs the command.
 *
 * @param argv arguments after the program name
 * @example await runCli(["generate", "ovn-ic-nb.ovsschema", "--name", "icNb", "--output", "ic-nb.ts"]);
 */
export async function runCli(argv: readonly string[]): Promise<CliResult> {
  try {
    return await generate(argv);
  } catch (error) {
    return errorResult(error instanceof Error ? error.message : String(error));
  }
}

async function generate(argv: readonly string[]): Promise<CliResult> {
  const { values, positionals } = parseArgs({ args: [...argv], options: OPTIONS, allowPositionals: true });
  if (values.help === true) return { status: 0, stdout: USAGE };
  const [command, source, ...more] = positionals;
  if (command === "generate" && more.length > 0 && values.tables !== undefined)
    return errorResult(
      `expected one schema, got several: ${[source, ...more].join(" ")}\n` +
        'hint: to select several tables, repeat --tables or quote the list, e.g. --tables "Bridge Port"',
    );
  if (command !== "generate" || source === undefined || more.length > 0) return { status: 1, stderr: USAGE };
  const { output, documentation } = values;
  if (values.check === true && output === undefined) return errorResult("--check requires --output FILE");
  const json = await readSchema(source, {
    database: values.database,
    tls: {
      privateKey: values["private-key"],
      certificate: values.certificate,
      caCert: values["ca-cert"],
      groups: values["ssl-groups"],
    },
    timeout: REQUEST_TIMEOUT_MS,
  });
  const text = generateSchemaModule(canonicalizeSchema(json), {
    name: values.name,
    tables: values.tables === undefined ? undefined : parseSelection(values.tables),
    documentation:
      documentation === undefined ? undefined : parseDocumentation(readSourceFile(documentation)),
  });
  if (output === undefined) return { status: 0, stdout: text };
  const isUpToDate = existsSync(output) && isSameModule(readFileSync(output, "utf8"), text);
  if (values.check !== true) {
    // Do not rewrite a file that is up to date, because that would discard the user's formatting.
    if (!isUpToDate) writeFileSync(output, text);
    return { status: 0 };
  }
  if (isUpToDate) return { status: 0 };
  const stderr = `${output} is out of date with the schema at ${source}\nhint: rerun without --check\n`;
  return { status: 2, stderr };
}

function errorResult(message: string): CliResult {
  return { status: 1, stderr: `ovsdb-client-ts: ${message}\n` };
}

/** Parses `--tables` values such as "NB_Global:name,options Logical_Switch". */
function parseSelection(texts: readonly string[]): SchemaSelection {
  const words = texts.flatMap((text) => text.split(/\s+/)).filter((word) => word !== "");
  return new Map(
    words.map((word) => {
      const [table = "", columns] = word.split(":", 2);
      return [table, columns === undefined ? null : columns.split(",").filter((column) => column !== "")];
    }),
  );
}
