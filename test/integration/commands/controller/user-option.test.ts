// When the daemon is started as root with `--user`, it must not follow links or change file ownership through
// directories that the specified user controls.

import { execFileSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  lchownSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { IS_NATIVE, installProgram } from "#test/harness/programs/built-programs";
import {
  buildDaemonEnv,
  createTempDirectory,
  DetachedDaemon,
  OVN_IC_COMMAND,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { isAlive } from "#test/harness/programs/process";
import { testIf } from "#test/harness/test-if";
import { waitUntil } from "#test/harness/wait";

const NOBODY_UID = 65_534;

/**
 * Creates a directory that is owned by another user. Also creates a root-owned file and a root-owned
 * directory next to it.
 */
function makeDirectories() {
  const whole = createTempDirectory();
  chmodSync(whole, 0o755);
  const userDirectory = join(whole, "theirs");
  mkdirSync(userDirectory);
  chownSync(userDirectory, NOBODY_UID, NOBODY_UID);
  const roots = join(whole, "roots");
  mkdirSync(roots);
  const file = join(roots, "file");
  writeFileSync(file, "root's\n", { mode: 0o600 });
  return { userDirectory, roots, file };
}

const UNSAFE_FILE_CASES: readonly [
  what: string,
  make: (path: string, of: ReturnType<typeof makeDirectories>) => void,
  why: string,
][] = [
  [
    "a link",
    (path, { file }) => {
      symlinkSync(file, path);
      lchownSync(path, NOBODY_UID, NOBODY_UID);
    },
    "symbolic links are not allowed with --user",
  ],
  [
    "a second name",
    (path, { file }) => linkSync(file, path),
    "--user requires a regular file with a single hard link",
  ],
  [
    "a FIFO",
    (path) => {
      execFileSync("mkfifo", [path]);
      chownSync(path, NOBODY_UID, NOBODY_UID);
    },
    "--user requires a regular file with a single hard link",
  ],
];

test.each(UNSAFE_FILE_CASES)(
  "a --log-file that is %s keeps its original contents and owner",
  async (_, make, why) => {
    const of = makeDirectories();
    const log = join(of.userDirectory, "x.log");
    make(log, of);
    for (const form of [[], ["--detach"]]) {
      const words = [...OVN_IC_COMMAND, ...form, "--user=nobody", `--log-file=${log}`];
      const { stderr, status } = await runProgram(words, buildDaemonEnv(of.userDirectory));
      expect(status).toBe(1);
      expect(stderr).toContain(`vlog|WARN|failed to open ${log} for logging: ${why}\n`);
    }
    expect(readFileSync(of.file, "utf8")).toBe("root's\n");
    expect(statSync(of.file).uid).toBe(0);
  },
);

test("--log-file follows a directory symlink only if root owns it", async () => {
  const { userDirectory, roots } = makeDirectories();
  const link = join(userDirectory, "logs");
  symlinkSync(roots, link);
  lchownSync(link, NOBODY_UID, NOBODY_UID);
  const log = join(link, "x.log");
  const words = [...OVN_IC_COMMAND, "--detach", "--user=nobody", `--log-file=${log}`];
  expect(await runProgram(words, buildDaemonEnv(userDirectory))).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(
      `failed to open ${log} for logging: path component logs is a symbolic link owned by another user, which is not allowed with --user`,
    ),
  });
  expect(lstatSync(join(roots, "x.log"), { throwIfNoEntry: false })).toBeUndefined();

  // The daemon follows symlinks that are owned by root, because /var/log can be such a symlink.
  lchownSync(link, 0, 0);
  const under = [...OVN_IC_COMMAND, "--user=nobody", `--log-file=${log}`, "--unixctl=/nix/x.ctl"];
  expect(await runProgram(under, buildDaemonEnv(userDirectory))).toMatchObject({ status: 1 });
  expect(statSync(join(roots, "x.log"))).toMatchObject({ uid: NOBODY_UID, nlink: 1 });
});

