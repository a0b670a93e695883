// Files that somebody names on the command line.

import { readFileSync } from "node:fs";
import { describeErrno } from "#core/util/system-error";
import { CommandError } from "./index.ts";

/** What a file holds. @param file 0: standard input. @throws CommandError that names it, once */
export function readInputFile(file: string | 0): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new CommandError(
      `${file === 0 ? "standard input" : file}: could not be read (${describeErrno(error)})`,
    );
  }
}
