import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { METRICS } from "#commands/controller/metrics";
import { TLS_OPTIONS } from "#commands/shared/index";
import { readConfig } from "#core/connection/config-file";
import { formatManPages } from "#scripts/man/man-pages";
import { DetachedDaemon, OVN_IC_COMMAND, ROOT, runProgram } from "#test/harness/programs/ic-daemon";

const page = join(ROOT, "man/ovn-ic.8");
/** Handwritten pages for file formats. */
const FORMATS = ["ovn-ic-config.5", "ovn-ic-snapshot.5"];
let text = "";

beforeAll(async () => {
  const { stdout } = await runProgram(["mandoc", "-Tutf8", "-Owidth=900", page]);
  // Remove overstrike formatting: mandoc prints a bold letter twice, and an underlined letter on top of an
  // underscore.
  text = stdout
    .split("\b")
    .map((part, index, parts) => (index < parts.length - 1 ? part.slice(0, -1) : part))
    .join("");
});

test("the ovn-ic pages match npm run generate, are valid mdoc and are packaged", async () => {
  const written = FORMATS.map((name) => [name, readFileSync(join(ROOT, "man", name), "utf8")] as const);
  const pages = [...(await formatManPages(ROOT)), ...written];
  const { man } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  expect([...man].sort()).toEqual(pages.map(([name]) => `./man/${name}`).sort());
  for (const [name, expected] of pages) {
    const file = join(ROOT, "man", name);
    expect(readFileSync(file, "utf8"), name).toBe(expected);
    const { stdout } = spawnSync("mandoc", ["-Tlint", file], { encoding: "utf8" });
    // Ignore warnings about referenced manual pages, which may not be installed.
    const problems = stdout
      .split("\n")
      .filter((line) => line !== "" && !/referenced manual|mandoc\.db/.test(line));
    expect(problems).toEqual([]);
  }
});

test("ovn-ic-config(5) has a valid example and lists every TLS setting", () => {
  const source = readFileSync(join(ROOT, "man/ovn-ic-config.5"), "utf8");
  const [, example = ""] = /^\.Bd -literal[^\n]*\n(.*?)^\.Ed$/ms.exec(source) ?? [];
  const file = join(mkdtempSync(join(tmpdir(), "config-")), "config.toml");
  onTestFinished(() => rmSync(dirname(file), { recursive: true }));
  writeFileSync(file, example);
  const { zones } = readConfig(file, true);
  expect(zones.get("az2")?.nb?.tls).toMatchObject({
    certificate: "/etc/ovn/az2-cert.pem",
    caCert: "/etc/ovn/ca.pem",
  });
  for (const { name } of TLS_OPTIONS) expect(source).toContain(name);
});

test("ovn-ic(8) lists the options of the daemon", async () => {
  for (const [words, pattern] of [
    [["--options"], /^--?[A-Za-z-]+/gm],
    [["--help"], /^ +(?:-\w, )?--?[A-Za-z][a-z-]*/gm],
  ] as const) {
    const { stdout } = await runProgram([...OVN_IC_COMMAND, ...words]);
    const options = [...stdout.matchAll(pattern)].flatMap(
      ([found]) => found.match(/--?[A-Za-z][a-z-]*/g) ?? [],
    );
    expect(options.length).toBeGreaterThan(5);
    const missing = options.filter(
      (option) =>
        !["-vSPEC", "-h", "--help"].includes(option.slice(0, 6)) &&
        !new RegExp(`(?<![\\w-])${option}(?![\\w-])`).test(text),
    );
    expect(missing, words.join(" ")).toEqual([]);
  }
});

test("ovn-ic(8) lists the commands of the control socket and the metrics", async () => {
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { args: ["-vconsole:off"] });
  const { stdout } = await daemon.appctl("list-commands");
  const lines = text.split("\n").map((line) => line.trim());
  for (const line of stdout.trimEnd().split("\n").slice(1)) {
    const name = line.trim().split(" ")[0] ?? "";
    expect(
      lines.some((pageLine) => pageLine === name || pageLine.startsWith(`${name} `)),
      name,
    ).toBe(true);
  }
  for (const name of Object.keys(METRICS))
    expect(
      lines.some((pageLine) => pageLine.startsWith(name)),
      name,
    ).toBe(true);
});
