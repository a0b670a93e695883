import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startStandalone } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { programCommand } from "#test/harness/programs/built-programs";
import type { CtlProcessResult } from "./programs.ts";
import { nbctl, nbctlInHost } from "./programs.ts";

async function startServer() {
  const server = await startStandalone({ schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema` });
  onTestFinished(() => server.stop());
  return server;
}

function writeTempFile(text: string): string {
  const directory = mkdtempSync(join(tmpdir(), "batch-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "lines");
  writeFileSync(path, text);
  return path;
}

async function listSwitchNames(remote: string): Promise<string[]> {
  const { stdout } = await nbctlInHost(remote, "ts-list");
  return stdout
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => /\((.*)\)$/.exec(line)?.[1] ?? line);
}

/** Runs a batch of commands from stdin. The `writeInput` callback controls when the lines are written. */
function batchFromStdin(
  remote: string,
  writeInput: (write: (text: string) => void, output: () => Promise<string>) => Promise<void>,
): Promise<CtlProcessResult> {
  const [file, ...words] = programCommand("ovn-ic-nbctl");
  const child = spawn(file, [...words, `--db=${remote}`, "--batch", "-"], {
    timeout: 25_000,
  });
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr += text;
  });
  const output = () => new Promise<string>((resolve) => child.stdout.once("data", resolve));
  return new Promise((resolve, reject) => {
    child.once("close", (status, signal) => resolve({ stdout, stderr, status, signal }));
    writeInput((text) => child.stdin.write(text), output).then(() => child.stdin.end(), reject);
  });
}

test("batch lines run in order, see earlier changes and print on commit", async () => {
  const { remote } = await startServer();
  const path = writeTempFile(
    [
      "# switches",
      "",
      "ts-add ts1",
      "   --may-exist ts-add ts1 -- --may-exist ts-add 'ts 2'   # both",
      `set Transit_Switch "ts 2" 'external_ids:a="b c"' -- set Transit_Switch ts1 external_ids:d=\\#e`,
      "get Transit_Switch ts1 external_ids:d -- get Transit_Switch 'ts 2' external_ids:a name",
      "--if-exists ts-del nothing",
      "--bare --columns=name find Transit_Switch name=ts1",
    ].join("\n"),
  );
  // --bare is a global option, so it is rejected inside a batch line.
  const { stdout, stderr, status } = await nbctlInHost(remote, "--batch", path);
  expect(stdout).toBe('"#e"\n"b c"\n"ts 2"\n');
  expect(stderr).toBe(
    `ovn-ic-nbctl: ${path}:8: option '--bare' is not allowed in a batch line; pass it on the command line\n`,
  );
  expect(status).toBe(1);
  expect(await listSwitchNames(remote)).toEqual(["ts 2", "ts1"]);
});

test("global options apply to every batch line", async () => {
  const { remote } = await startServer();
  const path = writeTempFile("ts-add ts1\nts-add ts2 -- ts-add ts3\n");
  expect(await nbctlInHost(remote, "--batch", path, "--dry-run")).toMatchObject({ status: 0, stderr: "" });
  expect(await listSwitchNames(remote)).toEqual([]);
  expect((await nbctlInHost(remote, "--oneline", `--batch=${path}`)).stdout).toBe("\n\n\n");
  const list = writeTempFile("--columns=name find Transit_Switch name=ts1\nlist Transit_Switch ts2\n");
  const { stdout } = await nbctlInHost(remote, "-f", "csv", "--no-headings", "--batch", list);
  expect(stdout).toMatch(/^ts1\n[-0-9a-f]{36},.*ts2.*\n$/);
});

test("a batch stops at the first error and keeps earlier commits", async () => {
  const { remote } = await startServer();
  const path = writeTempFile("ts-add ts1\nts-add ts1\nts-add ts2\n");
  expect(await nbctlInHost(remote, "--batch", path)).toEqual({
    stdout: "",
    stderr: `ovn-ic-nbctl: ${path}:2: ts1: a transit switch with this name already exists\n`,
    status: 1,
    signal: null,
  });
  expect(await listSwitchNames(remote)).toEqual(["ts1"]);
});

