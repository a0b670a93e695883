/** The log level for each destination and module, as set by `-vSPEC` and `vlog/set` (ovs-appctl(8)). */

export type LogLevel = "EMER" | "ERR" | "WARN" | "INFO" | "DBG";
export type LogDestination = "console" | "syslog" | "file";

/** Thresholds in order of increasing verbosity. */
const LEVELS = ["OFF", "EMER", "ERR", "WARN", "INFO", "DBG"] as const;
const DESTINATIONS: readonly LogDestination[] = ["console", "syslog", "file"];

/** The log modules that are common to all OVSDB client programs. */
const COMMON_MODULES =
  "backtrace command_line coverage daemon daemon_unix dns_resolve fatal_signal hmap jsonrpc lockfile memory ovs_rcu ovs_thread ovsdb_cs " +
  "ovsdb_error ovsdb_idl poll_loop process reconnect signals socket_util socket_util_unix stopwatch stream stream_fd " +
  "stream_ssl stream_tcp stream_unix svec timeval unixctl util uuid vlog";

export type LogThreshold = (typeof LEVELS)[number];

/** Thrown for an invalid `-v` or `vlog/set` spec. */
export class LogSpecError extends Error {
  override readonly name = "LogSpecError";
}

export interface LogLevelOptions {
  /** Program-specific modules, in addition to the common ones. */
  readonly modules: readonly string[];
  /** The initial log level for the console. The initial level for the log file and for syslog is INFO. */
  readonly console: LogThreshold;
  /** Modules whose initial log level is WARN. */
  readonly quiet?: readonly string[];
}

export class LogLevels {
  /** All modules, sorted. */
  readonly modules: readonly string[];
  readonly #defaults: Map<LogDestination, LogThreshold>;
  readonly #modules = new Map<string, LogThreshold>();

  constructor({ modules, console, quiet = [] }: LogLevelOptions) {
    this.modules = [...new Set([...COMMON_MODULES.split(" "), ...modules])].sort();
    this.#defaults = new Map([
      ["console", console],
      ["syslog", "INFO"],
      ["file", "INFO"],
    ]);
    for (const destination of DESTINATIONS) {
      for (const module of quiet) this.#modules.set(`${destination} ${module}`, "WARN");
    }
  }

  isEnabled(destination: LogDestination, module: string, level: LogLevel): boolean {
    return LEVELS.indexOf(level) <= LEVELS.indexOf(this.threshold(destination, module));
  }

  /** Returns the least severe level that is logged. */
  threshold(destination: LogDestination, module: string): LogThreshold {
    return this.#modules.get(`${destination} ${module}`) ?? this.#defaults.get(destination) ?? "OFF";
  }

  /**
   * Applies a log level specification, which consists of a destination, a level and a module. Each part is
   * optional.
   *
   * @throws LogSpecError for an unknown word.
   * @example levels.set("console:ic_nbctl:dbg");
   */
  set(spec: string): void {
    let destination: LogDestination | null = null;
    let level: LogThreshold | null = null;
    let module: string | null = null;
    for (const word of spec.split(/[ ,:]+/).filter((token) => token !== "")) {
      const lower = word.toLowerCase();
      const known = LEVELS.find((candidate) => candidate === word.toUpperCase());
      if (known !== undefined) level = requireUnset(level, known, "levels");
      else if (isLogDestination(lower)) destination = requireUnset(destination, lower, "destinations");
      else if (this.modules.includes(lower)) module = requireUnset(module, lower, "modules");
      else if (lower !== "any") throw new LogSpecError(`no destination, level, or module "${word}"`);
    }
    for (const target of destination === null ? DESTINATIONS : [destination])
      this.#set(target, module, level ?? "DBG");
  }

  #set(destination: LogDestination, module: string | null, level: LogThreshold): void {
    if (module !== null) {
      this.#modules.set(`${destination} ${module}`, level);
      return;
    }
    for (const key of [...this.#modules.keys()]) {
      if (key.startsWith(`${destination} `)) this.#modules.delete(key);
    }
    this.#defaults.set(destination, level);
  }
}

export function isLogDestination(word: string): word is LogDestination {
  return DESTINATIONS.some((destination) => destination === word);
}

function requireUnset<W>(before: W | null, word: W, what: string): W {
  if (before !== null) throw new LogSpecError(`cannot specify multiple ${what}`);
  return word;
}
