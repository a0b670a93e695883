import { Command } from "commander";
import { gatewayListCommand } from "./list.ts";

export function gatewayCommand(): Command {
  return new Command("gateway").addCommand(gatewayListCommand());
}
