import type { ChildProcess } from "node:child_process";
import { execFile, spawn } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { identifyProcess } from "#sandbox/index";
import { programCommand, programShellCommand } from "#test/harness/programs/built-programs";
import { createTestDirectory, findProcessesUnder } from "#test/integration/sandbox-helpers";

const [program, ...words] = [...programCommand("ovn-ic"), "sandbox"] as const;

interface CommandResult {
  readonly status: number | string | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs the sandbox command and waits for it to exit. */
function runSandbox(...args: string[]): Promise<CommandResult> {
  return runSandboxWithEnv(process.env, ...args);
}

/** Runs the sandbox command with a custom environment. */
function runSandboxWithEnv(env: NodeJS.ProcessEnv, ...args: string[]): Promise<CommandResult> {
  return new Promise((resolve) => {
    execFile(program, [...words, ...args], { env }, (error, stdout, stderr) => {
      resolve({ status: error === null ? 0 : (error.code ?? error.signal ?? null), stdout, stderr });
    });
  });
}

/** Writes stub scripts for `programs` to a directory. Returns a PATH value that starts with the directory. */
function createStubPath(dir: string, programs: Readonly<Record<string, string>>): string {
  mkdirSync(dir, { recursive: true });
  for (const [name, script] of Object.entries(programs))
    writeFileSync(join(dir, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return `${dir}:${process.env.PATH}`;
}

interface Foreground {
  readonly child: ChildProcess;
  readonly lines: string;
  readonly ended: Promise<CommandResult>;
}

/** Starts a sandbox in the foreground and waits until it is ready. */
async function startForeground(...args: string[]): Promise<Foreground> {
  const child = spawn(program, [...words, ...args], { stdio: ["ignore", "pipe", "pipe"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  let [stdout, stderr] = ["", ""];
  const ended = new Promise<CommandResult>((resolve) => {
    child.once("close", (code, signal) => resolve({ status: code ?? signal, stdout, stderr }));
  });
  const up = new Promise<void>((resolve) => {
    const check = () => {
      if (stdout.endsWith("}\n") && stderr.includes("press Ctrl-C to stop")) resolve();
    };
    child.stdout.on("data", (chunk) => {
      stdout += chunk;
      check();
    });
    child.stderr.on("data", (chunk) => {
      stderr += chunk;
      check();
    });
  });
  await Promise.race([
    up,
    ended.then((outcome) => {
      throw new Error(`ovn-ic sandbox has ended: ${outcome.stderr}`);
    }),
  ]);
  return { child, lines: stdout, ended };
}

/** Evaluates the sandbox's environment in a POSIX shell and returns the shell's output. */
function runInShell(lines: string, command: string): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile("sh", ["-euc", `${lines}\n${command}`], (error, stdout) => {
      if (error === null) resolve(stdout);
      else reject(error);
    });
  });
}

test.each(["SIGTERM", "SIGINT", "SIGHUP"] as const)(
  "a foreground sandbox runs until %s and cleans up",
  async (signal) => {
    const dir = join(createTestDirectory(), "lab");
    const { child, lines, ended } = await startForeground("--dir", dir, "--controller", "c");
    const known = /^(export \w+='[^']*'(:"\$PATH")?|unset \w+|in_\w+\(\) \{ .* "\$@"; \}|)$/;
    expect(lines.split("\n").filter((line) => !known.test(line))).toEqual([]);
    expect(
      await runInShell(
        lines,
        "in_az2 ovn-nbctl get NB_Global . name; ovn-ic-sbctl show; in_az1 sh -c \"echo $0\" 'a b'",
      ),
    ).toBe("az2\navailability-zone az1\navailability-zone az2\nsh\n");
    expect(findProcessesUnder(dir)).toHaveLength(10); // 6 databases, 2 northd, 2 ovn-ic
    child.kill(signal);
    expect(await ended).toMatchObject({ status: 0, stdout: lines });
    expect(findProcessesUnder(dir)).toEqual([]);
    expect(existsSync(dir)).toBe(false);
  },
);

test("SIGKILL of a sandbox stops its servers, and --stop removes its files", async () => {
  const dir = createTestDirectory();
  const { child, ended } = await startForeground("--dir", dir);
  child.kill("SIGKILL");
  await ended;
  await expect.poll(() => findProcessesUnder(dir), { timeout: 20_000 }).toEqual([]);
  expect(await runSandbox("--env", dir)).toMatchObject({
    status: 1,
    stderr: `ovn-ic: ${dir}: sandbox is not running\nhint: clean up with ovn-icctl sandbox --stop ${dir}\n`,
  });
  expect((await runSandbox("--dir", dir)).stderr).toContain("contains files from an earlier sandbox");
  expect((await runSandbox("--stop", dir)).status).toBe(0);
  expect(readdirSync(dir)).toEqual([]);
});

test("sandbox --keep detaches, --env prints the environment and --stop stops it", async () => {
  const kept = await runSandbox(
    "--keep",
    "--zone",
    "north",
    "--zone",
    "south",
    "--controller",
    "south=c",
    "--routes",
  );
  const dir = await runInShell(kept.stdout, 'printf %s "$OVN_IC_SANDBOX"');
  onTestFinished(async () => {
    if (existsSync(dir)) await runSandbox("--stop", dir);
  });
  expect(kept.status).toBe(0);
  expect(findProcessesUnder(dir)).toHaveLength(9);
  expect(
    await runInShell(
      kept.stdout,
      "ovn-ic-sbctl show; in_north ovn-nbctl get NB_Global . options:ic-route-adv",
    ),
  ).toBe('availability-zone south\n"true"\n');
  expect(await runSandbox("--env", dir)).toMatchObject({ status: 0, stdout: kept.stdout });
  const { azs, env }: { azs: unknown; env: Record<string, string> } = JSON.parse(
    (await runSandbox("--env", dir, "--json")).stdout,
  );
  expect(azs).toEqual([
    expect.objectContaining({ name: "north", nb: env.OVN_NB_DB_north }),
    expect.objectContaining({ name: "south", sb: env.OVN_SB_DB_south }),
  ]);
  expect((await runSandbox("--stop", dir)).stderr).toBe("ovn-icctl sandbox: stopped 9 processes\n");
  expect(findProcessesUnder(dir)).toEqual([]);
  expect(existsSync(dir)).toBe(false);
  expect(await runSandbox("--stop", dir)).toEqual({
    status: 1,
    stdout: "",
    stderr: `ovn-ic: ${dir}: not a sandbox (no sandbox.json)\n`,
  });
});

test("sandbox --stop stops daemons started in a zone but no other processes", async () => {
  const dir = createTestDirectory();
  const kept = await runSandbox("--keep", "--dir", dir, "--zone", "az1", "--no-northd");
  const ovnIc = programShellCommand("ovn-ic");
  const pids = await runInShell(
    kept.stdout,
    `in_az1 ${ovnIc} --pidfile --detach
     in_az1 ${ovnIc} --pidfile=${dir}/az1/other.pid --unixctl=${dir}/az1/other.ctl --detach --monitor
     cat ${dir}/az1/ovn-ic.pid ${dir}/az1/other.pid`,
  );
  const daemons = pids.trim().split("\n").map(Number);
  const command = spawn("sleep", ["600"], { env: { OVN_RUNDIR: `${dir}/az1` }, stdio: "ignore" });
  onTestFinished(() => void command.kill());
  expect(daemons.map((pid) => identifyProcess(pid)?.pid)).toEqual(daemons);
  // There are seven processes: four database servers, two daemons, and a monitor process for one daemon.
  expect((await runSandbox("--stop", dir)).stderr).toBe("ovn-icctl sandbox: stopped 7 processes\n");
  expect(daemons.map(identifyProcess)).toEqual([undefined, undefined]);
  expect(command.signalCode).toBeNull();
  expect(identifyProcess(command.pid ?? 0)?.pid).toBe(command.pid);
});

test("sandbox --stop stops foreground and suspended sandboxes", async () => {
  const directory = createTestDirectory();
  const { ended } = await startForeground("--dir", directory, "--zone", "az1");
  expect((await runSandbox("--stop", directory)).status).toBe(0);
  expect((await ended).status).toBe(0);
  expect(readdirSync(directory)).toEqual([]);

  const two = createTestDirectory();
  await runSandbox("--keep", "--dir", two, "--zone", "az1", "--no-northd");
  for (const { pid } of findProcessesUnder(two)) process.kill(pid, "SIGSTOP");
  expect((await runSandbox("--stop", two)).status).toBe(0);
  expect(findProcessesUnder(two)).toEqual([]);
});

test("sandbox --stop spares a process that reused a pid", async () => {
  const dir = createTestDirectory();
  const bystander = spawn("sleep", ["600"], { stdio: "ignore" });
  onTestFinished(() => void bystander.kill());
  const pid = bystander.pid ?? 0;
  mkdirSync(join(dir, "az1"));
  writeFileSync(
    join(dir, "sandbox.json"),
    JSON.stringify({ ownsDirectory: false, azs: [{ name: "az1" }, { name: "../x" }] }),
  );
  const line = JSON.stringify({ name: "az1/nb", role: "server", pid, startTime: "1" });
  writeFileSync(join(dir, "processes.jsonl"), `${line}\n{"name": "cut of`);
  expect(await runSandbox("--stop", dir)).toMatchObject({ status: 0 });
  expect(identifyProcess(pid)).toBeDefined();
  expect(readdirSync(dir)).toEqual([]);
});

test("a command runs in the sandbox, which lasts as long as the command", async () => {
  const dir = createTestDirectory();
  const command =
    'echo "$OVN_IC_NB_DB"; ovn-ic-nbctl ts-add ts1; OVN_NB_DB=$OVN_NB_DB_b ovn-nbctl get NB_Global . name; exit 5';
  const outcome = await runSandbox("--dir", dir, "--zone", "a", "--zone", "b", "--", "sh", "-c", command);
  expect(outcome).toMatchObject({ status: 5, stdout: `unix:${dir}/ic/ovn_ic_nb_db.sock\nb\n` });
  expect(readdirSync(dir)).toEqual([]);
  expect(await runSandbox("--dir", dir, "--zone", "a", "--", "/no/such/program")).toMatchObject({
    status: 127,
  });
  expect(await runSandbox("--dir", dir, "--zone", "a", "--", "sh", "-c", "kill -9 $$")).toMatchObject({
    status: 137,
  });
  expect(readdirSync(dir)).toEqual([]);
});

test("in_AZ is available to a command, its children, a shell and with --env", async () => {
  const name = "get NB_Global . name";
  const command = `in_eu_west_1 ovn-nbctl ${name}; env in_b ovn-nbctl ${name}; in_b sh -c 'echo "$OVN_RUNDIR"'`;
  const dir = createTestDirectory();
  const zones = ["--dir", dir, "--zone", "eu-west.1", "--zone", "b", "--no-northd"];
  const expected = `eu-west.1\nb\n${dir}/b\n`;
  expect(await runSandbox(...zones, "--", "sh", "-c", command)).toMatchObject({
    status: 0,
    stdout: expected,
  });
  expect(await runSandbox(...zones, "--", "in_b", "sh", "-c", "exit 7")).toMatchObject({ status: 7 });
  expect(await runSandbox(...zones, "--", "in_b")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("usage: in_b COMMAND [ARG...]\n"),
  });
  const kept = await runSandbox(...zones, "--keep");
  onTestFinished(async () => {
    if (readdirSync(dir).length > 0) await runSandbox("--stop", dir);
  });
  for (const { stdout } of [kept, await runSandbox("--env", dir)]) {
    expect(await runInShell(stdout, command)).toBe(expected);
    expect(await runInShell(stdout, `sh <<'END'\n${command}\nEND`)).toBe(expected);
  }
  const { env }: { env: { PATH: string } } = JSON.parse((await runSandbox("--env", dir, "--json")).stdout);
  expect(env.PATH.split(":")[0]).toBe(join(dir, "az-bin"));
  await runSandbox("--stop", dir);
  expect(readdirSync(dir)).toEqual([]);
});

test("a nested sandbox does not use the outer sandbox's programs", async () => {
  const other = createTestDirectory();
  writeFileSync(join(other, "sandbox.json"), "{}");
  const PATH = createStubPath(join(other, "bin"), { "ovn-nbctl": "exit 1", "ovsdb-server": "exit 1" });
  const env = { ...process.env, PATH, OVN_IC_SANDBOX: other, OVN_NB_DB: "unix:/nix", OVN_RUNDIR: other };
  const inside = 'echo "$PATH" | cut -d: -f1';
  const dir = createTestDirectory();
  expect(await runSandboxWithEnv(env, "--dir", dir, "--zone", "a", "--", "sh", "-c", inside)).toMatchObject({
    status: 0,
    stdout: `${join(dir, "az-bin")}\n`,
  });
});

test("sandbox commands ignore ctl daemons of other databases", async () => {
  const nowhere = Object.fromEntries(
    ["OVN_NB_DAEMON", "OVN_SB_DAEMON"].map((name) => [name, "/nonexistent.ctl"]),
  );
  const inside =
    "ovn-ic-nbctl ts-add ts1; ovn-ic-nbctl --bare --columns=name list Transit_Switch; in_a ovn-nbctl get NB_Global . name";
  expect(
    await runSandboxWithEnv(
      { ...process.env, ...nowhere },
      "--zone",
      "a",
      "--",
      "sh",
      "-c",
      `${inside}; OVN_NB_DAEMON=/nix in_a ovn-nbctl ls-list`,
    ),
  ).toMatchObject({ status: 0, stdout: "ts1\na\n" });
});

test.for(["nb", "sb"])(
  "a plain ovn-%sctl in a sandbox with two zones fails at a socket in the sandbox",
  async (database) => {
    const dir = createTestDirectory();
    const options = ["--dir", dir, "--no-northd", "--zone", "a", "--zone", "b"];
    expect(await runSandbox(...options, "--", `ovn-${database}ctl`, "show")).toMatchObject({
      stderr: expect.stringContaining(`unix:${dir}/ovn${database}_db.sock: database connection failed`),
      status: 1,
    });
  },
);

test("a controller in a sandbox requires a zone and ignores an inherited one", async () => {
  const env = { ...process.env, OVN_NB_DB: "unix:/nix", OVN_SB_DB: "unix:/nix", OVN_RUNDIR: "/nix" };
  const program = programShellCommand("ovn-ic");
  const ambiguous = ["sync", "sync --watch", "sync --ovnsb-db=$OVN_SB_DB_a"].map(
    (args) => `${program} ${args}; `,
  );
  // Without a config file, the zone's SB would be the local socket of the host.
  const incomplete = ["", "--ovnnb-db=$OVN_NB_DB_a", "sync --config=/dev/null --ovnnb-db=$OVN_NB_DB_a"].map(
    (args) => `${program} ${args}; `,
  );
  const named = `in_a ${program} sync --quiet && OVN_RUNDIR=$OVN_RUNDIR_a ${program} sync --quiet && echo synced`;
  const zones = ["--no-northd", "--zone", "a"];
  const { stderr, stdout } = await runSandboxWithEnv(
    env,
    ...zones,
    "--zone",
    "b",
    "--",
    "sh",
    "-c",
    [...ambiguous, ...incomplete, named].join(""),
  );
  const question = /^ovn-ic.*: no zone selected in sandbox \S+\nhint: prefix the command with in_ZONE/gm;
  expect(stderr.match(question)).toHaveLength(incomplete.length);
  expect(stderr.match(/none is selected: a, b\n.*\n.*prefix the command with in_ZONE/g)).toHaveLength(
    ambiguous.length,
  );
  expect(stdout).toBe("synced\n");
  // This sandbox has a single zone.
  expect(await runSandboxWithEnv(env, ...zones, "--", "sh", "-c", `${program} sync --quiet`)).toMatchObject({
    status: 0,
  });
});

test("a sandbox startup failure shows the program's output and the relevant log", async () => {
  const run = (script: string) => {
    const PATH = createStubPath(createTestDirectory(), { "ovn-nbctl": script });
    return runSandboxWithEnv({ ...process.env, PATH }, "--zone", "a", "--", "true");
  };
  const told = (how: string) =>
    new RegExp(
      `^ovn-ic: \\S+ovn-nbctl .* --wait=sb sync: ${how}\na/northd is still running; last log lines:\n`,
    );
  const loud = await run("echo of no use here >&2; exit 3");
  expect(loud).toMatchObject({ status: 1, stdout: "" });
  expect(loud.stderr).toMatch(told("exit status 3: of no use here"));
  const silent = await run("exit 3");
  expect(silent.stderr).toMatch(told("exit status 3 \\(no error output\\)"));
  const northdSays = `log=$(echo "$1" | sed "s/^--db=unix://; s/ovnnb_db.sock$/ovn-northd.log/"); until [ -s "$log" ]; do sleep 0.05; done`;
  const waiting = await run(`${northdSays}; echo no answer >&2; kill -9 $$`);
  expect(waiting.stderr).toMatch(told("killed \\(SIGKILL\\): no answer"));
  expect(waiting.stderr).toContain("|INFO|");
});

test("a signal during the start of a sandbox stops what has been started", async () => {
  const dir = createTestDirectory();
  const child = spawn(program, [...words, "--dir", dir], { stdio: "ignore" });
  const ended = new Promise<number | null>((resolve) => child.once("exit", resolve));
  await expect
    .poll(() => existsSync(join(dir, "processes.jsonl")), { interval: 1, timeout: 20_000 })
    .toBe(true);
  child.kill("SIGTERM");
  // The exit status is 143 if the signal arrived during startup, and 0 if it arrived afterwards.
  expect([143, 0]).toContain(await ended);
  expect(findProcessesUnder(dir)).toEqual([]);
  expect(readdirSync(dir)).toEqual([]);
});

test("invalid sandbox options exit 1 without a stack trace", async () => {
  const file = join(createTestDirectory(), "sandbox.json");
  writeFileSync(file, "[]");
  const wrong: [string[], string][] = [
    [["--controller", "maybe"], '"maybe": must be none, c or builtin'],
    [["--controller", "az9=c"], 'ovn-ic: --controller az9=c: unknown zone "az9"'],
    [["--stop", join(file, "..")], "not a valid sandbox file"],
    [["--stop", "/a", "--env", "/b"], "cannot be used with"],
    [["--keep", "--", "true"], "--keep cannot be used with a COMMAND"],
    [["--example", "--controller", "az1=none"], "--example requires a controller in every zone"],
    [["--example", "--no-northd"], "cannot be used with"],
    [["--no-such-option"], "unknown option '--no-such-option'"],
    [["--dir", "/proc/x"], "ovn-ic: --dir /proc/x: no such file or directory"],
  ];
  for (const [args, message] of wrong) {
    const outcome = await runSandbox(...args);
    expect(outcome.status).toBe(1);
    expect(outcome.stderr).toContain(message);
    expect(outcome.stderr).not.toMatch(/^\s+at /m);
  }
  expect(readFileSync(file, "utf8")).toBe("[]");
});

test("--rbac runs the example, and the environment has credentials that cannot delete a transit switch", async () => {
  const credentials = '-C "$OVN_IC_CA_CERT" -p "$OVN_IC_PRIVATE_KEY_az2" -c "$OVN_IC_CERTIFICATE_az2"';
  const script = `
    unset OVN_IC_NB_DB_RESTRICTED
    eval "$(ovn-icctl sandbox --env "$OVN_IC_SANDBOX")"
    ovsdb-client --format=csv --no-headings dump "$OVN_IC_SB_DB" Route rbac_owner
    ovn-ic-nbctl --db="$OVN_IC_NB_DB_RESTRICTED" ${credentials} ts-del ts1`;
  const { status, stdout, stderr } = await runSandbox("--rbac", "--example", "--", "sh", "-c", script);
  expect(stderr).toMatch(/client \\"az2\\".*permission error/);
  expect(stdout).toMatch(/^az2$/m);
  expect(status).toBe(1);
});
