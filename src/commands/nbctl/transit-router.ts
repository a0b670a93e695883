/** `tr-add`, `tr-del`, `tr-list`. */

import type { Behaviour, Behaviours, NeedsContext } from "../ctl/command/index.ts";
import { getColumnText, monitorTable, sortRowsBy } from "../ctl/lookup/index.ts";
import { CommandError } from "../shared/index.ts";
import { findByNameOrUuid, notFoundError, requireTable } from "./row-lookup.ts";

const TABLE = "Transit_Router";

const trAdd: Behaviour = {
  needs: monitorRouters,
  run: ({ args, options, txn }) => {
    const [name = ""] = args;
    const [row] = txn.find(TABLE, "name", name);
    if (row !== undefined) {
      if (options.has("may-exist")) return txn.verify(TABLE, row._uuid, ["name"]);
      throw new CommandError(`${name}: a transit router with this name already exists`);
    }
    txn.insert(TABLE, { name });
  },
};

/** The server deletes the ports with their router, as nothing refers to them any more. */
const trDel: Behaviour = {
  needs: monitorRouters,
  run: (context) => {
    const { args, options, txn } = context;
    const [id = ""] = args;
    const row = findByNameOrUuid(context, TABLE, id);
    if (row !== undefined) {
      txn.verify(TABLE, row._uuid, ["name"]);
      txn.delete(TABLE, row._uuid);
    } else if (!options.has("if-exists")) {
      throw notFoundError("router", id);
    }
  },
};

/** On a server without transit routers there are none. */
const trList: Behaviour = {
  needs: (context) => monitorTable(context, TABLE, ["name"]),
  run: ({ txn, print }) => {
    for (const row of sortRowsBy("name", txn.rows(TABLE)))
      print(`${row._uuid} (${getColumnText(row, "name")})\n`);
  },
};

function monitorRouters(context: NeedsContext): void {
  requireTable(context, TABLE);
  monitorTable(context, TABLE, ["name"]);
}

export const handlers: Behaviours = { "tr-add": trAdd, "tr-del": trDel, "tr-list": trList };
