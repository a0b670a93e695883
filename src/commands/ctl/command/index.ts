/** The interfaces that commands and programs implement. */
export {
  type AnyRow,
  type Behaviour,
  type Behaviours,
  type Command,
  type CommandContext,
  type CommandGroup,
  type CommandOptions,
  type HelpLine,
  type NeedsContext,
  type Program,
  TryAgain,
} from "./command.ts";
export { SymbolTable } from "./symbol-table.ts";
