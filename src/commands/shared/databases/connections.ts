// The connections of the running command.

import type { Command } from "commander";
import type { ConnectionLimits, PoolLimits } from "#core/connection/connection-pool";
import { ConnectionPool } from "#core/connection/connection-pool";
import { DEFAULT_TIMEOUT_MS } from "#core/connection/timeouts";
import { getCommandClock } from "../command-clock.ts";
import { toTimeoutMs } from "../seconds.ts";

let current: PoolLimits | null = null;

/** Gives a command one pool, which is closed when the command ends. */
export function manageConnections(command: Command): Command {
  return command
    .hook("preAction", (_, action) => {
      const { timeout: seconds, maxMessageSize } = action.opts<{
        timeout?: number;
        maxMessageSize?: number;
      }>();
      const timeout = seconds === undefined ? DEFAULT_TIMEOUT_MS : toTimeoutMs(seconds);
      const measuresSilence = action.getOptionValueSource("timeout") !== "cli";
      const clock = getCommandClock();
      current = { pool: new ConnectionPool({ timeout, maxMessageSize, measuresSilence, clock }), timeout };
    })
    .hook("postAction", async () => {
      await current?.pool.close();
      current = null;
    });
}

/** Like `getConnections`, for reads that can also open connections of their own. */
export function getReadLimits({ timeout }: { readonly timeout: number }): ConnectionLimits {
  return current ?? { timeout: toTimeoutMs(timeout) };
}

/** Returns the pool, and the value of `--timeout` in milliseconds. */
export function getConnections(): PoolLimits {
  if (current === null) throw new Error("the command has no connection options");
  return current;
}
