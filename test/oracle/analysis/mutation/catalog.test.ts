import { expect, test } from "vitest";
import type { SettingClasses } from "#core/schema/forwarding-settings";
import { COLUMN_CLASSES, OPTION_CLASSES, splitNames } from "#core/schema/forwarding-settings";
import { MUTATIONS, UNMUTATED_SETTINGS } from "./catalog.ts";

const listRelevantNames = ({ modelled, unsupported }: SettingClasses) => [
  ...splitNames(modelled),
  ...splitNames(unsupported),
];

const RELEVANT_SETTINGS = [
  ...Object.entries(COLUMN_CLASSES).flatMap(([table, classes]) =>
    listRelevantNames(classes).map((column) => `${table}.${column}`),
  ),
  ...Object.entries(OPTION_CLASSES).flatMap(([table, classes]) => {
    const column = table === "Logical_Switch" ? "other_config" : "options";
    return listRelevantNames(classes).map((key) => `nb.${table}.${column}:${key}`);
  }),
];
const EXEMPTIONS = Object.values(UNMUTATED_SETTINGS).flat();

/** Checks whether a name, which can end with `*`, covers a setting. A map column covers its keys. */
function covers(name: string, setting: string): boolean {
  return name.endsWith("*") ? setting.startsWith(name.slice(0, -1)) : `${setting}:`.startsWith(`${name}:`);
}

test("each forwarding-relevant setting has a mutation or a stated reason", () => {
  const missing = RELEVANT_SETTINGS.filter(
    (name) =>
      !MUTATIONS.some(({ setting }) => covers(name, setting)) &&
      !EXEMPTIONS.some((exemption) => covers(exemption, name)),
  );
  expect(missing).toEqual([]);
});

test("each stated reason applies to a forwarding-relevant setting", () => {
  expect(
    EXEMPTIONS.filter((exemption) => !RELEVANT_SETTINGS.some((name) => covers(exemption, name))),
  ).toEqual([]);
});
