// The conventions that every ovn-icctl subcommand follows: help, option names and exit statuses.
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { describe, expect, test } from "vitest";
import { EXAMPLES } from "#commands/icctl/examples";
import { createProgram } from "#commands/icctl/program";
import { loadCommanderSubcommands, SUBCOMMANDS } from "#commands/icctl/subcommands";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  ROOT,
  runOvnIc,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { startTwoSyncedZones } from "#test/harness/zones/zones";

function flatten(command: Command, path = command.name()): (readonly [string, Command])[] {
  return [[path, command], ...command.commands.flatMap((child) => flatten(child, `${path} ${child.name()}`))];
}

const COMMANDS = (await loadCommanderSubcommands()).flatMap((command) => flatten(command));
const OPTIONS = COMMANDS.flatMap(([path, { options }]) => options.map((option) => ({ path, option })));
const run = (...args: string[]) => runProgram([...OVN_ICCTL_COMMAND, ...args]);

/** Parses a command line without running its action. Throws on a usage error. */
async function parse(words: readonly string[]): Promise<void> {
  const program = await createProgram(SUBCOMMANDS[words[0] ?? ""]);
  for (const [, command] of flatten(program).slice(1)) command.exitOverride().action(() => {});
  await program.parseAsync(words, { from: "user" });
}

describe("help", () => {
  test("--help lists every subcommand in four groups within 80 columns", async () => {
    const { stdout, status } = await run("--help");
    expect(status).toBe(0);
    expect(stdout.match(/^\w+(?=:$)/gm)).toEqual(["Inspect", "Troubleshoot", "Change", "Run"]);
    for (const name of Object.keys(SUBCOMMANDS)) expect(stdout).toMatch(new RegExp(`^  ${name} +[A-Z]`, "m"));
    expect(stdout).not.toMatch(/^.{81}/m);
  });

  test.each([[[]], [["--pidfile"]]])("ovn-icctl %j fails instead of starting the daemon", async (args) => {
    expect(await run(...args)).toMatchObject({ status: 1, stdout: "" });
  });

  test("help connection lists the options that the subcommands' help omits", async () => {
    const { stdout } = await run("help", "connection");
    for (const { option } of OPTIONS) if (option.hidden) expect(stdout).toContain(option.flags);
  });

  test("--version prints the program name and the version", async () => {
    expect((await run("--version")).stdout).toMatch(/^ovn-icctl \d/);
  });

  test.each(["status", "az", "az drain"])("help %s prints the same text as --help", async (path) => {
    const words = path.split(" ");
    expect(await run("help", ...words)).toEqual(await run(...words, "--help"));
  });

  test.each(COMMANDS)("%s has a summary, two valid examples and a manual page", async (path, command) => {
    const words = path.split(" ");
    const { stdout, status } = await run(...words, "--help");
    expect(status).toBe(0);
    expect(stdout.split("\n")[2]).toBe(command.description());
    const texts = [command, ...command.registeredArguments, ...command.options].map((item) =>
      typeof item.description === "string" ? item.description : item.description(),
    );
    for (const text of texts) expect(text).toMatch(/^[A-Z]/);
    expect(stdout).not.toContain("--private-key");
    expect(stdout.includes("ovn-icctl help connection")).toBe(command.options.some(({ hidden }) => hidden));
    expect(existsSync(join(ROOT, `man/ovn-icctl-${words[0]}.8`))).toBe(true);
    expect(EXAMPLES[path]).toHaveLength(2);
    for (const example of EXAMPLES[path] ?? []) {
      expect(stdout).toContain(`\n  ovn-icctl ${example}\n`);
      await parse(example.replace(/ > .*/, "").split(" "));
    }
  });
});

