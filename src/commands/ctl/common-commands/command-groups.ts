/** Definitions of the commands that `ovn-ic-nbctl` and `ovn-ic-sbctl` share. */
import type { CommandGroup } from "../command/index.ts";
import { delConnection, getConnection, setConnection } from "./connection.ts";
import { add, clear, create, destroy, find, get, list, remove, set, waitUntil } from "./database/index.ts";
import { delSsl, getSsl, setSsl } from "./ssl.ts";

const UNLIMITED_ARGS = Number.POSITIVE_INFINITY;

export const connectionCommands: CommandGroup = {
  heading: "Connection commands",
  commands: [
    {
      name: "get-connection",
      handler: getConnection,
      args: [0, 0],
      usage: "",
      readOnly: true,
      help: [["get-connection", "print the connections"]],
    },
    {
      name: "del-connection",
      handler: delConnection,
      args: [0, 0],
      usage: "",
      help: [["del-connection", "delete the connections"]],
    },
    {
      name: "set-connection",
      handler: setConnection,
      args: [1, UNLIMITED_ARGS],
      usage: "+TARGET",
      options: ["--inactivity-probe="],
      help: [
        "[--inactivity-probe=MSECS]",
        ["set-connection TARGET...", "set the list of connections to TARGET..."],
      ],
    },
  ],
};

export const sslCommands: CommandGroup = {
  heading: "SSL/TLS commands",
  commands: [
    {
      name: "get-ssl",
      handler: getSsl,
      args: [0, 0],
      usage: "",
      readOnly: true,
      help: [["get-ssl", "print the SSL/TLS configuration", 30]],
    },
    {
      name: "del-ssl",
      handler: delSsl,
      args: [0, 0],
      usage: "",
      help: [["del-ssl", "delete the SSL/TLS configuration", 30]],
    },
    {
      name: "set-ssl",
      handler: setSsl,
      args: [3, 6],
      usage: "!PRIVATE-KEY !CERTIFICATE !CA-CERT ?SSL-PROTOS !?SSL-CIPHERS !?SSL-CIPHERSUITES",
      options: ["--bootstrap"],
      help: [
        "set-ssl PRIV-KEY CERT CA-CERT [SSL-PROTOS [SSL-CIPHERS [SSL-CIPHERSUITES]]] set the SSL/TLS configuration",
      ],
    },
  ],
};

/** Schema-independent commands (ovs-vsctl(8), "Database Commands"). */
export const databaseCommands: CommandGroup = {
  heading: "Database commands",
  commands: [
    {
      name: "list",
      handler: list,
      args: [1, UNLIMITED_ARGS],
      usage: "!TABLE *RECORD",
      options: ["--if-exists", "--columns="],
      readOnly: true,
      help: [["list TBL [REC]", "list RECord (or all records) in TBL", 30]],
    },
    {
      name: "find",
      handler: find,
      args: [1, UNLIMITED_ARGS],
      usage: "!TABLE *COLUMN?:KEY=VALUE",
      options: ["--columns="],
      readOnly: true,
      help: [["find TBL CONDITION...", "list records satisfying CONDITION in TBL", 30]],
    },
    {
      name: "get",
      handler: get,
      args: [2, UNLIMITED_ARGS],
      usage: "!TABLE !RECORD *COLUMN?:KEY",
      options: ["--if-exists", "--id="],
      readOnly: true,
      help: [["get TBL REC COL[:KEY]", "print values of COLumns in RECord in TBL", 30]],
    },
    {
      name: "set",
      handler: set,
      args: [3, UNLIMITED_ARGS],
      usage: "!TABLE !RECORD +COLUMN?:KEY=VALUE",
      options: ["--if-exists"],
      help: [["set TBL REC COL[:KEY]=VALUE", "set COLumn values in RECord in TBL", 30]],
    },
    {
      name: "add",
      handler: add,
      args: [4, UNLIMITED_ARGS],
      usage: "!TABLE !RECORD !COLUMN +?KEY=VALUE",
      options: ["--if-exists"],
      help: [["add TBL REC COL [KEY=]VALUE", "add (KEY=)VALUE to COLumn in RECord in TBL", 30]],
    },
    {
      name: "remove",
      handler: remove,
      args: [4, UNLIMITED_ARGS],
      usage: "!TABLE !RECORD !COLUMN +KEY|VALUE|KEY=VALUE",
      options: ["--if-exists"],
      help: [["remove TBL REC COL [KEY=]VALUE", "remove (KEY=)VALUE from COLumn", 34]],
    },
    {
      name: "clear",
      handler: clear,
      args: [3, UNLIMITED_ARGS],
      usage: "!TABLE !RECORD +COLUMN",
      options: ["--if-exists"],
      help: [["clear TBL REC COL", "clear values from COLumn in RECord in TBL", 30]],
    },
    {
      name: "create",
      handler: create,
      args: [2, UNLIMITED_ARGS],
      usage: "!TABLE +COLUMN?:KEY=VALUE",
      options: ["--id="],
      help: [["create TBL COL[:KEY]=VALUE", "create and initialize new record", 30]],
    },
    {
      name: "destroy",
      handler: destroy,
      args: [1, UNLIMITED_ARGS],
      usage: "!TABLE *RECORD",
      options: ["--if-exists", "--all"],
      help: [["destroy TBL REC", "delete RECord from TBL", 30]],
    },
    {
      name: "wait-until",
      handler: waitUntil,
      args: [2, UNLIMITED_ARGS],
      usage: "!TABLE !RECORD *COLUMN?:KEY=VALUE",
      readOnly: true,
      help: [["wait-until TBL REC [COL[:KEY]=VALUE]", "wait until condition is true", 40]],
    },
    // The `comment` command needs no handler, because the whole command line is always recorded as the
    // transaction comment.
    { name: "comment", args: [0, UNLIMITED_ARGS], usage: "*ARG", readOnly: true },
  ],
};
