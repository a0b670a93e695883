/** Collects the warnings and errors that this toolkit's programs log on a Debian machine. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import type { DebianMachine } from "./debian-machine.ts";

const UNITS = ["ovn-ic-tools", "ovn-ic-monitor", "ovn-ic-gateway-ping", "ovn-ic-sync", "cron"];
/** A daemon's or a command's warning, a failed or faulty unit, or a cron job that has printed anything. */
const WARNING =
  /\|(WARN|ERR|EMER)\||\b(warning|error)\b|Failed with result|unset environment|discarding output/;
/** This line only takes the level of the message that follows it. */
const RATE_LIMIT_SUMMARY = /\|Dropped \d+ log messages /;
/** Under Debian's unit, the controller logs its warnings only to this file. */
const CONTROLLER_LOG = "/var/log/ovn/ovn-ic.log";

export class LoggedWarnings {
  readonly #machine: DebianMachine;
  #readLineCount = 0;
  #isToolkitLogging = false;

  private constructor(machine: DebianMachine) {
    this.#machine = machine;
  }

  static async watch(machine: DebianMachine): Promise<LoggedWarnings> {
    // OVN's controller writes to the same file, so record which program each start runs.
    const dropIns = machine.path("/etc/systemd/system/ovn-ic.service.d");
    mkdirSync(dropIns, { recursive: true });
    const dropIn = `[Service]\nExecStartPre=sh -c 'realpath /usr/bin/ovn-ic >>${CONTROLLER_LOG}'\n`;
    writeFileSync(`${dropIns}/program.conf`, dropIn);
    await machine.run("systemctl", "daemon-reload");
    return new LoggedWarnings(machine);
  }

  /** Returns the warnings since the previous call. */
  async take(): Promise<string[]> {
    await this.#machine.run("journalctl", "--sync");
    const units = UNITS.map((unit) => `--unit=${unit}`);
    const journal = await this.#machine.run("journalctl", "--cursor-file=/root/journal-cursor", ...units);
    return [...journal.split("\n"), ...this.#readControllerLog()].filter(
      (line) => WARNING.test(line) && !RATE_LIMIT_SUMMARY.test(line),
    );
  }

  *#readControllerLog(): Generator<string> {
    const text = readFileSync(this.#machine.path(CONTROLLER_LOG), "utf8");
    for (const line of text.split("\n").slice(this.#readLineCount, -1)) {
      this.#readLineCount++;
      if (line.startsWith("/")) this.#isToolkitLogging = line.includes("ovn-ic-tools");
      else if (this.#isToolkitLogging) yield line;
    }
  }
}
