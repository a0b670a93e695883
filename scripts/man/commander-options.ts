/** Formats options and arguments from the Commander library as mdoc. */
import type { Command, Option } from "commander";
import { EXIT_STATUS_HELP } from "#commands/shared/output";
import { formatFlag } from "./blocks.ts";

export function formatTagList(items: readonly string[]): string[] {
  return [".Bl -tag -width Ds", ...items, ".El"];
}

/** Formats the `ovn-icctl` exit status table. */
export function formatExitStatuses(): string[] {
  return formatTagList(EXIT_STATUS_HELP.flatMap(([status, text]) => [`.It ${status}`, `${text}.`]));
}

/** Formats options with their descriptions and defaults. */
export function formatOptionList(options: readonly Option[]): string[] {
  const items = options.flatMap(({ flags, description, defaultValue }) => {
    const [, short, long = flags, value, optional] =
      /^(?:-(\w), )?(--[\w-]+)(?: <(.*)>| \[(.*)\])?$/.exec(flags) ?? [];
    const suffix = value !== undefined ? `=${value}` : optional !== undefined ? `[=${optional}]` : "";
    const flag = formatFlag(long + suffix);
    const letter = short === undefined ? "" : `Fl ${short}${value === undefined ? "" : ` Ar ${value}`} , `;
    const usual = ["string", "number"].includes(typeof defaultValue) ? [`Default: ${defaultValue}.`] : [];
    return [`.It ${letter}${flag}`, `${escapeText(description)}.`, ...usual];
  });
  return formatTagList(items);
}

/** Formats the usage lines of a command and its subcommands: `.Nm ovn-icctl snapshot save ...`. */
export function formatSynopsis(command: Command, parentCommand: string): string[] {
  const name = `${parentCommand} ${command.name()}`;
  const below = command.commands.flatMap((subcommand) => formatSynopsis(subcommand, name));
  // If a parent command has options, as `doctor` does, it can also be run without a subcommand.
  if (below.length > 0 && command.options.length === 0) return below;
  const args = command.registeredArguments.map((argument) => {
    const text = `Ar ${argument.name()}${argument.variadic ? " ..." : ""}`;
    return argument.required ? `.${text}` : `.Op ${text}`;
  });
  return [`.Nm ${name}`, ".Op Ar OPTION ...", ...args, ...below];
}

/** Escapes text for mandoc. */
export function escapeText(text: string): string {
  return text.replaceAll("\\", "\\e").replace(/^([.'])/, "\\&$1");
}

/** Formats names and their descriptions as a list. `macro` is the mdoc macro for the names. */
export function formatDescriptionList(macro: string, texts: Readonly<Record<string, string>>): string[] {
  return formatTagList(
    Object.entries(texts).flatMap(([name, text]) => [
      `.It ${macro} ${name}`,
      // mdoc requires each sentence to start on a new line.
      ...text.split(/(?<=\.) (?=[A-Z])/).map(escapeText),
    ]),
  );
}
