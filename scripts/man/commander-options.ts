/** Options and arguments as commander has them, in mdoc. */
import type { Command } from "commander";
import { formatFlag } from "./blocks.ts";

export function formatTagList(items: readonly string[]): string[] {
  return [".Bl -tag -width Ds", ...items, ".El"];
}

/** A list of a command's options: `-p, --private-key <FILE>`, and what it is for. */
export function formatOptionList(command: Command): string[] {
  const items = command.options.flatMap(({ flags, description, defaultValue }) => {
    const [, short, long = "", value] = /^(?:-(\w), )?(--[a-z-]+)(?: <(.*)>)?$/.exec(flags) ?? [];
    const flag = formatFlag(value === undefined ? long : `${long}=${value}`);
    const letter = short === undefined ? "" : `Fl ${short}${value === undefined ? "" : ` Ar ${value}`} , `;
    const usual = ["string", "number"].includes(typeof defaultValue) ? [`By default ${defaultValue}.`] : [];
    return [`.It ${letter}${flag}`, `${capitalize(escapeText(description))}.`, ...usual];
  });
  return formatTagList(items);
}

/** A command as it is typed, with the commands that it is below: `.Nm ovn-ic snapshot save ...`. */
export function formatSynopsis(command: Command, parentCommand: string): string[] {
  const name = `${parentCommand} ${command.name()}`;
  const below = command.commands.flatMap((subcommand) => formatSynopsis(subcommand, name));
  // What has options of its own can be run by itself, too.
  if (below.length > 0 && command.options.length === 0) return below;
  const args = command.registeredArguments.map((argument) => {
    const text = `Ar ${argument.name()}${argument.variadic ? " ..." : ""}`;
    return argument.required ? `.${text}` : `.Op ${text}`;
  });
  return [`.Nm ${name}`, ".Op Ar OPTION ...", ...args, ...below];
}

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Text that mandoc takes as it is. */
export function escapeText(text: string): string {
  return text.replaceAll("\\", "\\e").replace(/^([.'])/, "\\&$1");
}
