import { join } from "node:path";
import { ServerProcess } from "#client/src/testing/server-process";

export interface Northd {
  restart(): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Starts a zone's northd on the given databases.
 *
 * @param sandbox the sandbox directory
 */
export async function startNorthd(zone: string, sandbox: string, nb: string, sb: string): Promise<Northd> {
  const path = join(sandbox, zone, "northd.ctl");
  const args = [`--ovnnb-db=${nb}`, `--ovnsb-db=${sb}`, `--unixctl=${path}`, "-vsyslog:off"];
  const northd = new ServerProcess("ovn-northd", args, join(sandbox, zone, "northd.log"));
  const listeners = [{ path }];
  await northd.start(listeners);
  return {
    async restart() {
      await northd.kill("SIGKILL");
      await northd.start(listeners);
    },
    stop: () => northd.stop(),
  };
}
