/** Parses the options and commands of a command line, and formats `--help`. */

export { formatProgramInfo } from "./help.ts";
export { EXTENSION_OPTIONS, getGlobalOptions } from "./options.ts";
export { type ParsedCommand, parseCommands } from "./parse-commands.ts";
export {
  buildOptionTable,
  type EndpointFinder,
  type OptionTable,
  type ParsedGlobalOptions,
  parseBatchOptions,
  parseGlobalOptions,
} from "./parse-options.ts";
export type { BatchSettings, CtlSettings } from "./settings.ts";
