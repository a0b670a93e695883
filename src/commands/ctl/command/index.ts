/** The interfaces that commands and programs implement. */
export {
  type AnyRow,
  type Command,
  type CommandContext,
  type CommandGroup,
  type CommandHandler,
  type CommandOptions,
  type HelpLine,
  type PrerequisiteContext,
  type Program,
  TryAgain,
} from "./command.ts";
export { SymbolTable } from "./symbol-table.ts";
