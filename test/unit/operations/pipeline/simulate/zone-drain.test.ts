import { MemoryDatabase } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import { DRAINED_OPTION } from "#core/schema/keys/index";
import { setZoneDrained } from "#operations/pipeline/simulate/zone-drain";

const [ADVERTISE, SAVED] = ["ic-route-adv", DRAINED_OPTION.name];

test.each<[string, Record<string, string>, Record<string, string>]>([
  ["drain", { [ADVERTISE]: "true" }, { [ADVERTISE]: "false", [SAVED]: "true" }],
  ["drain", {}, { [ADVERTISE]: "false", [SAVED]: "" }],
  ["drain", { [ADVERTISE]: "false", [SAVED]: "true" }, { [ADVERTISE]: "false", [SAVED]: "true" }],
  ["undrain", { [ADVERTISE]: "false", [SAVED]: "true" }, { [ADVERTISE]: "true" }],
  ["undrain", { [ADVERTISE]: "false", [SAVED]: "" }, {}],
  ["undrain", { [ADVERTISE]: "true", [SAVED]: "" }, { [ADVERTISE]: "true" }],
  ["undrain", { [ADVERTISE]: "true" }, { [ADVERTISE]: "true" }],
  ["undrain", { [ADVERTISE]: "false" }, { [ADVERTISE]: "false" }],
])("a zone's %s changes the options %j to %j", async (action, options, expected) => {
  const nb = new MemoryDatabase(SCHEMAS.nb);
  const setup = nb.transaction();
  setup.insert("NB_Global", { options });
  await setup.commit();
  const txn = nb.transaction();
  setZoneDrained(txn, action === "undrain");
  await txn.commit();
  expect([...nb.table("NB_Global")].map((row) => Object.fromEntries(row.options))).toEqual([expected]);
});
