import { readFileSync } from "node:fs";
import type { OvsSchema } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { SCHEMAS } from "#core/model/tables/databases";
import { COLUMN_CLASSES, classifySetting } from "#core/schema/forwarding-settings";

const STORED_COLUMNS = readFileSync("test/harness/schemas/columns.txt", "utf8").split("\n");

/** The tables whose rows can decide how a packet is forwarded. */
const TRACED_TABLES = {
  nb: [
    "ACL",
    "Address_Set",
    "BFD",
    "Gateway_Chassis",
    "HA_Chassis",
    "HA_Chassis_Group",
    "Load_Balancer",
    "Load_Balancer_Group",
    "Load_Balancer_Health_Check",
    "Logical_Router",
    "Logical_Router_Policy",
    "Logical_Router_Port",
    "Logical_Router_Static_Route",
    "Logical_Switch",
    "Logical_Switch_Port",
    "NAT",
    "NB_Global",
    "Port_Group",
    "QoS",
  ],
  sb: [
    "Address_Set",
    "Chassis",
    "Datapath_Binding",
    "Encap",
    "Learned_Route",
    "MAC_Binding",
    "Port_Binding",
    "Service_Monitor",
    "Static_MAC_Binding",
  ],
};

const TABLES = (["nb", "sb"] as const).flatMap((database) => {
  const installed: OvsSchema = JSON.parse(readFileSync(`${OVN_DATA_DIR}/ovn-${database}.ovsschema`, "utf8"));
  const declared: OvsSchema = SCHEMAS[database];
  return TRACED_TABLES[database].map((table) => {
    const key = `${database}.${table}`;
    const stored = STORED_COLUMNS.flatMap((line) =>
      line.startsWith(`${key} `) ? line.slice(key.length + 1) : [],
    );
    const columns = [...stored, ...Object.keys(installed.tables[table]?.columns ?? {})];
    return { key, columns, read: Object.keys(declared.tables[table]?.columns ?? {}) };
  });
});

test.each(TABLES)(
  "every column of $key is classified, and the unsupported ones are read",
  ({ key, columns, read }) => {
    const listColumns = (kind: string | undefined) =>
      columns.filter((column) => classifySetting(COLUMN_CLASSES[key], column) === kind);
    expect(columns).not.toEqual([]);
    expect(listColumns(undefined)).toEqual([]);
    expect(read).toEqual(expect.arrayContaining(listColumns("unsupported")));
  },
);
