/** Definitions of the commands specific to `ovn-ic-nbctl`. */
import type { CommandGroup } from "../ctl/command/index.ts";
import { createAddHandler, createDeleteHandler, createListHandler } from "./datapaths.ts";
import { show, sync } from "./show-and-sync.ts";
import { trpAdd, trpDel } from "./transit-router-port.ts";
import { tspAdd, tspDel, tspSetAddr } from "./transit-switch-port.ts";

export const generalCommands: CommandGroup = {
  heading: "General commands",
  commands: [
    // The `init` command needs no handler, because every command line creates the IC_NB_Global row if it is
    // missing.
    { name: "init", args: [0, 0], usage: "", help: [["init", "initialize the database"]] },
    {
      name: "show",
      handler: show,
      args: [0, 0],
      usage: "",
      options: ["--filter="],
      readOnly: true,
      help: [["show", "print overview of database contents"]],
    },
    // `--help` lists this command separately, next to the --wait options.
    { name: "sync", handler: sync, args: [0, 0], usage: "", readOnly: true },
  ],
};

export const transitSwitchCommands: CommandGroup = {
  heading: "Transit switch commands",
  commands: [
    {
      name: "ts-add",
      handler: createAddHandler("switch"),
      args: [1, 1],
      usage: "!SWITCH",
      options: ["--may-exist"],
      help: [["ts-add SWITCH", "create a transit switch named SWITCH"]],
    },
    {
      name: "ts-del",
      handler: createDeleteHandler("switch"),
      args: [1, 1],
      usage: "!SWITCH",
      options: ["--if-exists"],
      help: [["ts-del SWITCH", "delete SWITCH"]],
    },
    {
      name: "ts-list",
      handler: createListHandler("switch"),
      args: [0, 0],
      usage: "",
      readOnly: true,
      help: [["ts-list", "print all transit switches"]],
    },
  ],
};

export const transitSwitchPortCommands: CommandGroup = {
  heading: "Transit switch port commands",
  commands: [
    {
      name: "tsp-add",
      handler: tspAdd,
      args: [2, Number.POSITIVE_INFINITY],
      usage: "!SWITCH !PORT *COLUMN?:KEY=VALUE",
      options: ["--may-exist"],
      help: ["tsp-add SWITCH PORT [COLUMN[:KEY]=VALUE]...", ["", "add a port to SWITCH"]],
    },
    {
      name: "tsp-set-addr",
      handler: tspSetAddr,
      args: [1, Number.POSITIVE_INFINITY],
      usage: "!PORT *ADDRESS",
      help: ["tsp-set-addr PORT [ADDRESS]...", ["", "set the addresses of PORT"]],
    },
    {
      name: "tsp-del",
      handler: tspDel,
      args: [1, 1],
      usage: "!PORT",
      options: ["--if-exists"],
      help: [["tsp-del PORT", "delete PORT"]],
    },
  ],
};

export const transitRouterCommands: CommandGroup = {
  heading: "Transit router commands",
  commands: [
    {
      name: "tr-add",
      handler: createAddHandler("router"),
      args: [1, 1],
      usage: "!ROUTER",
      options: ["--may-exist"],
      help: [["tr-add ROUTER", "create a transit router named ROUTER"]],
    },
    {
      name: "tr-del",
      handler: createDeleteHandler("router"),
      args: [1, 1],
      usage: "!ROUTER",
      options: ["--if-exists"],
      help: [["tr-del ROUTER", "delete ROUTER"]],
    },
    {
      name: "tr-list",
      handler: createListHandler("router"),
      args: [0, 0],
      usage: "",
      readOnly: true,
      help: [["tr-list", "print all transit routers"]],
    },
    {
      name: "trp-add",
      handler: trpAdd,
      args: [3, Number.POSITIVE_INFINITY],
      usage: "!ROUTER !PORT !MAC *NETWORK?COLUMN?:KEY=VALUE",
      options: ["--may-exist"],
      help: ["trp-add ROUTER PORT MAC [NETWORK]...[chassis=CHASSIS]", ["", "add a transit router PORT"]],
    },
    {
      name: "trp-del",
      handler: trpDel,
      args: [1, 1],
      usage: "!PORT",
      options: ["--if-exists"],
      help: [["trp-del PORT", "delete a transit router PORT"]],
    },
  ],
};
