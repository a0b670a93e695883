/**
 * A common interface for the three kinds of controller that fault tests run: the in-process controller, `sync
 * --watch` and the daemon.
 */

import { Controller } from "#core/sync/controller/controller";
import type { ControllerConnectOptions } from "#core/sync/controller/options";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/registry";
import type { ZoneRemotes } from "../databases/names.ts";
import { programCommand } from "../programs/built-programs.ts";
import { ChildDaemon } from "../programs/process.ts";
import { waitUntil, withDeadline } from "../wait.ts";

export interface ControllerInstance {
  /** Resolves when the instance becomes active. */
  readonly active: Promise<void>;
  /** Stops the instance gracefully. */
  stop(): Promise<void>;
}

/** Returns the environment variables that select the databases. */
export function toDatabaseEnv({ nb, sb, icNb, icSb }: ZoneRemotes): NodeJS.ProcessEnv {
  return { ...process.env, OVN_NB_DB: nb, OVN_SB_DB: sb, OVN_IC_NB_DB: icNb, OVN_IC_SB_DB: icSb };
}

/** An in-process controller. */
export class InProcessInstance implements ControllerInstance {
  readonly controller: Controller;

  constructor(remotes: ZoneRemotes, more: Pick<ControllerConnectOptions, "tls" | "readFrom"> = {}) {
    this.controller = new Controller({ remotes, ...more, rules: CONTROLLER_RULES });
    this.controller.start();
  }

  get active(): Promise<void> {
    const { controller } = this;
    return withDeadline(
      controller.waitUntil(() => controller.state === "active"),
      () => `the controller is active (state: ${controller.state})`,
    );
  }

  stop(): Promise<void> {
    return this.controller.close();
  }
}

/** A `sync --watch` process. */
export class SyncWatchInstance extends ChildDaemon implements ControllerInstance {
  #wasActive = false;

  /** @param log the file for standard error */
  constructor(remotes: ZoneRemotes, log = "/dev/null") {
    const command = [...programCommand("ovn-ic"), "sync", "--watch", "--json"];
    super(command, log, { env: toDatabaseEnv(remotes), pipeStdout: true });
    this.child.stdout?.on("data", (data) => {
      if (String(data).includes('"state":"active"')) this.#wasActive = true;
    });
  }

  get active(): Promise<void> {
    return waitUntil(() => this.#wasActive, `sync process ${this.pid} is active`);
  }
}
