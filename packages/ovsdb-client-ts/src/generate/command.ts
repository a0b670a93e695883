/** `ovsdb-client-ts generate`: argv in, texts and an exit status out. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { canonicalizeSchema } from "./canonicalize-schema.ts";
import { readSchema } from "./read-schema.ts";
import type { SchemaSelection } from "./schema-module.ts";
import { generateSchemaModule, isSameModule } from "./schema-module.ts";
import { parseDocumentation } from "./xml-documentation.ts";

const USAGE = `usage: ovsdb-client-ts generate SCHEMA|REMOTE [OPTION...]

Writes a TypeScript module from a database's schema: the constant that OvsdbClient takes as its "schema", and a type
for the rows of each table.

  SCHEMA    a schema file, as /usr/share/ovn/ovn-nb.ovsschema
  REMOTE    a running server: unix:PATH, tcp:HOST:PORT or ssl:HOST:PORT

  --database NAME               the database, if the server has several
  --tables TABLE[:COLUMN,...]   only this table, or these columns of it; once for each table, or "TABLE TABLE" in quotes
  --documentation FILE          the schema's documentation, as ovn-nb.xml of OVN's sources: it becomes comments
  --name NAME                   what the constant is called (by default like the database: ovnNorthbound)
  --output FILE                 where the module goes (by default to standard output)
  --check                       write nothing; exit with 2 if FILE says something else than would be written
  -p, --private-key FILE   -c, --certificate FILE   -C, --ca-cert FILE   for ssl:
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
  help: { type: "boolean", short: "h" },
} as const;

const REQUEST_TIMEOUT_MS = 10_000;

/**
 * What a run says, and its exit status: 0 done, 1 it could not be done, 2 `--check` has found a difference.
 */
export interface CliResult {
  readonly status: 0 | 1 | 2;
  readonly stdout?: string;
  readonly stderr?: string;
}

/**
 * Runs the command.
 *
 * @param argv the words after the program's name
 * @example await run(["generate", "ovn-ic-nb.ovsschema", "--name", "icNb", "--output", "ic-nb.ts"]);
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
      `generate reads one schema, and these are several: ${[source, ...more].join(" ")}. ` +
        'If some are tables, quote them together, as --tables "Cage Keeper", or give each a --tables of its own',
    );
  if (command !== "generate" || source === undefined || more.length > 0) return { status: 1, stderr: USAGE };
  const { output, documentation } = values;
  if (values.check === true && output === undefined)
    return errorResult("--check needs --output FILE, the file to look at");
  const json = await readSchema(source, {
    database: values.database,
    tls: { privateKey: values["private-key"], certificate: values.certificate, caCert: values["ca-cert"] },
    timeout: REQUEST_TIMEOUT_MS,
  });
  const text = generateSchemaModule(canonicalizeSchema(json), {
    name: values.name,
    tables: values.tables === undefined ? undefined : parseSelection(values.tables),
    documentation:
      documentation === undefined ? undefined : parseDocumentation(readFileSync(documentation, "utf8")),
  });
  if (output === undefined) return { status: 0, stdout: text };
  const isUpToDate = existsSync(output) && isSameModule(readFileSync(output, "utf8"), text);
  if (values.check !== true) {
    // Who has formatted the file keeps it as it is.
    if (!isUpToDate) writeFileSync(output, text);
    return { status: 0 };
  }
  if (isUpToDate) return { status: 0 };
  const stderr = `${output} is not what the schema at ${source} says: run the same without --check\n`;
  return { status: 2, stderr };
}

function errorResult(message: string): CliResult {
  return { status: 1, stderr: `ovsdb-client-ts: ${message}\n` };
}

/** "NB_Global:name,options Logical_Switch", in one text or several. */
function parseSelection(texts: readonly string[]): SchemaSelection {
  const words = texts.flatMap((text) => text.split(/\s+/)).filter((word) => word !== "");
  return new Map(
    words.map((word) => {
      const [table = "", columns] = word.split(":", 2);
      return [table, columns === undefined ? null : columns.split(",").filter((column) => column !== "")];
    }),
  );
}
