/** `ts-add`, `ts-del`, `ts-list`. */

import type { Behaviour, Behaviours, NeedsContext } from "../ctl/command/index.ts";
import { getColumnText, monitorTable, sortRowsBy } from "../ctl/lookup/index.ts";
import { CommandError } from "../shared/index.ts";
import { findByNameOrUuid, notFoundError } from "./row-lookup.ts";

const TABLE = "Transit_Switch";

const tsAdd: Behaviour = {
  needs: monitorSwitches,
  run: ({ args, options, txn }) => {
    const [name = ""] = args;
    const [row] = txn.find(TABLE, "name", name);
    if (row !== undefined) {
      if (options.has("may-exist")) return txn.verify(TABLE, row._uuid, ["name"]);
      throw new CommandError(`${name}: a transit switch with this name already exists`);
    }
    txn.insert(TABLE, { name });
  },
};

const tsDel: Behaviour = {
  needs: monitorSwitches,
  run: (context) => {
    const { args, options, txn } = context;
    const [id = ""] = args;
    const row = findByNameOrUuid(context, TABLE, id);
    if (row !== undefined) {
      txn.verify(TABLE, row._uuid, ["name"]);
      txn.delete(TABLE, row._uuid);
    } else if (!options.has("if-exists")) {
      throw notFoundError("switch", id);
    }
  },
};

const tsList: Behaviour = {
  needs: monitorSwitches,
  run: ({ txn, print }) => {
    for (const row of sortRowsBy("name", txn.rows(TABLE)))
      print(`${row._uuid} (${getColumnText(row, "name")})\n`);
  },
};

function monitorSwitches(context: NeedsContext): void {
  monitorTable(context, TABLE, ["name"]);
}

export const handlers: Behaviours = { "ts-add": tsAdd, "ts-del": tsDel, "ts-list": tsList };
