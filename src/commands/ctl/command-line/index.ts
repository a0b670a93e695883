/** The words of a line: its options, its commands, and the help for both. What others may use of it. */

export { formatProgramInfo } from "./help.ts";
export { EXTENSION_OPTIONS, getGlobalOptions } from "./options.ts";
export { type ParsedCommand, parseCommands } from "./parse-commands.ts";
export {
  allOptions,
  type GlobalLine,
  type OptionTable,
  optionsOfRun,
  parseBatchOptions,
  parseGlobalOptions,
  parseRunOptions,
} from "./parse-options.ts";
export type { BatchSettings, CtlDaemonSettings, CtlSettings } from "./settings.ts";
