import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { joinCtlCommands } from "#test/harness/command-line";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { asLiveResult, maskRemotes } from "#test/harness/programs/source-option";
import { startTestSandbox, startTwoSyncedZones } from "#test/harness/zones/zones";

test("a snapshot gives the same output as live databases and is readable only by its owner", async () => {
  const sandbox = await startTwoSyncedZones();
  const file = join(createTempDirectory(), "a.snap");
  const saved = await runOvnIc(sandbox, "snapshot", "save", file);
  expect(saved).toEqual({
    stdout: expect.stringMatching(/^.*a\.snap: 6 databases, \d+ KiB\n$/),
    stderr: "",
    status: 0,
  });
  expect(statSync(file).mode & 0o777).toBe(0o600);
  for (const args of [[], ["-v"], ["az2"], ["--json"], ["--fail-on=never"], ["--fail-on=info", "az1"]]) {
    const live = await runOvnIc(sandbox, "status", ...args);
    const stored = await runProgram([...OVN_IC_COMMAND, "status", "--from", file, ...args], {
      PATH: process.env["PATH"],
    });
    expect(asLiveResult(stored), args.join(" ")).toEqual(maskRemotes(live));
  }
  expect(parseJsonOutput((await runOvnIc(sandbox, "status", "-v", "--json")).stdout)).toMatchObject({
    version: 1,
    command: "status",
    zones: [
      {
        zone: "az1",
        steps: expect.arrayContaining([expect.objectContaining({ stage: "gateways", state: "healthy" })]),
      },
      { zone: "az2" },
    ],
    ic: { transitSwitches: 1, routes: 2 },
    unavailable: [],
  });
});

test("snapshot diff exits 2 with changes and 0 without", async () => {
  const sandbox = await startTwoSyncedZones();
  const file = join(createTempDirectory(), "a.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  expect(await runOvnIc(sandbox, "snapshot", "diff", file)).toEqual({
    stdout: "No differences.\n",
    stderr: "",
    status: 0,
  });
  await sandbox.run("ovn-ic-nbctl", joinCtlCommands("ts-add ts2", "ts-add ts3"));
  await sandbox.run("ovn-ic-sbctl", ["set", "Port_Binding", "ts1-az1", "gateway=gw1"]);
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "options:ic-route-adv=false"], "az2");
  const { stdout, status } = await runOvnIc(sandbox, "snapshot", "diff", file, "-v");
  expect([stdout, status]).toEqual([
    [
      "az2: option ic-route-adv: true -> false",
      "2 transit switches added",
      "  ts2",
      "  ts3",
      "az1: port ts1-az1 on ts1: no gateway -> gw1",
      "",
    ].join("\n"),
    2,
  ]);
  parseJsonOutput((await runOvnIc(sandbox, "snapshot", "diff", file, "--json")).stdout);
});

test("snapshot never overwrites a file, rejects invalid files and prints stored tables", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  const directory = createTempDirectory();
  const file = join(directory, "a.snap");
  writeFileSync(file, "mine\n");
  const again = await runOvnIc(sandbox, "snapshot", "save", file);
  expect(again).toMatchObject({ status: 1, stdout: "" });
  expect(again.stderr).toBe(
    `ovn-icctl snapshot save: ${file} already exists; use --overwrite to replace it\n`,
  );
  expect(readFileSync(file, "utf8")).toBe("mine\n");
  const none = await runOvnIc(sandbox, "status", "--from", file);
  expect(none).toMatchObject({ status: 1, stdout: "" });
  expect(none.stderr).toMatch(/^ovn-icctl status: .*a\.snap: file is truncated or is not a snapshot: .+\n$/);
  expect(await runOvnIc(sandbox, "snapshot", "save", "--overwrite", file)).toMatchObject({ status: 0 });
  parseJsonOutput((await runOvnIc(sandbox, "snapshot", "show", file, "--json")).stdout);
  const shown = await runOvnIc(sandbox, "snapshot", "show", file);
  expect(shown.stdout).toMatch(
    /^Taken 20\S+Z, SHA-256 [0-9a-f]{64}\n\nZONE +DATABASE +SCHEMA +FROM +ROWS\n +IC-NB /,
  );
  const table = await runOvnIc(sandbox, "snapshot", "show", file, "--table=NB_Global");
  expect(JSON.parse(table.stdout)).toMatchObject({ zone: "az1", database: "nb", row: { name: "az1" } });
  expect(await runOvnIc(sandbox, "snapshot", "show", file, "--table=Nix")).toMatchObject({
    status: 1,
    stderr: "ovn-icctl snapshot show: the snapshot has no table Nix\n",
  });
});
