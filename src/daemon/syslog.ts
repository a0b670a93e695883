/**
 * Syslog: where `--syslog-method` and `--syslog-target` (ovs-vswitchd(8), "Logging Options") send log lines,
 * in the forms in which the C programs send them. What nobody takes is lost: a log must not hold up a daemon.
 */
import { isIPv6 } from "node:net";
import { KOFFI_INSTALL_HINT, loadSyscalls } from "#platform/system-calls-koffi";
import type { LogLevel } from "./log-levels.ts";
import type { LogRecord } from "./log-pattern.ts";
import { formatLogRecord, syslogPriority } from "./log-pattern.ts";

/** A way to syslog. */
export interface SyslogTarget {
  /** The datagram that a message becomes. `line`: as the pattern for syslog has it. */
  readonly format: (record: LogRecord, line: string) => string;
  readonly send: (datagram: string) => void;
}

/** Ways to syslog, and what is to be said in the log about those that were asked for. */
export interface SyslogSetup {
  readonly targets: SyslogTarget[];
  readonly startupMessages: { readonly level: LogLevel; readonly module: string; readonly text: string }[];
}

/** Where syslog(3) of the C library sends. */
const LOCAL_SOCKET = "/dev/log";
/** Milliseconds that a receiver has for a line … */
const SEND_TIMEOUT_MS = 500;
/** … and for which one that didn't take a line in that time is not waited for. */
const NONBLOCKING_PERIOD_MS = 10_000;
/** RFC 5424 §6.2.1: the facility when nobody has named one. */
const FACILITY_DAEMON = 3;
const RFC_5424_PATTERN = "<%B>1 %D{%Y-%m-%dT%H:%M:%S.###Z} %E %A %P %c - \ufeff%m";

const formatPlain: SyslogTarget["format"] = ({ level, facility }, line) =>
  `<${syslogPriority(level, facility ?? FACILITY_DAEMON)}>${line}`;
const formatLibc: SyslogTarget["format"] = (record, line) =>
  formatPlain(record, `${formatLogRecord("%d{%h %e %T} %A: ", record)}${line}`);
const formatRfc5424: SyslogTarget["format"] = (record) => formatLogRecord(RFC_5424_PATTERN, record);

export function isSyslogMethod(text: string): boolean {
  return text === "libc" || text === "null" || /^(unix|udp):/.test(text);
}

/**
 * Looks for the ways to syslog.
 *
 * @param method `libc`, `null`, `unix:FILE` or `udp:HOST:PORT`; null: nothing was said about it, so it is
 *   `libc` where that is possible.
 * @param target HOST:PORT, to which everything goes as well, whatever the method is.
 */
export async function openSyslog(method: string | null, target: string | null): Promise<SyslogSetup> {
  const syslog: SyslogSetup = { targets: [], startupMessages: [] };
  const [, kind, address = ""] = /^([^:]*):?(.*)$/s.exec(method ?? "libc") ?? [];
  if (kind === "udp") await addUdpTarget(syslog, address, formatPlain);
  else if (kind !== "null") await addUnixTarget(syslog, kind === "unix" ? address : null, method);
  if (target !== null) {
    await addUdpTarget(syslog, target, formatRfc5424);
    const text = "--syslog-target flag is deprecated, use --syslog-method instead";
    syslog.startupMessages.push({ level: "WARN", module: "vlog", text });
  }
  return syslog;
}

/** @param path of a unix socket; null: as the C library does it. */
async function addUnixTarget(syslog: SyslogSetup, path: string | null, method: string | null): Promise<void> {
  const syscalls = await loadSyscalls();
  if (syscalls !== null) {
    const send = createSender((datagram, timeoutMs) =>
      syscalls.sendDatagram(path ?? LOCAL_SOCKET, datagram, timeoutMs),
    );
    syslog.targets.push({ format: path === null ? formatLibc : formatPlain, send });
  } else if (method !== null) {
    const text = `nothing is sent to syslog (${method}): ${KOFFI_INSTALL_HINT}`;
    syslog.startupMessages.push({ level: "WARN", module: "vlog", text });
  }
}

/** A receiver that has fallen behind is waited for; one that takes nothing is not, for a while. */
function createSender(send: (datagram: string, timeoutMs: number) => boolean): SyslogTarget["send"] {
  let stuckUntil = 0;
  return (datagram) => {
    const timeoutMs = performance.now() < stuckUntil ? 0 : SEND_TIMEOUT_MS;
    if (!send(datagram, timeoutMs)) stuckUntil = performance.now() + NONBLOCKING_PERIOD_MS;
  };
}

async function addUdpTarget(
  syslog: SyslogSetup,
  address: string,
  format: SyslogTarget["format"],
): Promise<void> {
  const [, bracketed, name = "", port = ""] = /^(?:\[(.*)\]|([^:]*))(?::(.*))?$/s.exec(address) ?? [];
  const number = Number(port);
  if (!(/^\d+$/.test(port) && number > 0 && number < 65_536)) {
    syslog.startupMessages.push({
      level: "ERR",
      module: "socket_util",
      text: `${address}: bad port number "${port}"`,
    });
    return;
  }
  const host = bracketed ?? name;
  const { createSocket } = await import("node:dgram");
  const socket = createSocket(isIPv6(host) ? "udp6" : "udp4");
  socket.on("error", () => undefined);
  socket.unref();
  syslog.targets.push({ format, send: (datagram) => socket.send(datagram, number, host, () => undefined) });
}
