/** Handlers for the generic database commands. */
import type { CommandHandlers } from "#commands/ctl/command/index";
import { add, clear, remove } from "./add-remove.ts";
import { create, destroy } from "./create-destroy.ts";
import { get } from "./get.ts";
import { find, list } from "./list.ts";
import { set } from "./set.ts";
import { waitUntil } from "./wait-until.ts";

export { applySetting, monitorSettingColumns } from "./set.ts";

export const handlers: CommandHandlers = {
  list,
  find,
  get,
  set,
  add,
  remove,
  clear,
  create,
  destroy,
  "wait-until": waitUntil,
};
