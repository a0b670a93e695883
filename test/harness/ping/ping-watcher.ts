import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { programCommand } from "../programs/built-programs.ts";
import { ChildDaemon } from "../programs/process.ts";
import { expectEventually, waitUntil } from "../wait.ts";

/** A process that runs `ovn-icctl gateway ping --watch`. */
export class PingWatcher extends ChildDaemon {
  readonly #logPath: string;

  private constructor(env: NodeJS.ProcessEnv, icSb: string, port: number) {
    const log = join(env.OVS_RUNDIR ?? "", `ping-${randomUUID()}.log`);
    const options = ["--watch", `--metrics-listen=${port}`, `--ic-sb-db=${icSb}`];
    super([...programCommand("ovn-icctl"), "gateway", "ping", ...options], log, { env });
    this.#logPath = log;
  }

  /** Starts a watcher on a chassis, and waits until it serves metrics. The default port is a free one. */
  static async start(
    chassis: { readonly env: NodeJS.ProcessEnv },
    icSb: string,
    port = 0,
  ): Promise<PingWatcher> {
    const watcher = new PingWatcher(chassis.env, icSb, port);
    await waitUntil(() => watcher.address !== "" || !watcher.running, "the watcher serves metrics");
    if (!watcher.running) throw new Error(`the watcher exited: ${watcher.log}`);
    return watcher;
  }

  /** The output so far. */
  get log(): string {
    return readFileSync(this.#logPath, "utf8");
  }

  /** The `IP:PORT` of the metrics server. */
  get address(): string {
    return /metrics at http:\/\/(.*)\/metrics/.exec(this.log)?.[1] ?? "";
  }

  /** Returns the text of `/metrics`. */
  async scrape(): Promise<string> {
    return (await fetch(`http://${this.address}/metrics`)).text();
  }

  /** Returns the total of a probe counter over all tunnels. */
  async countProbes(kind: "sent" | "received"): Promise<number> {
    const samples = (await this.scrape()).matchAll(new RegExp(`probes_${kind}_total\\{.*\\} (\\d+)`, "g"));
    return [...samples].reduce((sum, [, value]) => sum + Number(value), 0);
  }

  /** Waits until the output has a text. A scrape can show a state before the watcher's next round logs it. */
  async waitForLog(text: string | RegExp): Promise<void> {
    const isLogged = () => (typeof text === "string" ? this.log.includes(text) : text.test(this.log));
    await waitUntil(isLogged, `the watcher logs ${text}`).catch((cause: unknown) => {
      throw new Error(`missing message: ${text}; the watcher logged:\n${this.log}`, { cause });
    });
  }

  /** Waits until the metrics show this state of the watcher, and exactly these tunnel states by remote gateway. */
  async waitForStates(state: string, tunnels: Readonly<Record<string, string>> = {}): Promise<void> {
    const read = async () => {
      const text = await this.scrape();
      const samples = [...text.matchAll(/remote_gateway="(.*)",state="(\w+)"\} 1/g)];
      return [
        /ping_state\{.*state="(\w+)"\} 1/.exec(text)?.[1],
        Object.fromEntries(samples.map(([, name = "", value]) => [name, value])),
      ];
    };
    await expectEventually(read, [state, tunnels]).catch((cause: unknown) => {
      throw new Error(`unexpected states; the watcher logged:\n${this.log}`, { cause });
    });
  }
}
