// Every syslog method must deliver each line to a real receiver, in the same format that OVN's ovn-ic uses.

import { createSocket } from "node:dgram";
import { readFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { receiveDatagrams } from "#test/harness/programs/datagrams";
import {
  createTempDirectory,
  DetachedDaemon,
  OVN_IC_COMMAND,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { findOvnProgram } from "#test/harness/programs/ovn-releases";
import { waitUntil } from "#test/harness/wait";

/** Runs a command with a private /dev directory, in which the log socket is redirected. */
const PRIVATE_DEV_SCRIPT = `
  mount -t tmpfs tmpfs /dev && mknod -m 666 /dev/null c 1 3 && mknod -m 666 /dev/urandom c 1 9 && ln -s "$0" /dev/log && exec "$@"`;

/** A syslog destination and the options that select it. */
interface Receiver {
  readonly args: readonly string[];
  /** Wrapper command. */
  readonly launcher?: readonly string[];
  readonly received: () => readonly string[];
}

interface Line {
  readonly number: string;
  readonly module: string;
  readonly level: string;
  readonly text: string;
}

const SEVERITIES: Readonly<Record<string, number>> = { ERR: 3, WARN: 4, INFO: 5, DBG: 7 };
const priority = (facility: number, { level }: Line) => `<${facility * 8 + (SEVERITIES[level] ?? 0)}>`;
const formatLine = ({ number, module, level, text }: Line) => `ovs|${number}|${module}|${level}|${text}`;

async function startUnixReceiver(...args: string[]): Promise<Receiver> {
  const path = join(createTempDirectory(), "log");
  return { args: [`--syslog-method=unix:${path}`, ...args], received: await receiveDatagrams(path) };
}

async function startUdpReceiver(args: (address: string) => string[]): Promise<Receiver> {
  const socket = createSocket("udp4");
  const messages: string[] = [];
  socket.on("message", (message) => messages.push(String(message)));
  await new Promise<void>((resolve) => socket.bind(0, "127.0.0.1", resolve));
  onTestFinished(() => void socket.close());
  return { args: args(`127.0.0.1:${socket.address().port}`), received: () => messages };
}

async function startLibcReceiver(): Promise<Receiver> {
  const path = join(createTempDirectory(), "log");
  const received = await receiveDatagrams(path);
  return { args: [], launcher: ["unshare", "--mount", "sh", "-c", PRIVATE_DEV_SCRIPT, path], received };
}

const TIME = "(time)";
/**
 * A placeholder for the pid. OVN's ovn-ic forks after logging its first lines, so those lines have a
 * different pid.
 */
const PID = "(pid)";
const SYSLOG_METHODS: Readonly<Record<string, readonly [() => Promise<Receiver>, (line: Line) => string]>> = {
  "the default libc method": [
    startLibcReceiver,
    (line) => `${priority(3, line)}${TIME} ovn-ic: ${formatLine(line)}`,
  ],
  "a unix socket": [startUnixReceiver, (line) => `${priority(3, line)}${formatLine(line)}`],
  UDP: [
    () => startUdpReceiver((address) => [`--syslog-method=udp:${address}`]),
    (line) => `${priority(3, line)}${formatLine(line)}`,
  ],
  "an additional UDP target in RFC 5424 format": [
    () => startUdpReceiver((address) => ["--syslog-method=null", `--syslog-target=${address}`]),
    (line) =>
      `${priority(16, line)}1 ${TIME} ${hostname()} ovn-ic ${PID} ${line.module} - \ufeff${line.text}`,
  ],
  "another facility and pattern": [
    () => startUnixReceiver("-vFACILITY:local3", "-vPATTERN:syslog:%p of %c: %m"),
    (line) => `${priority(19, line)}${line.level} of ${line.module}: ${line.text}`,
  ],
};

describe.each([
  ["ours", OVN_IC_COMMAND],
  ["C", [findOvnProgram("ovn-ic")]],
] as const)("%s", (_, command) => {
  test.each(Object.entries(SYSLOG_METHODS))("%s", async (_way, [listen, format]) => {
    const { args, launcher = [], received } = await listen();
    const words = ["-vconsole:off", ...args];
    const daemon = await DetachedDaemon.start([...launcher, ...command], { args: words });
    expect(daemon.startResult).toEqual({ stdout: "", stderr: "", status: 0 });
    expect(await daemon.appctl("vlog/set", "ANY:unixctl:dbg")).toMatchObject({ status: 0 });
    await daemon.appctl("exit");
    await daemon.stop();
    const log = readFileSync(join(daemon.directory, "ovn-ic.log"), "utf8").trimEnd().split("\n");
    const lines = log.map((line): Line => {
      const [, number = "", module = "", level = "", ...text] = line.split("|");
      return { number, module, level, text: text.join("|") };
    });
    expect(lines.map(({ module }) => module)).toContain("vlog");
    await waitUntil(() => received().length >= lines.length, "all lines have arrived");
    const times = /(?<=^<\d+>(1 )?)([A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d|2\d{3}-\S+Z)/;
    const plain = received().map((message) => message.replace(times, TIME).replace(/(?<= ovn-ic )\d+/, PID));
    expect(plain).toEqual(lines.map((line) => format(line)));
  });
});

test("syslog can be disabled, and an invalid destination is reported", async () => {
  const { args, received } = await startUnixReceiver();
  const words = [...args, "-vsyslog:off", "-vconsole:off", "--syslog-target=nonsense:x"];
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { args: words });
  expect(await daemon.appctl("status")).toMatchObject({ stdout: "Status: standby\n" });
  expect(daemon.log).toContain('socket_util|ERR|nonsense:x: bad port number "x"');
  expect(received()).toEqual([]);
  const refused = await runProgram([...OVN_IC_COMMAND, "--syslog-method=pigeon"], daemon.env);
  expect(refused).toMatchObject({ status: 1, stderr: "ovn-ic: unsupported syslog method 'pigeon'\n" });
});
