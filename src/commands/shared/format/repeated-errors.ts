/** Avoids repeating the error of a command in the config file. A rejected host key affects many databases at once. */
import { splitCommandError } from "#core/util/command-errors";

/** Returns a function that replaces a command's error in a text if an earlier text had the same error. */
export function createRepeatedErrorFilter(): (text: string) => string {
  const shown: string[] = [];
  return (text) => {
    const { prefix, error } = splitCommandError(text);
    if (prefix === "") return text;
    const known = shown.find((earlier) => error === earlier || error.startsWith(`${earlier}; `));
    if (known !== undefined) return `${prefix}same error as above${error.slice(known.length)}`;
    shown.push(error);
    return text;
  };
}
