import { parseSchema } from "ovsdb-client-ts";
import { describe, expect, test } from "vitest";
import type { Program } from "#commands/ctl/command/command";
import { formatProgramInfo as describeProgram } from "#commands/ctl/command-line/help";
import { parseCommands } from "#commands/ctl/command-line/parse-commands";
import { parseGlobalOptions } from "#commands/ctl/command-line/parse-options";
import { collectPrerequisites } from "#commands/ctl/run/prerequisites";
import { nbctl } from "#commands/nbctl/program";
import { sbctl } from "#commands/sbctl/program";
import { Logger } from "#daemon/logger";

describe.each([nbctl, sbctl])("$name", (program: Program) => {
  test("only no-op commands lack a handler", () => {
    const commands = program.groups.flatMap((group) => group.commands);
    const idle = commands.filter(({ handler }) => handler?.run === undefined).map(({ name }) => name);
    expect(idle).toEqual(["init", "comment"]);
  });

  test("the declared schema details match the bundled schema", async () => {
    const schema = parseSchema(await program.loadSchema());
    expect(schema.version).toBe(program.schemaVersion);
    expect(schema.name).toBe(program.databaseName);
    const singletons = [...schema.tables.values()].map(({ name, maxRows }) => [name, maxRows === 1]);
    expect([...program.tables].sort()).toEqual(singletons.sort());
    for (const [table, columns] of Object.entries(program.recordNames)) {
      for (const column of columns) expect(schema.tables.get(table)?.columns.has(column)).toBe(true);
    }
  });

  test("--help lists the documented commands, and --commands lists all", () => {
    const help = describeProgram(program, "help", {});
    const commands = describeProgram(program, "commands", {});
    for (const { name, help: lines } of program.groups.flatMap((group) => group.commands)) {
      expect(commands).toContain(`,${name},`);
      if (lines !== undefined) expect(help).toMatch(new RegExp(`^  ${name}( |$)`, "m"));
    }
  });
});

test("--help lines are aligned as in OVN's utilities", () => {
  const help = describeProgram(nbctl, "help", {});
  for (const line of [
    "ovn-ic-nbctl: OVN interconnection northbound DB management utility",
    "  init                       initialize the database",
    "  ts-add SWITCH              create a transit switch named SWITCH",
    "  trp-add ROUTER PORT MAC [NETWORK]...[chassis=CHASSIS]",
    "                             add a transit router PORT",
    "  get-ssl                     print the SSL/TLS configuration",
    "  remove TBL REC COL [KEY=]VALUE  remove (KEY=)VALUE from COLumn",
    "  wait-until TBL REC [COL[:KEY]=VALUE]  wait until condition is true",
    "                              (default: unix:/var/run/ovn/ovn_ic_nb_db.sock)",
  ]) {
    expect(help.split("\n")).toContain(line);
  }
  expect(describeProgram(nbctl, "commands", {}).split("\n")).toContain(
    "[--if-exists] [--columns=] ,list,!TABLE *RECORD",
  );
});

test("ovn-ic-sbctl show does not monitor routes", async () => {
  const commands = new Map(
    sbctl.groups.flatMap((group) => group.commands).map((command) => [command.name, command]),
  );
  const parsed = parseCommands(["show"], commands, new Map());
  const { settings } = parseGlobalOptions([], "icSb", commands.values(), {});
  const log = new Logger({ program: "test", levels: settings.logLevels });
  const line = { program: sbctl, log, settings, commands: parsed };
  const needs = collectPrerequisites(line, parseSchema(await sbctl.loadSchema()));
  expect([...needs.keys()].sort()).toEqual(
    ["IC_SB_Global", "Availability_Zone", "Gateway", "Encap", "Port_Binding"].sort(),
  );
  expect(needs.get("Port_Binding")?.columns.has("external_ids")).toBe(false);
});
