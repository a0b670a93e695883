/** Definitions of the commands specific to `ovn-ic-sbctl`. */
import type { CommandGroup } from "../ctl/command/index.ts";
import { show } from "./show.ts";

export const generalCommands: CommandGroup = {
  heading: "General commands",
  commands: [
    // The `init` command needs no handler, because every command line creates the IC_SB_Global row if it is
    // missing.
    { name: "init", args: [0, 0], usage: "" },
    {
      name: "show",
      handler: show,
      args: [0, 1],
      usage: "?AZ",
      readOnly: true,
      help: [["show", "print overview of database contents", 30]],
    },
  ],
};