describe("options", () => {
  test("an option has the same short form and placeholder in every subcommand", () => {
    // A plural placeholder marks a list of the same kind of value.
    const flags = [...new Set(OPTIONS.map(({ option }) => option.flags.replace(/S>$/, ">")))];
    const names = flags.map((text) => /--[\w-]+/.exec(text)?.[0]);
    expect(names.filter((name, i) => names.indexOf(name) !== i)).toEqual([]);
  });

  test("only the az subcommands take a zone as an argument instead of --zone", () => {
    for (const [path, { registeredArguments }] of COMMANDS)
      if (registeredArguments.some((argument) => argument.name() === "ZONE")) expect(path).toMatch(/^az /);
  });

  test("route list --state accepts commas and rejects an unknown state", async () => {
    await parse(["route", "list", "--state=learned,filtered"]);
    expect(await run("route", "list", "--state=learned,lost")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("Allowed choices are advertised, "),
    });
  });

  test.each([
    ["--force", /even if/],
    ["--overwrite", /[Rr]eplace an existing file/],
    ["--dry-run", /without \w+.*exit 2/],
    ["--yes", /confirmation/],
    ["--json", /^Print JSON/],
    ["--timeout", /0 disables it/],
  ])("%s has one meaning", (name, meaning) => {
    for (const { path, option } of OPTIONS)
      if (option.long === name) expect(option.description, path).toMatch(meaning);
  });

  test.each(OPTIONS.filter(({ option }) => option.long === "--zone"))(
    "$path --zone is repeatable and accepts commas",
    ({ option }) => {
      const parsed = option.parseArg?.("c", option.parseArg<unknown>("a,b", undefined));
      expect(JSON.stringify(parsed)).toContain('["a","b","c"]');
    },
  );
});

describe("exit status", () => {
  test("an unknown zone or router exits 1 with a suggestion", async () => {
    const sandbox = await startTwoSyncedZones();
    for (const [line, suggestion] of [
      ["status --zone azz1", "az1"],
      ["topology --zone az2,azz1", "az1"],
      ["route list --zone azz1", "az1"],
      ["gateway list --zone azz1", "az1"],
      ["route explain 10.0.0.0/8 --to azz1", "az1"],
      ["route explain 10.0.0.0/8 --to az1/lrr1", "lr1"],
      ["trace azz1/lr1 az2/lr1", "az1"],
      ["watch --zone azz1", "az1"],
      ["sync --zone azz1", "az1"],
      ["wait --all --except azz1", "az1"],
      ["az list --zone azz1", "az1"],
      ["az safe-to-remove azz1", "az1"],
      ["az undrain azz1 -y", "az1"],
      ["attach azz1/lr1 ts1 -y", "az1"],
    ] as const) {
      const { status, stderr } = await runOvnIc(sandbox, ...line.split(" "));
      expect(status, line).toBe(1);
      expect(stderr, line).toMatch(/^ovn-icctl [a-z -]+: unknown (zone|router) "/);
      expect(stderr, line).toContain(`\nhint: did you mean "${suggestion}"?`);
    }
  });

  test("an unreadable zone is named on standard error, and only a complete trace exits 0", async () => {
    const sandbox = await startTwoSyncedZones();
    const file = join(createTempDirectory(), "before.snap");
    await runOvnIc(sandbox, "snapshot", "save", file);
    await sandbox.processes.get("az2/nb")?.stop();
    for (const line of [
      "status --fail-on=never",
      "doctor --fail-on=never",
      "topology",
      "az list",
      "route list",
      "gateway list --fail-on=never",
      "route explain 10.0.1.0/24 --fail-on=never",
      "trace az1/lr1 az2/lr1 --fail-on=never",
      "export",
      `snapshot diff ${file}`,
      `snapshot save ${file} --overwrite`,
      `gather ${file} --overwrite`,
    ]) {
      const { status, stderr } = await runOvnIc(sandbox, ...line.split(" "));
      expect({ line, status, stderr }).toEqual({ line, status: 1, stderr: expect.stringContaining("az2") });
    }
    expect(await runOvnIc(sandbox, "trace", "az1/lr1", "az1/lr1")).toMatchObject({
      status: 0,
      stderr: expect.stringContaining("az2"),
    });
  });
});