test("--batch --keep-going reports each line that fails, with its number, and runs the others", async () => {
  const { remote } = await startServer();
  const lines = [
    "ts-add ts1",
    "",
    "ts-add 'ts2",
    "# ' a comment needs no second quote",
    "ts-add ts1",
    "ts-ad ts3",
    "list Nothing",
    "set Transit_Switch ts1 nothing=1",
    "--db=x ts-list",
    "ts-add ts4\\",
    'get Transit_Switch "ts1"x name',
    "ts-add ts5",
  ];
  const path = writeTempFile(lines.join("\r\n"));
  const { stderr, status } = await nbctlInHost(remote, "--batch", path, "--keep-going");
  expect(status).toBe(1);
  expect(stderr.split("\n")).toEqual([
    `ovn-ic-nbctl: ${path}:3: unterminated ' quote at character 8`,
    `ovn-ic-nbctl: ${path}:5: ts1: a transit switch with this name already exists`,
    `ovn-ic-nbctl: ${path}:6: unknown command 'ts-ad'; use --help for help`,
    "Did you mean 'ts-add'?",
    `ovn-ic-nbctl: ${path}:7: unknown table "Nothing"`,
    `ovn-ic-nbctl: ${path}:8: Transit_Switch does not contain a column whose name matches "nothing"`,
    `ovn-ic-nbctl: ${path}:9: option '--db' is not allowed in a batch line; pass it on the command line`,
    `ovn-ic-nbctl: ${path}:10: trailing backslash at character 11`,
    `ovn-ic-nbctl: ${path}:11: no row "ts1x" in table Transit_Switch`,
    "",
  ]);
  expect(await listSwitchNames(remote)).toEqual(["ts1", "ts5"]);
});

test("--batch --single-transaction is atomic and reports the failing line", async () => {
  const { remote } = await startServer();
  const failing = writeTempFile(
    "ts-add ts1\n\nts-add ts2 -- ts-add ts3\nts-add ts4 -- ts-add ts1\nts-add ts5\n",
  );
  expect(await nbctlInHost(remote, "--batch", failing, "--single-transaction")).toMatchObject({
    stderr: `ovn-ic-nbctl: ${failing}:4: ts1: a transit switch with this name already exists\n`,
    status: 1,
  });
  const unknownTable = writeTempFile("ts-add ts1\nts-add ts2\nlist Nothing\n");
  expect((await nbctlInHost(remote, "--batch", unknownTable, "--single-transaction")).stderr).toBe(
    `ovn-ic-nbctl: ${unknownTable}:3: unknown table "Nothing"\n`,
  );
  const unfinished = writeTempFile("ts-add ts1\nts-add 'ts2\n");
  expect((await nbctlInHost(remote, "--batch", unfinished, "--single-transaction")).stderr).toContain(
    `${unfinished}:2: unterminated`,
  );
  expect(await listSwitchNames(remote)).toEqual([]);
  const good = writeTempFile("ts-add ts1\nts-add ts2\nget Transit_Switch ts2 name\n");
  expect(await nbctlInHost(remote, "--batch", good, "--single-transaction")).toMatchObject({
    stdout: "ts2\n",
    stderr: "",
    status: 0,
  });
});

test("a batch on stdin prints each result before reading the next line", async () => {
  const { remote } = await startServer();
  const { stdout, stderr, status } = await batchFromStdin(remote, async (write, output) => {
    write("ts-add ts1\nget Transit_Switch ts1 name\n");
    expect(await output()).toBe("ts1\n");
    write("ts-add ts2 -- get Transit_Sw");
    write("itch ts2 name\n");
    expect(await output()).toBe("ts2\n");
    write("ts-add ts1");
  });
  expect(stdout).toBe("ts1\nts2\n");
  expect(stderr).toBe("ovn-ic-nbctl: <stdin>:4: ts1: a transit switch with this name already exists\n");
  expect(status).toBe(1);
});

test("a batch reads more tables on demand, and sees the writes of another client between lines", async () => {
  const { remote } = await startServer();
  const { stderr, status } = await batchFromStdin(remote, async (write, output) => {
    write("ts-add ts0 -- get Transit_Switch ts0 name\n");
    expect(await output()).toBe("ts0\n");
    await nbctlInHost(remote, "ts-add", "ts1", "--", "set-connection", "ptcp:0:127.0.0.1");
    write("wait-until Transit_Switch ts1 -- get Transit_Switch ts1 name\n");
    expect(await output()).toBe("ts1\n");
    write("get-connection\n");
    expect(await output()).toBe("ptcp:0:127.0.0.1\n");
    await nbctlInHost(remote, "set", "Transit_Switch", "ts1", "other_config:a=b");
    write("wait-until Transit_Switch ts1 other_config:a=b -- get Transit_Switch ts1 other_config\n");
    expect(await output()).toBe("{a=b}\n");
    await nbctlInHost(remote, "ts-del", "ts1", "--", "ts-add", "ts2");
    write("wait-until Transit_Switch ts2 -- get Transit_Switch ts1 name\n");
  });
  expect(stderr).toContain('no row "ts1"');
  expect(status).toBe(1);
});

