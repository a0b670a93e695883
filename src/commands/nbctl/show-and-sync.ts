import type { CommandHandler } from "../ctl/command/index.ts";
import { getColumnText, monitorTable, sortRowsBy } from "../ctl/lookup/index.ts";
import { formatAtom } from "../shared/datum/index.ts";
import { parseShowFilter } from "./show-filter.ts";

export const show: CommandHandler = {
  prerequisites: (context) => monitorTable(context, "Transit_Switch", ["name"]),
  run: ({ options, schema, txn, print }) => {
    const isShown = parseShowFilter(options.get("filter") ?? "", schema);
    for (const row of sortRowsBy("name", txn.rows("Transit_Switch"))) {
      const line = `Transit_Switch ${formatAtom(getColumnText(row, "name"))}`;
      if (isShown("Transit_Switch", line)) print(`${line}\n`);
    }
  },
};

export const sync: CommandHandler = {
  run: ({ forceIncrement, inform }) => {
    if (!forceIncrement()) inform('"sync" command has no effect without --wait');
  },
};
