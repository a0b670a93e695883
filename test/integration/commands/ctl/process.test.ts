import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import { startStandalone, transact } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { icNb } from "#core/schema/ic-nb";
import { programCommand, programShellCommand, ROOT } from "#test/harness/programs/built-programs";
import { createTempDirectory, runProgram } from "#test/harness/programs/ic-daemon";
import { nbctl, startCtl } from "./programs.ts";

async function startServer(schema: string | object = `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`) {
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  return server;
}

/**
 * Lists the built-in modules that are loaded by a command. Modules that Node.js always loads are excluded.
 */
function listLoadedModules(...words: string[]): string {
  const script = `
    process.argv = ${JSON.stringify([process.execPath, "ovn-ic-nbctl", ...words])};
    const known = new Set(process.moduleLoadList);
    process.on("exit", () => {
      const loaded = process.moduleLoadList.filter((name) => !known.has(name));
      require("node:fs").writeSync(2, "\\nLOADED " + loaded.join(" "));
    });
    require(${JSON.stringify(join(ROOT, "bin/ovn-ic-nbctl"))});`;
  const { stderr } = spawnSync(process.execPath, ["-e", script], { encoding: "utf8" });
  expect(stderr).toContain("\nLOADED ");
  return stderr.slice(stderr.indexOf("LOADED"));
}

test.each([["--version"], ["--help"], ["--commands"], ["--options"], ["no-such-command"], ["ts-add"]])(
  "%s loads neither sockets nor TLS nor the client",
  (word) => expect(listLoadedModules(word)).not.toMatch(/NativeModule (net|tls|crypto|stream)\b/),
);

test.each([["ts-list"], ["ts-add"]])(
  "%s on a unix socket does not load the TLS, DNS or performance modules",
  async (command) => {
    const { remote } = await startServer();
    const loaded = listLoadedModules(`--db=${remote}`, command, ...(command === "ts-add" ? ["ts1"] : []));
    expect(loaded).toMatch(/NativeModule net\b/);
    expect(loaded).not.toMatch(/NativeModule (tls|crypto|dns|perf_hooks)\b/);
  },
);

test("--version prints the program name, version and schema version", async () => {
  const { stdout: text } = await runProgram([...programCommand("ovn-ic-nbctl"), "--version"]);
  expect(text).toMatch(/^ovn-ic-nbctl \d+\.\d+\.\d+ \(ovn-ic-tools\)\nDB Schema 1\.4\.0\n$/);
});

