// Runs ovs-ofctl(8) and ovs-appctl(8) on the integration bridge. Both programs use OVS_RUNDIR.

import { execFile } from "node:child_process";
import { ProblemError } from "#core/util/problem";
import type { SwitchControl } from "./pipeline.ts";
import { formatInjection, INGRESS_TABLE } from "./pipeline.ts";
import type { ActiveTransitPort } from "./targets.ts";

const ETHERNET_HEADER_BYTES = 14;

/** The bridge whose flows ovn-controller manages. All methods throw a ProblemError if a program fails. */
export class IntegrationBridge implements SwitchControl {
  readonly #name: string;
  readonly #timeout: number;

  /** @param timeout the time limit for each program, in milliseconds */
  constructor(name: string, timeout: number) {
    this.#name = name;
    this.#timeout = timeout;
  }

  appctl(command: string, ...args: string[]): Promise<string> {
    return this.#run("ovs-appctl", ["--", command, ...args]);
  }

  /** Injects each frame into a transit switch, as if the local router had sent the frame. */
  send(packets: readonly { readonly port: ActiveTransitPort; readonly frame: string }[]): Promise<void> {
    return this.commitBundle(
      packets.map(
        ({ port, frame }) => `packet-out in_port=controller packet=${frame} actions=${formatInjection(port)}`,
      ),
    );
  }

  /** Executes the lines of an `ovs-ofctl bundle` file atomically. */
  async commitBundle(lines: readonly string[]): Promise<void> {
    await this.#run("ovs-ofctl", ["-O", "OpenFlow15", "bundle", this.#name, "-"], `${lines.join("\n")}\n`);
  }

  /** Returns the flows that match a filter, in the format of `ovs-ofctl dump-flows`. */
  dumpFlows(filter: string): Promise<string> {
    return this.#run("ovs-ofctl", ["-O", "OpenFlow15", "dump-flows", this.#name, filter]);
  }

  /**
   * Waits for the end of the current revalidation pass. A pass applies flow changes to the datapath and
   * updates the flow counters. The current pass may have started before the call, so call this method twice
   * to wait for a pass that started after the first call.
   */
  async waitForRevalidation(): Promise<void> {
    await this.appctl("revalidator/wait");
  }

  /**
   * Returns a router port's `options:gateway_mtu`, or null if the option is not set. The value is read from
   * the flows, because a gateway usually has no access to NB.
   */
  async readGatewayMtu({ routerKey, routerPort }: ActiveTransitPort): Promise<number | null> {
    const flows = await this.dumpFlows(
      `table=${INGRESS_TABLE},metadata=${routerKey},reg14=${routerPort.tunnel_key}`,
    );
    const [, frameSize] = /check_pkt_larger\((\d+)\)/.exec(flows) ?? [];
    return frameSize === undefined ? null : Number(frameSize) - ETHERNET_HEADER_BYTES;
  }

  #run(program: string, args: readonly string[], input = ""): Promise<string> {
    return new Promise((resolve, reject) => {
      const options = { timeout: this.#timeout, maxBuffer: 2 ** 26 };
      const child = execFile(program, args, options, (error, stdout, stderr) => {
        if (error === null) return resolve(stdout);
        if (error.code === "ENOENT")
          return reject(
            new ProblemError(`${program} not found`, {
              hints: ["install Open vSwitch's programs, or add them to PATH"],
            }),
          );
        const reason = error.killed ? "timed out" : stderr.trim().replace(/\s*\n\s*/g, "; ") || error.message;
        const hint = /permission denied/i.test(reason)
          ? "run this command as root"
          : `check that ovs-vswitchd is running and has the bridge ${this.#name}`;
        reject(new ProblemError(`${program} failed: ${reason}`, { hints: [hint] }));
      });
      // A program that exits early closes the pipe. Its exit status reports the failure.
      child.stdin?.on("error", () => {}).end(input);
    });
  }
}
