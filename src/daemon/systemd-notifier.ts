/** Sends status notifications (sd_notify(3)) and watchdog pings (sd_watchdog_enabled(3)) to systemd. */
import { spawn } from "node:child_process";
import type { Syscalls } from "#platform/system-calls";
import { loadSyscalls } from "#platform/system-calls-koffi";

export class SystemdNotifier {
  readonly #address: string;
  readonly #syscalls: Syscalls | null;
  #watchdog: NodeJS.Timeout | undefined;

  private constructor(address: string, syscalls: Syscalls | null) {
    this.#address = address;
    this.#syscalls = syscalls;
  }

  /**
   * Creates a notifier, or returns null if NOTIFY_SOCKET is not set. Removes systemd's variables from the
   * environment so that child processes do not inherit them.
   */
  static async fromEnvironment(environment: NodeJS.ProcessEnv): Promise<SystemdNotifier | null> {
    const { NOTIFY_SOCKET: address, WATCHDOG_USEC: period, WATCHDOG_PID: pid } = environment;
    for (const name of ["NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"]) delete environment[name];
    if (address === undefined || address === "") return null;
    const notifier = new SystemdNotifier(address, await loadSyscalls());
    const microseconds = Number(period ?? "0");
    const isForThisProcess = pid === undefined || Number(pid) === process.pid;
    if (isForThisProcess && microseconds > 0) notifier.#startWatchdog(microseconds / 1000);
    return notifier;
  }

  /** Sends assignments, such as `READY=1`, `STATUS=...`, `STOPPING=1`. */
  notify(...assignments: string[]): void {
    if (this.#syscalls?.sendDatagram(this.#address, assignments.join("\n")) === true) return;
    // Fall back to systemd-notify(1), which requires NotifyAccess=all.
    const options = { stdio: "ignore", env: { ...process.env, NOTIFY_SOCKET: this.#address } } as const;
    spawn("systemd-notify", assignments, options).once("error", () => undefined);
  }

  close(): void {
    clearInterval(this.#watchdog);
  }

  /**
   * Sends a watchdog ping to systemd twice per watchdog period. The pings are sent from the event loop, so
   * they stop if the process hangs.
   */
  #startWatchdog(period: number): void {
    this.#watchdog = setInterval(() => this.notify("WATCHDOG=1"), period / 2);
    this.#watchdog.unref();
  }
}
