import { Command } from "commander";
import type { WriteOptions } from "#commands/icctl/change/options";
import { addWriteOptions } from "#commands/icctl/change/options";
import { parseRouterArgument } from "#commands/icctl/change/router-argument";
import { runInSession } from "#commands/icctl/change/run-change";
import { runSubcommand } from "#commands/shared/output";
import { resolveTransitName } from "#deployment/names/transit-names";
import { detachRouter } from "#operations/attach/detach-router";

interface DetachOptions extends WriteOptions {
  readonly routerPort?: string;
}

export function detachCommand(): Command {
  const command = new Command("detach")
    .argument("<[ZONE/]ROUTER>", "Logical router, or a logical switch if TS is a transit router")
    .argument("<TS>", "Transit switch or transit router")
    .option(
      "--router-port <NAME>",
      "Remove only this router port (default: all of the router's ports on TS)",
    );
  return addWriteOptions(command).action((router: string, ts: string, options: DetachOptions) =>
    runSubcommand("detach", () => runDetach(router, ts, options)),
  );
}

function runDetach(target: string, ts: string, options: DetachOptions): Promise<number> {
  const { routerPort } = options;
  return runInSession(
    "detach",
    options,
    (session, run) => {
      const transit = resolveTransitName(session.deployment(), ts);
      return detachRouter(session, { ...parseRouterArgument(session, target), transit, routerPort }, run);
    },
    { domains: { switches: [ts], routers: [target] } },
  );
}
