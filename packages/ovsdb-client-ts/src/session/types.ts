import type { Connection, RequestOptions } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import type { OvsdbError } from "../support/errors.ts";
import type { RemoteCommands } from "../transport/command.ts";
import type { TlsOptions } from "../transport/tls.ts";

export type LogLevel = "debug" | "info" | "warn";
export type LogModule = "reconnect" | "jsonrpc" | "stream_ssl" | "ovsdb_cs";
export interface Log {
  (level: LogLevel, module: LogModule, text: string): void;
  /**
   * Checks whether a log level is enabled for a module. As in Open vSwitch, the `jsonrpc` module can log
   * every JSON-RPC message at `debug` level. This logging is expensive, so the session logs the messages only
   * if this function returns true.
   */
  readonly isEnabled?: (level: LogLevel, module: LogModule) => boolean;
}

export interface SessionOptions {
  /** Remotes in ovsdb(7) "Connection Methods" syntax, as a comma-separated string or an array. */
  remotes: string | readonly string[];
  /** Name of the database, for example "OVN_IC_Northbound". */
  database: string;
  /**
   * Connect only to the leader of a clustered database. This option also excludes relays, because a lock
   * taken on a relay has no effect on the upstream server. Default true.
   */
  leaderOnly?: boolean;
  /** Allows connections to relay servers. Default `!leaderOnly`. */
  allowRelays?: boolean;
  /**
   * Allows connections to a cluster member without quorum, and to a relay without its source. Their rows can be out
   * of date, so use this option only to observe a server's `status`. Default false.
   */
  allowDisconnected?: boolean;
  /** Try the remotes in random order. Default true. */
  shuffle?: boolean;
  /** Accept only servers of the cluster with this ID (`cid` in `_Server.Database`). */
  clusterId?: string;
  /**
   * An additional check of each new connection, which runs after the server has passed the other checks. It
   * resolves to null to accept the server, or to the reason for trying another one. The connection is not used
   * meanwhile.
   */
  checkServer?: (remote: string) => Promise<string | null>;
  /**
   * Milliseconds of inactivity before a probe is sent. A value of 0 disables probes. Other values below 1000
   * are raised to 1000. Default 5000, or 0 for Unix sockets.
   */
  probeInterval?: number;
  /**
   * The delay between connection attempts, in milliseconds. The delay starts at `min` and doubles up to
   * `max`. Each delay is shortened by a random fraction of at most `jitter` (0 to 1).
   *
   * @default { min: 1000, max: 8000, jitter: 0 }
   */
  backoff?: { min: number; max: number; jitter?: number };
  /**
   * Milliseconds after which the next remote is tried while an attempt is still in progress (RFC 8305 §5).
   * The first suitable server is used. A value of 0 tries all remotes at once. Default 250.
   */
  attemptDelay?: number;
  /**
   * Milliseconds for which a cluster leader is not selected after it has responded, so that an overlapping attempt
   * can select a follower. Use it with `leaderOnly: false` to keep reads away from the leader. Default 0.
   */
  leaderDelay?: number;
  /**
   * Milliseconds allowed for opening one connection, including the TLS handshake. Default 8000. The server must
   * then report its status within 30 seconds and two probe intervals, unless this option allows longer.
   */
  connectTimeout?: number;
  tls?: TlsOptions;
  /**
   * The commands of `command:NAME` remotes. Each connection runs its command without a shell or a terminal, and
   * uses the command's standard input and output. The command ends with the connection or with this process.
   *
   * At most 8 commands of a process start at a time. A command occupies its slot until it sends data or ends, for
   * at most 5 seconds. The wait for a slot does not count toward `connectTimeout`.
   */
  commands?: RemoteCommands;
  /**
   * If false, each remote is tried once, and the session closes with a ConnectionError if all fail. While an attempt
   * hangs, unsuitable servers are checked again, because they may elect a new leader. Default true.
   */
  retry?: boolean;
  log?: Log;
  /** Maximum size of a received message in bytes. A larger message closes the connection. Default 1 GiB. */
  maxMessageSize?: number;
  /**
   * Maximum number of JSON values in a received message, at least 65536. This option limits memory use,
   * because a malicious 10 MB message can expand to 218 MB when parsed. Default `maxMessageSize / 8`.
   */
  maxNodes?: number;
}

/** Connection state of a session. See session.ts for the transitions. */
export type SessionState = "void" | "backoff" | "connecting" | "listening" | "checking" | "up" | "closed";

/** A component that is notified when a session's connection becomes usable or unusable. */
export interface SessionParticipant {
  /** Called with a usable connection. State from earlier connections may be stale. */
  up(connection: Connection): void;
  /**
   * Called when the connection becomes unusable, the schema changes, or the server cancels monitors. In the
   * last two cases, `up` is usually called again with the same connection. The participant must then reload
   * the schema and the database contents.
   */
  down(error: OvsdbError): void;
  /** Called in stream order for each notification on the current connection. */
  notification(method: string, params: readonly JsonValue[]): void;
}

export interface SessionRequestOptions extends RequestOptions {
  /** Wait for the session to come up instead of failing immediately. Default false. */
  wait?: boolean;
}
