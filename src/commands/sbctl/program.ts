/** Definition of ovn-ic-sbctl(8). */
import type { Program } from "../ctl/command/index.ts";
import { connectionCommands, databaseCommands, sslCommands } from "../ctl/common-commands/command-groups.ts";
import { generalCommands } from "./commands.ts";

export const sbctl: Program = {
  name: "ovn-ic-sbctl",
  title: "OVN interconnection southbound DB management utility",
  database: "icSb",
  databaseName: "OVN_IC_Southbound",
  schemaVersion: "2.7.0",
  loadSchema: async () => (await import("#core/schema/ic-sb")).icSb,
  tables: [
    ["IC_SB_Global", true],
    ["Availability_Zone", false],
    ["Gateway", false],
    ["Encap", false],
    ["Datapath_Binding", false],
    ["Port_Binding", false],
    ["Route", false],
    ["Service_Monitor", false],
    ["Address_Set", false],
    ["Connection", false],
    ["SSL", true],
  ],
  globalTable: "IC_SB_Global",
  logModule: "ic_sbctl",
  recordNames: {
    Availability_Zone: ["name"],
    Gateway: ["name"],
    Datapath_Binding: ["transit_switch"],
    Port_Binding: ["logical_port"],
  },
  groups: [generalCommands, connectionCommands, sslCommands, databaseCommands],
};