test("the monitor process drops its privileges, restarts the daemon, and does not follow a symlink that replaces the log file", async () => {
  const { userDirectory, roots, file } = makeDirectories();
  const args = ["-vconsole:off", "--user=nobody", "--monitor"];
  // The user must be able to read the program, which may not be true of the checkout.
  const daemon = await DetachedDaemon.start(installProgram("ovn-ic", roots), {
    args,
    directory: userDirectory,
  });
  const { pid } = daemon;
  const monitor = Number(/^PPid:\t(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
  expect(readFileSync(`/proc/${monitor}/status`, "utf8")).toMatch(
    /^Uid:(\t65534){4}\nGid:(\t65534){4}\n.*\nGroups:\t(65534 )+$/m,
  );
  const log = join(userDirectory, "ovn-ic.log");
  execFileSync("ln", ["-sfn", file, log]);
  lchownSync(log, NOBODY_UID, NOBODY_UID);
  process.kill(pid, "SIGSEGV");
  // The daemon can run even without its default log file.
  await waitUntil(() => daemon.pid !== pid && isAlive(daemon.pid), "the daemon has restarted");
  await waitUntil(
    async () => (await runProgram(["ovs-appctl", "-t", daemon.socket, "status"])).status === 0,
    "the daemon responds",
  );
  expect(readFileSync(file, "utf8")).toBe("root's\n");
  expect(statSync(file).uid).toBe(0);
  process.kill(monitor, "SIGTERM");
  await waitUntil(() => !isAlive(monitor), "the monitor has exited");
});

/** Disables the same functions as the Node.js package of Debian 13. */
const DISABLE_ID_CHANGES = `
  for (const name of ["setuid", "seteuid", "setgid", "setegid", "setgroups", "initgroups"])
    process[name] = () => {
      throw Object.assign(new Error(name + "() disabled"), { code: "ERR_INVALID_STATE" });
    };`;

testIf(!IS_NATIVE)("--user fails with the alternatives if Node.js cannot change its user", async () => {
  const { userDirectory, roots, file } = makeDirectories();
  const preload = join(roots, "preload.cjs");
  writeFileSync(preload, DISABLE_ID_CHANGES);
  const env = { ...buildDaemonEnv(userDirectory), NODE_OPTIONS: `--require=${preload}` };
  for (const form of [[], ["--monitor"], ["--detach", "--monitor"]]) {
    const words = [...OVN_IC_COMMAND, ...form, "--user=nobody", "-vconsole:off", `--log-file=${file}`];
    expect(await runProgram(words, env)).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(
        /^ovn-ic: cannot use --user: .*\n.*standalone executable.*\n.*User=.*\n$/,
      ),
    });
  }
  expect(statSync(file).uid).toBe(0);
});

test("a link or FIFO at the pidfile path is left untouched", async () => {
  const { userDirectory, file } = makeDirectories();
  const pidfile = join(userDirectory, "x.pid");
  for (const make of [() => symlinkSync(file, pidfile), () => execFileSync("mkfifo", [pidfile])]) {
    make();
    const { ino } = lstatSync(pidfile);
    const words = [...OVN_IC_COMMAND, "--detach", `--pidfile=${pidfile}`, "-vconsole:off"];
    expect(await runProgram(words, buildDaemonEnv(userDirectory))).toEqual({
      stdout: "",
      status: 1,
      stderr: `ovn-ic: ${pidfile}: not a regular file; remove it or choose another pidfile\n`,
    });
    expect(lstatSync(pidfile).ino).toBe(ino);
    execFileSync("rm", [pidfile]);
  }
  expect(readFileSync(file, "utf8")).toBe("root's\n");
});

test("a non-socket at the control socket path is left untouched", async () => {
  const { userDirectory, file } = makeDirectories();
  const socket = join(userDirectory, "x.ctl");
  for (const target of [file, join(userDirectory, "nothing")]) {
    symlinkSync(target, socket);
    const words = [...OVN_IC_COMMAND, "--detach", `--unixctl=${socket}`, "-vconsole:off"];
    expect(await runProgram(words, buildDaemonEnv(userDirectory))).toEqual({
      stdout: "",
      status: 1,
      stderr: `ovn-ic: ${socket}: could not initialize control socket (file exists and is not a socket; remove it or choose another path)\n`,
    });
    expect(lstatSync(socket).isSymbolicLink()).toBe(true);
    execFileSync("rm", [socket]);
  }
  expect(readFileSync(file, "utf8")).toBe("root's\n");
});