test("a 2,000-line batch gives the same state and output as unbatched commands", async () => {
  const [batchServer, referenceServer] = [await startServer(), await startServer()];
  const commands = (i: number) => [
    `ts-add t${i}`,
    `set Transit_Switch t${i} external_ids:i=${i} other_config:x='a b'`,
    `get Transit_Switch t${i} external_ids other_config:x`,
    i % 2 === 0 ? `ts-del t${i}` : `add Transit_Switch t${i} external_ids k=${i % 7}`,
  ];
  const all = Array.from({ length: 500 }, (_, i) => commands(i)).flat();
  expect(all).toHaveLength(2000);
  const batch = await nbctl(batchServer.remote, "--batch", writeTempFile(all.join("\n")));
  expect(batch).toMatchObject({ stderr: "", status: 0 });
  // Join the commands into long command lines, because 2,000 processes would take minutes.
  let stdout = "";
  for (let at = 0; at < all.length; at += 200) {
    const words = all
      .slice(at, at + 200)
      .flatMap((line) => ["--", ...line.replace("'a b'", "a\0b").split(" ")]);
    const ended = await nbctlInHost(referenceServer.remote, ...words.map((word) => word.replace("\0", " ")));
    expect(ended).toMatchObject({ stderr: "", status: 0 });
    stdout += ended.stdout;
  }
  expect(batch.stdout).toBe(stdout);
  const state = ["-f", "csv", "--columns=name,external_ids,other_config", "list", "Transit_Switch"];
  const sorted = async (remote: string) => (await nbctlInHost(remote, ...state)).stdout.split("\n").sort();
  expect(await sorted(batchServer.remote)).toEqual(await sorted(referenceServer.remote));
}, 120_000);

test("a batch accepts a 1 MB line and a line with 5,000 commands", async () => {
  const { remote } = await startServer();
  const value = "x".repeat(1_000_000);
  const many = Array.from({ length: 5000 }, (_, i) => `ts-add t${i}`).join(" -- ");
  const path = writeTempFile(
    `ts-add ts1\nset Transit_Switch ts1 external_ids:a="${value}"\n${many}\nget Transit_Switch ts1 external_ids:a\n`,
  );
  const { stdout, stderr, status } = await nbctlInHost(remote, "--batch", path);
  expect({ stderr, status }).toEqual({ stderr: "", status: 0 });
  expect(stdout.trim()).toBe(value);
  expect(await listSwitchNames(remote)).toHaveLength(5001);
});

test("an empty batch does nothing, and an unreadable batch is an error", async () => {
  const remote = "unix:/nonexistent/socket";
  const empty = writeTempFile("\n  \n# nothing\n");
  const done = { stdout: "", stderr: "", status: 0, signal: null };
  expect(await nbctlInHost(remote, "--batch", empty)).toEqual(done);
  expect(await nbctlInHost(remote, "--batch", empty, "--single-transaction")).toEqual(done);
  const { stderr, status } = await nbctlInHost(remote, "--batch", "/nonexistent/lines");
  expect(status).toBe(1);
  expect(stderr).toMatch(/^ovn-ic-nbctl: \/nonexistent\/lines: .*no such file.*\n$/);
  expect(await nbctlInHost(remote, "--batch", writeTempFile("ts-list\n"))).toMatchObject({
    stderr: expect.stringMatching(
      /lines:1: unix:\/nonexistent\/socket: database connection failed \(No such file/,
    ),
    status: 1,
  });
});

test.each([
  [["--single-transaction", "ts-list"], "--single-transaction requires --batch"],
  [["--keep-going", "ts-list"], "--keep-going requires --batch"],
  [
    ["--batch", "-", "--keep-going", "--single-transaction"],
    "--single-transaction and --keep-going are mutually exclusive",
  ],
  [["--batch", "-", "ts-list"], 'unexpected argument "ts-list"'],
  [["--batch", "-", "--may-exist"], 'unexpected argument "--may-exist"'],
  [["--batch"], "option '--batch' requires an argument"],
])("%j is refused", async (words, message) => {
  const { stderr, status } = await nbctlInHost("unix:/nonexistent/socket", ...words);
  expect(status).toBe(1);
  expect(stderr).toContain(message);
});

test("OVN's option abbreviations stay unambiguous", async () => {
  const { remote } = await startServer();
  // The abbreviation `--ba` would be ambiguous if `--batch` could be abbreviated.
  const words = ["--ba", "--columns=name", "list", "Transit_Switch"];
  expect(await nbctlInHost(remote, ...words)).toMatchObject({ stderr: "", status: 0 });
  const { stderr } = await nbctlInHost(remote, "--p", "ts-list");
  expect(stderr).toBe("ovn-ic-nbctl: option '--p' is ambiguous; possibilities: '--private-key' '--pretty'\n");
  expect((await nbctlInHost(remote, "--batc", "-")).stderr).toBe(
    "ovn-ic-nbctl: unrecognized option '--batc'\n",
  );
});

test("a batch reports the line at which the connection was lost", async () => {
  const server = await startServer();
  const { stdout, stderr, status } = await batchFromStdin(server.remote, async (write, output) => {
    write("ts-add ts1 -- get Transit_Switch ts1 name\n");
    await output();
    await server.stop();
    write("ts-add ts2\n");
  });
  expect({ stdout, status }).toEqual({ stdout: "ts1\n", status: 1 });
  expect(stderr).toMatch(/^ovn-ic-nbctl: <stdin>:2: unix:\S+: database connection failed \(.+\)\n$/);
});
