/**
 * Instances of the controller. A fault test needs no more of one than this, so that every form in which the
 * controller comes can take its place: as an object in this process, as `ovn-ic sync --watch`, as the daemon.
 */

import { Controller } from "#core/controller/controller";
import type { ControllerConnectOptions } from "#core/controller/options";
import { CONTROLLER_RULES } from "#core/reconcilers/registry";
import type { ZoneRemotes } from "../databases/names.ts";
import { programCommand } from "../programs/built-programs.ts";
import { ChildDaemon } from "../programs/process.ts";

export interface ControllerInstance {
  /** As soon as it is the active one of its zone. */
  readonly active: Promise<void>;
  /** Ends it regularly. */
  stop(): Promise<void>;
}

/** The environment that leads a program to databases. */
export function toDatabaseEnv({ nb, sb, icNb, icSb }: ZoneRemotes): NodeJS.ProcessEnv {
  return { ...process.env, OVN_NB_DB: nb, OVN_SB_DB: sb, OVN_IC_NB_DB: icNb, OVN_IC_SB_DB: icSb };
}

/** An instance in this process. */
export class InProcessInstance implements ControllerInstance {
  readonly controller: Controller;
  readonly active: Promise<void>;

  constructor(remotes: ZoneRemotes, more: Pick<ControllerConnectOptions, "tls" | "readFrom"> = {}) {
    this.controller = new Controller({ remotes, ...more, rules: CONTROLLER_RULES });
    this.active = this.controller.waitUntil(() => this.controller.state === "active");
    this.controller.start();
  }

  stop(): Promise<void> {
    return this.controller.close();
  }
}

/** An instance as `ovn-ic sync --watch`. */
export class SyncWatchInstance extends ChildDaemon implements ControllerInstance {
  readonly active: Promise<void>;
  readonly #listeners = new Set<(state: string) => void>();

  /** @param log of standard error */
  constructor(remotes: ZoneRemotes, log = "/dev/null") {
    const command = [...programCommand("ovn-ic"), "sync", "--watch", "--json"];
    super(command, log, { env: toDatabaseEnv(remotes), pipeStdout: true });
    this.child.stdout?.on("data", (data) => {
      for (const [, state = ""] of String(data).matchAll(/"state":"(\w+)"/g))
        for (const listener of this.#listeners) listener(state);
    });
    this.active = this.waitForState("active");
  }

  /** Resolves the next time that it says that it is in a state. */
  waitForState(wanted: "active" | "standby"): Promise<void> {
    return new Promise((resolve) => {
      const listener = (state: string) => {
        if (state !== wanted) return;
        this.#listeners.delete(listener);
        resolve();
      };
      this.#listeners.add(listener);
    });
  }
}
