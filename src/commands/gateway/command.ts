import { Command } from "commander";
import { pingCommand } from "./ping/command.ts";

export function gatewayCommand(): Command {
  return new Command("gateway").addCommand(pingCommand());
}
