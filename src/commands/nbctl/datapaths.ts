/** `ts-add`, `ts-del` and `ts-list`, and the matching `tr-` commands for transit routers. */

import type { CommandHandler, PrerequisiteContext } from "../ctl/command/index.ts";
import { getColumnText, monitorTable, sortRowsBy } from "../ctl/lookup/index.ts";
import { CommandError } from "../shared/index.ts";
import { findRowToDelete, monitorByNameOrUuid, requireTable } from "./row-lookup.ts";

const TABLES = { switch: "Transit_Switch", router: "Transit_Router" } as const;

type DatapathKind = keyof typeof TABLES;

export function createAddHandler(kind: DatapathKind): CommandHandler {
  const table = TABLES[kind];
  return {
    prerequisites: (context) => monitorDatapath(context, kind),
    run: ({ args, options, txn }) => {
      const [name = ""] = args;
      const [row] = txn.find(table, "name", name);
      if (row !== undefined) {
        if (options.has("may-exist")) return txn.verify(table, row._uuid, ["name"]);
        throw new CommandError(`${name}: a transit ${kind} with this name already exists`);
      }
      txn.insert(table, { name });
    },
  };
}

/** When the row is deleted, the server garbage-collects its ports. */
export function createDeleteHandler(kind: DatapathKind): CommandHandler {
  const table = TABLES[kind];
  return {
    prerequisites: (context) => monitorDatapath(context, kind),
    run: (context) => {
      const row = findRowToDelete(context, table, kind);
      if (row !== undefined) context.txn.delete(table, row._uuid);
    },
  };
}

/**
 * Creates the handler for `ts-list` or `tr-list`. The handler prints nothing if the server's schema lacks the
 * table.
 */
export function createListHandler(kind: DatapathKind): CommandHandler {
  const table = TABLES[kind];
  return {
    prerequisites: (context) => monitorTable(context, table, ["name"]),
    run: ({ txn, print }) => {
      for (const row of sortRowsBy("name", txn.rows(table)))
        print(`${row._uuid} (${getColumnText(row, "name")})\n`);
    },
  };
}

/** Monitors the switch or router that the command's argument names. */
function monitorDatapath(context: PrerequisiteContext, kind: DatapathKind): void {
  if (kind === "router") requireTable(context, TABLES.router);
  monitorByNameOrUuid(context, TABLES[kind], context.args[0] ?? "");
}
