import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { formatManPages } from "#scripts/man/man-pages";
import { formatArguments } from "#scripts/man/synopsis";
import { programCommand } from "#test/harness/programs/built-programs";

const root = join(import.meta.dirname, "../../..");
const pages = await formatManPages(root);

function output(program: string, ...args: string[]): string {
  const { stdout, status, stderr } = spawnSync(program, args, { encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  return stdout;
}

describe.each(["ovn-ic-nbctl", "ovn-ic-sbctl"] as const)("%s(8)", (program) => {
  const page = join(root, "man", `${program}.8`);
  const says = (option: string) => output(...programCommand(program), option);

  test("matches the output of npm run generate", () => {
    expect(readFileSync(page, "utf8")).toBe(pages.get(`${program}.8`));
  });

  test("is valid mdoc", () => {
    const { stdout } = spawnSync("mandoc", ["-Tlint", page], { encoding: "utf8" });
    // Ignore warnings about referenced manual pages, which may not be installed.
    expect(stdout.split("\n").filter((line) => line !== "" && !line.includes("referenced manual"))).toEqual(
      [],
    );
  });

  /** Renders the page without line wrapping. */
  function rendered(): string[] {
    return (
      output("mandoc", "-Tutf8", "-Owidth=900", page)
        .split("\b")
        // Remove overstrike formatting: mandoc prints a bold letter twice, and an underlined letter on top of
        // an underscore.
        .map((part, index, parts) => (index < parts.length - 1 ? part.slice(0, -1) : part))
        .join("")
        .split("\n")
        .map((line) => line.trim())
    );
  }

  test("lists the commands that --commands lists, with their options and arguments", () => {
    const lines = rendered();
    for (const line of says("--commands").trimEnd().split("\n")) {
      const [, options = "", name = "", usage = ""] = /^(.*?),([^,]+),(.*)$/.exec(line) ?? [];
      const entries = lines.filter((pageLine) =>
        new RegExp(`^(\\[--\\S+\\] )*${name}(?= |$)`).test(pageLine),
      );
      // The arguments of trp-add cannot be expressed in the notation that the command table uses.
      const args = name === "trp-add" ? "ROUTER PORT MAC [NETWORK]..." : formatArguments(usage);
      const words = options.match(/--[a-z-]+/g) ?? [];
      const complete = entries.filter(
        (entry) =>
          words.every((word) => entry.includes(`[${word}`)) && entry.includes(`${name} ${args}`.trimEnd()),
      );
      expect(complete, `the entry for ${line} among ${entries.join("; ")}`).toHaveLength(1);
    }
  });

  test("lists the options that --options and --help list", () => {
    const text = rendered().join("\n");
    const listed = [...says("--options").matchAll(/^--?[A-Za-z-]+/gm)].map(([option]) => option);
    const helped = [...says("--help").matchAll(/(?<![\w"[=-])--?[A-Za-z][a-z-]*/g)].map(([option]) => option);
    const options = new Set([...listed, ...helped]);
    options.delete("-vSPEC");
    for (const option of options) expect(text).toMatch(new RegExp(`(?<![\\w-])${option}(?![\\w-])`));
  });

  test("lists no other options, and --help nearly all of them", () => {
    const listed = [...says("--options").matchAll(/^--[a-z-]+/gm)].map(([option]) => option);
    const entry = /^(?:-[A-Za-z][^,]*, )?(--[a-z-]+)/;
    const documented = rendered().flatMap((line) => entry.exec(line)?.[1] ?? []);
    expect([...documented].sort()).toEqual([...listed].sort());
    const help = says("--help");
    const missing = listed.filter((option) => !new RegExp(`${option}(?![a-z-])`).test(help));
    // OVN's programs also omit these options from --help.
    expect(missing.sort()).toEqual(["--commands", "--leader-only", "--max-column-width", "--options"]);
  });

  test("documents the environment variables that the program reads", () => {
    const text = rendered().join("\n");
    const database = program === "ovn-ic-nbctl" ? "NB" : "SB";
    for (const name of [`OVN_IC_${database}_DB`, "OVN_RUNDIR", "OVS_CTL_TIMEOUT"])
      expect(text).toContain(name);
  });
});

test.each([
  ["", ""],
  ["!SWITCH", "SWITCH"],
  ["?AZ", "[AZ]"],
  ["+TARGET", "TARGET..."],
  ["!TABLE *COLUMN?:KEY=VALUE", "TABLE [COLUMN[:KEY]=VALUE]..."],
  ["!TABLE !RECORD !COLUMN +?KEY=VALUE", "TABLE RECORD COLUMN [KEY=]VALUE..."],
  ["!A ?B !?C !?D", "A [B [C [D]]]"],
])("renders the usage %j as %j", (usage, text) => {
  expect(formatArguments(usage)).toBe(text);
});
