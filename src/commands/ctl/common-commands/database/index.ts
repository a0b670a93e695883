/** Handlers for the generic database commands. */
export { add, clear, remove } from "./add-remove.ts";
export { create, destroy } from "./create-destroy.ts";
export { get } from "./get.ts";
export { find, list } from "./list.ts";
export { applySetting, monitorSettingColumns, set } from "./set.ts";
export { waitUntil } from "./wait-until.ts";
