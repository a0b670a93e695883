/**
 * Converts the usage notation in the command tables to manual page syntax. The prefixes in the notation are
 * `!REQUIRED ?OPTIONAL *ANY +SOME`. An optional part of an argument is written as `?:KEY` or `?KEY=`.
 */
import type { Command } from "#commands/ctl/command/index";

/** Placeholders for option values. */
const OPTION_PLACEHOLDERS: Readonly<Record<string, string>> = {
  columns: "COLUMN[,COLUMN]...",
  filter: "FILTER",
  id: "@NAME",
  "inactivity-probe": "MSECS",
};

/**
 * Formats a command's arguments.
 * @example formatArguments("!TABLE *COLUMN?:KEY=VALUE"); // TABLE [COLUMN[:KEY]=VALUE]...
 */
export function formatArguments(usage: string): string {
  const words = usage.split(" ").filter((word) => word !== "");
  let text = "";
  let open = 0;
  for (const word of words) {
    const [, sigils = "", rest = ""] = /^([!?*+]*)(.*)$/.exec(word) ?? [];
    const kind = sigils.startsWith("!?") ? "?" : sigils.charAt(0);
    const name = `${sigils.startsWith("+?") ? "?" : ""}${rest}`
      .replace(/\?:KEY/, "[:KEY]")
      .replace(/^\?KEY=/, "[KEY=]");
    if (kind === "?") {
      // The remaining arguments are allowed only if this optional argument is given. They are therefore
      // nested inside the optional argument's brackets.
      text += ` [${name}`;
      open += 1;
    } else {
      text += kind === "*" ? ` [${name}]...` : kind === "+" ? ` ${name}...` : ` ${name}`;
    }
  }
  return `${text}${"]".repeat(open)}`.trimStart();
}

/**
 * Formats a command's options as `--name` or `--name=VALUE`.
 *
 * @throws RangeError if an option has no entry in `OPTION_PLACEHOLDERS`
 */
export function formatOptions({ name, options = [] }: Command): string[] {
  return options.map((option) => {
    if (!option.endsWith("=")) return option;
    const value = OPTION_PLACEHOLDERS[option.replace(/^--|=$/g, "")];
    if (value === undefined) throw new RangeError(`${name}: no placeholder for the value of ${option}`);
    return option + value;
  });
}
