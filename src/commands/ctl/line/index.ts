/** The words of a line: its options, its commands, and the help for both. What others may use of it. */
export { type ParsedCommand, parseCommands } from "./commands.ts";
export { formatProgramInfo } from "./help.ts";
export { EXTENSION_OPTIONS, getGlobalOptions } from "./options.ts";
export {
  allOptions,
  type GlobalLine,
  type OptionTable,
  optionsOfRun,
  parseBatchOptions,
  parseGlobalOptions,
  parseRunOptions,
} from "./read.ts";
export type { BatchSettings, CtlDaemonSettings, CtlSettings } from "./settings.ts";
