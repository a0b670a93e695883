/**
 * Implements `--syslog-method` and `--syslog-target` (ovs-vswitchd(8), "Logging Options"), using the OVS
 * message formats. Undeliverable messages are dropped, because logging must not block the daemon.
 */
import { isIPv6 } from "node:net";
import { KOFFI_INSTALL_HINT, loadSyscalls } from "#platform/system-calls-koffi";
import type { LogLevel } from "./log-levels.ts";
import type { LogRecord } from "./log-pattern.ts";
import { formatLogRecord, syslogPriority } from "./log-pattern.ts";
import { parseSyslogAddress, SYSLOG_PORT } from "./syslog-address.ts";

/** A syslog destination. */
export interface SyslogTarget {
  /** Builds a datagram. `line` is the record formatted with the syslog pattern. */
  readonly format: (record: LogRecord, line: string) => string;
  readonly send: (datagram: string) => void;
}

/**
 * The result of opening the syslog destinations: the open destinations and any messages that should be
 * logged.
 */
export interface SyslogSetup {
  readonly targets: SyslogTarget[];
  readonly startupMessages: { readonly level: LogLevel; readonly module: string; readonly text: string }[];
}

/** Socket used by syslog(3). */
const LOCAL_SOCKET = "/dev/log";
/** Maximum time to wait for the receiver to accept a message. */
const SEND_TIMEOUT_MS = 500;
/**
 * The length of the backoff period after a send timeout, in milliseconds. During this period, messages are
 * sent without waiting for the syslog receiver.
 */
const NONBLOCKING_PERIOD_MS = 10_000;
/** Default facility (RFC 5424 §6.2.1). */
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
 * Opens the syslog destinations.
 *
 * @param method `libc`, `null`, `unix:FILE` or `udp:HOST[:PORT]`. null selects `libc` if it is available.
 * @param target additional HOST:PORT destination, independent of `method`.
 */
export async function openSyslog(method: string | null, target: string | null): Promise<SyslogSetup> {
  const syslog: SyslogSetup = { targets: [], startupMessages: [] };
  const [, kind, address = ""] = /^([^:]*):?(.*)$/s.exec(method ?? "libc") ?? [];
  if (kind === "udp") await addUdpTarget(syslog, address, SYSLOG_PORT, formatPlain);
  else if (kind !== "null") await addUnixTarget(syslog, kind === "unix" ? address : null, method);
  if (target !== null) {
    await addUdpTarget(syslog, target, null, formatRfc5424);
    const text = "--syslog-target flag is deprecated, use --syslog-method instead";
    syslog.startupMessages.push({ level: "WARN", module: "vlog", text });
  }
  return syslog;
}

/**
 * Adds a syslog destination on a unix socket.
 *
 * @param path the socket's path, or null to use the same socket and message format as syslog(3).
 */
async function addUnixTarget(syslog: SyslogSetup, path: string | null, method: string | null): Promise<void> {
  const syscalls = await loadSyscalls();
  if (syscalls !== null) {
    const send = createSender((datagram, timeoutMs) =>
      syscalls.sendDatagram(path ?? LOCAL_SOCKET, datagram, timeoutMs),
    );
    syslog.targets.push({ format: path === null ? formatLibc : formatPlain, send });
  } else if (method !== null) {
    const text = `cannot log to syslog (${method}): ${KOFFI_INSTALL_HINT}`;
    syslog.startupMessages.push({ level: "WARN", module: "vlog", text });
  }
}

/**
 * Creates a function that sends messages and waits if the receiver is slow. After a timeout, the function
 * temporarily sends messages without waiting.
 */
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
  defaultPort: number | null,
  format: SyslogTarget["format"],
): Promise<void> {
  const parsed = parseSyslogAddress(address, defaultPort);
  if ("error" in parsed) {
    syslog.startupMessages.push({ level: "ERR", module: "socket_util", text: parsed.error });
    return;
  }
  const { host, port } = parsed;
  const { createSocket } = await import("node:dgram");
  const socket = createSocket(isIPv6(host) ? "udp6" : "udp4");
  socket.on("error", () => undefined);
  socket.unref();
  syslog.targets.push({ format, send: (datagram) => socket.send(datagram, port, host, () => undefined) });
}
