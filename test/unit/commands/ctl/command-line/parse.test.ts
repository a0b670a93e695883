import { describe, expect, test } from "vitest";
import type { Command } from "#commands/ctl/command/command";
import { parseCommands } from "#commands/ctl/command-line/parse-commands";
import { parseGlobalOptions } from "#commands/ctl/command-line/parse-options";
import { nbctl } from "#commands/nbctl/program";
import type { OptionSpec } from "#commands/shared/getopt";
import { readOptions } from "#commands/shared/getopt";

const specs: readonly OptionSpec[] = [
  { name: "timeout", short: "t", value: "required" },
  { name: "format", short: "f", value: "required" },
  { name: "verbose", short: "v", value: "optional" },
  { name: "version", short: "V", value: "none" },
  { name: "pretty", value: "none" },
];

function read(...args: string[]) {
  const found: [string, string | null][] = [];
  const options = readOptions(args, specs);
  for (;;) {
    const step = options.next();
    if (step.done) return { found, rest: args.slice(step.value) };
    found.push([step.value.spec.name, step.value.value]);
  }
}

describe("options", () => {
  test.each<[string, string[], [string, string | null][], string[]]>([
    [
      "parses long options with and without =",
      ["--timeout=5", "--format", "csv", "x"],
      [
        ["timeout", "5"],
        ["format", "csv"],
      ],
      ["x"],
    ],
    [
      "parses abbreviated options",
      ["--time=5", "--pre"],
      [
        ["timeout", "5"],
        ["pretty", null],
      ],
      [],
    ],
    [
      "parses combined short options",
      ["-Vfcsv", "-t", "5"],
      [
        ["version", null],
        ["format", "csv"],
        ["timeout", "5"],
      ],
      [],
    ],
    [
      "accepts optional values only when attached",
      ["-v", "-vinfo", "--verbose", "x"],
      [
        ["verbose", null],
        ["verbose", "info"],
        ["verbose", null],
      ],
      ["x"],
    ],
    ["-- ends them", ["--pretty", "--", "--pretty"], [["pretty", null]], ["--pretty"]],
    ["stops at the first non-option", ["x", "--pretty"], [], ["x", "--pretty"]],
    ["treats a lone dash as a non-option", ["-", "--pretty"], [], ["-", "--pretty"]],
    [
      "accepts empty values",
      ["--timeout=", "-f", ""],
      [
        ["timeout", ""],
        ["format", ""],
      ],
      [],
    ],
  ])("%s", (_, args, found, rest) => {
    expect(read(...args)).toEqual({ found, rest });
  });

  test.each([
    [["--foo=1"], "unrecognized option '--foo=1'"],
    [["--ver"], "option '--ver' is ambiguous; possibilities: '--verbose' '--version'"],
    [["--pretty=1"], "option '--pretty' doesn't allow an argument"],
    [["--timeout"], "option '--timeout' requires an argument"],
    [["-x"], "invalid option -- 'x'"],
    [["-Vt"], "option requires an argument -- 't'"],
  ])("rejects %j", (args, message) => {
    expect(() => read(...args)).toThrow(message);
  });

  test("yields the options that precede an invalid one before throwing", () => {
    const options = readOptions(["-V", "--foo"], specs);
    expect(options.next().value).toMatchObject({ spec: { name: "version" } });
    expect(() => options.next()).toThrow("unrecognized option '--foo'");
  });
});

const commands = new Map<string, Command>(
  nbctl.groups.flatMap((group) => group.commands).map((command) => [command.name, command]),
);

function parse(...words: string[]) {
  const { first, rest } = parseGlobalOptions(words, "icNb", commands.values(), {});
  return parseCommands(rest, commands, first).map(({ command, args, options }) => [
    command.name,
    args,
    [...options],
  ]);
}

describe("command lines", () => {
  test("accepts abbreviated options of the first command among the global options", () => {
    expect(parse("--may", "-t5", "ts-add", "x")).toEqual([["ts-add", ["x"], [["may-exist", null]]]]);
  });

  test("parses the options of later commands after --", () => {
    expect(parse("ts-add", "a", "--", "--may-exist", "ts-add", "b", "--")).toEqual([
      ["ts-add", ["a"], []],
      ["ts-add", ["b"], [["may-exist", null]]],
    ]);
  });

  test("treats words after the command name as arguments", () => {
    expect(parse("ts-add", "-1")).toEqual([["ts-add", ["-1"], []]]);
  });
});

describe("settings", () => {
  const settings = (environment: Record<string, string>, ...words: string[]) =>
    parseGlobalOptions(words, "icNb", commands.values(), environment).settings;

  test("uses defaults without options or environment variables", () => {
    expect(settings({})).toMatchObject({
      remote: "unix:/var/run/ovn/ovn_ic_nb_db.sock",
      leaderOnly: true,
      timeout: 0,
      style: { format: "list", cellFormat: null, headings: true },
    });
  });

  test.each(["5m", "-1", "1.5", "0x1", "1 ", "4294967297", ""])("ignores OVS_CTL_TIMEOUT=%j", (value) => {
    expect(settings({ OVS_CTL_TIMEOUT: value })).toMatchObject({ timeout: 0 });
  });

  test("options override the environment", () => {
    const environment = { OVN_IC_NB_DB: "tcp:1.2.3.4:6645", OVS_CTL_TIMEOUT: "7" };
    expect(settings(environment)).toMatchObject({ remote: "tcp:1.2.3.4:6645", timeout: 7 });
    expect(settings(environment, "--db=unix:/x", "-t3", "--no-leader-only")).toMatchObject({
      remote: "unix:/x",
      timeout: 3,
      leaderOnly: false,
    });
    expect(settings({ OVN_RUNDIR: "/run/x" }).remote).toBe("unix:/run/x/ovn_ic_nb_db.sock");
  });

  test("maps TLS flags to client options", () => {
    const tls = settings(
      {},
      "-p",
      "k",
      "-c",
      "c",
      "-C",
      "ca",
      "--bootstrap-ca-cert=b",
      "--ssl-server-name=s",
      "--ssl-check-name",
    ).tls;
    expect(tls).toEqual({
      privateKey: "k",
      certificate: "c",
      caCert: "ca",
      bootstrapCaCert: "b",
      serverName: "s",
      checkName: true,
    });
  });
});
