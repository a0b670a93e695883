/**
 * Generates the manual pages. The pages for `ovn-ic-nbctl` and `ovn-ic-sbctl` are built from each program's
 * manual.mdoc (see blocks.ts) and command table. Directives:
 * - `@commands HEADING`: the commands in a group, each described by its `command:NAME` block
 * - `@options`: the options, each described by its `option:NAME VALUE` block
 * - `@records`: the ways to identify records
 *
 * A `command:NAME` block can start with `@args` to override the arguments in the command table.
 */
import { join } from "node:path";
import type { Command, Program } from "#commands/ctl/command/index";
import { EXTENSION_OPTIONS, getGlobalOptions } from "#commands/ctl/command-line/index";
import { loadCommanderSubcommands } from "#commands/icctl/subcommands";
import { nbctl } from "#commands/nbctl/program";
import { sbctl } from "#commands/sbctl/program";
import type { MdocBlock } from "./blocks.ts";
import { assertAllUsed, formatFlag, MdocTemplate, readBlocks } from "./blocks.ts";
import { formatOvnIcPage } from "./ovn-ic-page.ts";
import { formatOvnIcctlPage } from "./ovn-icctl-page.ts";
import { formatSubcommandPage } from "./subcommand-page.ts";
import { formatArguments, formatOptions } from "./synopsis.ts";

const PROGRAM_VARIABLES = {
  icNb: { VARIABLE: "OVN_IC_NB_DB", SOCKET: "ovn_ic_nb_db.sock" },
  icSb: { VARIABLE: "OVN_IC_SB_DB", SOCKET: "ovn_ic_sb_db.sock" },
} as const;

/**
 * Returns the manual pages, keyed by file name.
 *
 * @param root the repository's root directory
 * @throws RangeError if the sources do not match the programs' tables
 * @example (await formatManPages(".")).get("ovn-ic-nbctl.8");
 */
export async function formatManPages(root: string): Promise<ReadonlyMap<string, string>> {
  const read = (directory: string) => readBlocks(join(root, "src/commands", directory, "manual.mdoc"));
  const shared = readBlocks(join(root, "scripts/man/shared.mdoc"));
  const used = new Set<string>();
  const make = (
    name: string,
    directory: string,
    format: (blocks: MdocTemplate) => string,
  ): readonly [string, string] => {
    const own = read(directory);
    const blocks = new MdocTemplate(name, new Map<string, MdocBlock>([...shared, ...own]));
    const text = format(blocks);
    assertAllUsed(name, own.keys(), blocks.used);
    for (const block of blocks.used) used.add(block);
    return [`${name}.8`, text];
  };
  const pages = [nbctl, sbctl].map((program) =>
    make(program.name, program.name.replace("ovn-ic-", ""), (blocks) =>
      new CtlManPage(program, blocks).format(),
    ),
  );
  pages.push(make("ovn-ic", "controller", formatOvnIcPage), make("ovn-icctl", "icctl", formatOvnIcctlPage));
  for (const command of await loadCommanderSubcommands()) {
    const name = command.name();
    const directory = name === "sync" ? name : `icctl/subcommands/${name}`;
    pages.push(make(`ovn-icctl-${name}`, directory, (blocks) => formatSubcommandPage(command, blocks)));
  }
  assertAllUsed("shared", shared.keys(), used);
  return new Map(pages);
}

class CtlManPage {
  readonly #program: Program;
  readonly #blocks: MdocTemplate;

  constructor(program: Program, blocks: MdocTemplate) {
    this.#program = program;
    this.#blocks = blocks;
  }

  format(): string {
    const { name, database } = this.#program;
    const directives = {
      "@commands": (heading: string) => this.#commands(heading),
      "@options": () => this.#options(),
      "@records": () => this.#records(),
    };
    return this.#blocks.format(directives, {
      PROGRAM: name,
      ...(database === "icNb" ? PROGRAM_VARIABLES.icNb : PROGRAM_VARIABLES.icSb),
    });
  }

  #commands(heading: string): string[] {
    const group = this.#program.groups.find((candidate) => candidate.heading === heading);
    if (group === undefined) throw new RangeError(`${this.#program.name} has no commands "${heading}"`);
    const items = group.commands.flatMap((command) => this.#command(command));
    return [`.Ss ${heading}`, ".Bl -tag -width Ds", ...items, ".El"];
  }

  #command(command: Command): string[] {
    const { lines } = this.#blocks.get(`command:${command.name}`);
    const [first = ""] = lines;
    const ownArguments = first.startsWith("@args ") ? first.slice("@args ".length) : null;
    const args = ownArguments ?? formatArguments(command.usage);
    const options = formatOptions(command).map((option) => `.Op ${formatFlag(option)}`);
    return [
      ".It Xo",
      ...options,
      `.Ic ${command.name}${args === "" ? "" : ` Ar ${args}`}`,
      ".Xc",
      ...(ownArguments === null ? lines : lines.slice(1)),
    ];
  }

  #options(): string[] {
    const options = [...getGlobalOptions(this.#program.database), ...EXTENSION_OPTIONS];
    return [".Bl -tag -width Ds", ...options.flatMap((option) => this.#blocks.option(option)), ".El"];
  }

  #records(): string[] {
    const { tables, recordNames } = this.#program;
    const items = tables.flatMap(([table, singleton]) => {
      const names = (recordNames[table] ?? []).map((column) => `its\n.Em ${column}`);
      const ways = [...(singleton ? [".Li \\&. ,\nsince there is only one"] : []), ...names];
      return ways.length === 0 ? [] : [`.It Em ${table}`, ...ways.join(" ,\nor\n").split("\n")];
    });
    return [".Bl -tag -width Ds -compact", ...items, ".El"];
  }
}