// The standalone executable runs on Bun. By default, Bun loads environment variables and code from the
// working directory.
test("programs ignore configuration files in the working directory", () => {
  const directory = mkdtempSync(join(tmpdir(), "cwd-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, ".env"), "OVN_IC_NB_DB=unix:/of-a-file\n");
  writeFileSync(join(directory, "bunfig.toml"), 'preload = ["./code.js"]\n');
  writeFileSync(join(directory, "code.js"), 'require("node:fs").writeSync(2, "code of a file\\n");\n');
  const [file, ...words] = programCommand("ovn-ic");
  const env = { ...process.env, OVN_RUNDIR: directory };
  const { stderr } = spawnSync(file, [...words, "nbctl", "ts-list"], {
    cwd: directory,
    env,
    encoding: "utf8",
  });
  expect(stderr).toMatch(/^ovn-ic-nbctl: unix:\S+\/ovn_ic_nb_db\.sock: [^\n]+\n$/);
});

// If a socket reused file descriptor 1 or 2, the program's output would be sent to the server.
test.each([">&-", "2>&-", "<&- >&- 2>&-"])(
  "with %s, no output or log line reaches the server",
  async (redirection) => {
    const { remote } = await startServer();
    await nbctl(remote, "ts-add", "ts1");
    const received: Buffer[] = [];
    const relay = createServer((client) => {
      client.on("data", (chunk) => received.push(chunk));
      pipeline(client, connect(remote.replace("unix:", "")), client, () => undefined);
    });
    const socket = join(createTempDirectory(), "relay.sock");
    await once(relay.listen(socket), "listening");
    const command = `${programShellCommand("ovn-ic-nbctl")} --db=unix:${socket} -vconsole:dbg ts-list ${redirection}`;
    const { status } = await runProgram(["sh", "-c", command]);
    await once(relay.close(), "close");
    expect(status).toBe(0);
    const text = Buffer.concat(received).toString();
    expect(text).toContain("Transit_Switch");
    expect(text).not.toMatch(/\(ts1\)|\|DBG\|/);
  },
);

test("-t logs a message and terminates with SIGALRM", async () => {
  const { remote } = await startServer();
  const { signal, stderr, stdout } = await nbctl(remote, "-t", "1", "wait-until", "Transit_Switch", "x");
  expect({ signal, stdout }).toEqual({ signal: "SIGALRM", stdout: "" });
  expect(stderr).toMatch(/^\S+\|00001\|fatal_signal\|WARN\|terminating with signal 14 \(Alarm clock\)\n$/);
});

test.each([
  ["SIGTERM", "15 (Terminated)"],
  ["SIGINT", "2 (Interrupt)"],
  ["SIGHUP", "1 (Hangup)"],
] as const)("%s ends the process, after a line in the log", async (name, description) => {
  const { remote } = await startServer();
  const words = ["wait-until", "Transit_Switch", "x"];
  const waiting = startCtl("ovn-ic-nbctl", remote, "-vic_nbctl:console:dbg", ...words);
  await new Promise((resolve) => waiting.process.stderr?.once("data", resolve));
  waiting.process.kill(name);
  const { signal, stderr } = await waiting.ended;
  expect(signal).toBe(name);
  expect(stderr).toMatch(/^[^\n]+Called as ovn-ic-nbctl [^\n]+\n[^\n]+\n$/);
  expect(stderr.endsWith(`|00002|fatal_signal|WARN|terminating with signal ${description}\n`)).toBe(true);
});

test("a slow reader gets complete output, and a closed pipe is not an error", async () => {
  const { remote } = await startServer();
  const names = Array.from({ length: 3000 }, (_, i) => `transit-switch-with-a-long-name-${i}`);
  const operations = names.map((name) => ({ op: "insert", table: "Transit_Switch", row: { name } }));
  for (let at = 0; at < operations.length; at += 500) {
    await transact(remote, "OVN_IC_Northbound", ...operations.slice(at, at + 500));
  }
  const slow = startCtl("ovn-ic-nbctl", remote, "ts-list");
  slow.process.stdout?.pause();
  await new Promise((resolve) => slow.process.stdout?.once("readable", resolve));
  slow.process.stdout?.resume();
  const { stdout, status } = await slow.ended;
  expect({ status, lines: stdout.split("\n").length }).toEqual({ status: 0, lines: names.length + 1 });
  const leaving = startCtl("ovn-ic-nbctl", remote, "ts-list");
  leaving.process.stdout?.destroy();
  expect(await leaving.ended).toMatchObject({ status: 0, stderr: "" });
});

test("tables of the newest schema are available and can be abbreviated", async () => {
  const { remote } = await startServer(icNb);
  const words = [
    "--id=@p",
    "create",
    "Transit_Switch_Port",
    "name=p1",
    "--",
    "create",
    "Transit_Switch",
    "name=ts1",
    "ports=@p",
  ];
  expect(await nbctl(remote, ...words)).toMatchObject({ status: 0, stderr: "" });
  expect((await nbctl(remote, "get", "Transit_Switch_Port", "p1", "name")).stdout).toBe("p1\n");
  const { stderr, status } = await nbctl(remote, "list", "transit");
  expect(status).toBe(1);
  expect(stderr).toBe(
    'ovn-ic-nbctl: "transit" matches multiple table names: ' +
      "Transit_Router, Transit_Router_Port, Transit_Switch, Transit_Switch_Port\n",
  );
});

test("a program rejects a server with the wrong database", async () => {
  const { remote } = await startServer(`${OVN_DATA_DIR}/ovn-ic-sb.ovsschema`);
  const { status, stderr } = await nbctl(remote, "ts-list");
  expect(status).toBe(1);
  expect(stderr).toMatch(/^ovn-ic-nbctl: unix:\S+: database connection failed \(.*\)\n$/);
});

test("a misspelled command gets a suggestion", async () => {
  const { status, stderr } = await runProgram([...programCommand("ovn-ic-nbctl"), "ts-ad", "x"]);
  expect(status).toBe(1);
  expect(stderr).toBe("ovn-ic-nbctl: unknown command 'ts-ad'; use --help for help\nDid you mean 'ts-add'?\n");
});

test("trp-add applies every setting that follows the networks", async () => {
  const { remote } = await startServer(icNb);
  const port = ["p1", "00:00:00:00:00:01", "10.0.0.1/24", "chassis=gw1", "other_config:a=b"];
  await nbctl(remote, "tr-add", "tr1", "--", "trp-add", "tr1", ...port);
  const { stdout } = await nbctl(remote, "get", "Transit_Router_Port", "p1", "chassis", "other_config");
  expect(stdout).toBe("gw1\n{a=b}\n");
});
