/** Runs one controller together with ovn-northd, and times changes until SB has their logical flows. */
import { join } from "node:path";
import { ServerProcess } from "#client/src/testing/server-process";
import type { ControllerVariant } from "../sync/controller-process.ts";
import { ControllerProcess } from "../sync/controller-process.ts";
import { readCpuTimeMs } from "../sync/cpu.ts";
import type { DatabaseTemplate } from "../sync/databases.ts";
import { closeAll, commit, connectAll, stopAll } from "../sync/databases.ts";
import type { Dataset } from "../sync/dataset.ts";
import { makeUuid, routeRow } from "../sync/dataset.ts";
import { startRowCounters } from "../sync/row-counter.ts";
import type { Sample } from "../sync/session.ts";
import type { Program } from "../upstream.ts";

const STEP_TIMEOUT_MS = 600_000;

/** The changes that can follow the cold start, keyed by the name used on the command line. */
export const CHANGES = { route: "one more route", withdraw: "withdraw a tenth" } as const;
export type ChangeName = keyof typeof CHANGES;

export interface ConvergenceRun {
  readonly variant: ControllerVariant;
  readonly northd: Program;
  readonly template: DatabaseTemplate;
  readonly dataset: Dataset;
  readonly changes: readonly ChangeName[];
}

/**
 * Measures a cold start and then each change, on fresh copies of the databases.
 *
 * @throws Error if the controller exits or a step times out.
 */
export async function measureConvergence(run: ConvergenceRun): Promise<Sample[]> {
  const { variant, dataset, changes } = run;
  const servers = await run.template.start();
  const clients = await connectAll(servers);
  const control = join(servers.nb.dir, "northd.ctl");
  const [program = "", ...words] = run.northd.words;
  const remotes = [`--ovnnb-db=${servers.nb.remote}`, `--ovnsb-db=${servers.sb.remote}`];
  const args = [...words, ...remotes, `--unixctl=${control}`, "-vsyslog:off"];
  const northd = new ServerProcess(program, args, join(servers.nb.dir, "northd.log"));
  const global = clients.nb.replica({ NB_Global: { columns: ["sb_cfg"] } });
  const samples: Sample[] = [];
  let controller: ControllerProcess | undefined;
  let nbCfg = 0;

  /** Increments `nb_cfg` and waits until `sb_cfg` has the same value, as `ovn-nbctl --wait=sb sync` does. */
  async function waitForFlows(): Promise<void> {
    const transaction = clients.nb.transaction();
    transaction.update("NB_Global", makeUuid("global", 0), { nb_cfg: ++nbCfg });
    await commit(transaction);
    await global.when(() => global.table("NB_Global").get(makeUuid("global", 0))?.sb_cfg === nbCfg, {
      timeout: STEP_TIMEOUT_MS,
    });
  }

  try {
    await northd.start([{ path: control }]);
    await waitForFlows();
    const { learned, remotePorts } = await startRowCounters(clients);
    const readNorthdCpuMs = () => readCpuTimeMs(northd.pid);
    let routes = dataset.routes;

    /** Times `change` until NB has the expected number of routes, and until SB has their flows. */
    const measure = async (step: string, change: () => Promise<void>, isLast: boolean) => {
      const [northdCpuBefore, controllerCpuBefore] = [readNorthdCpuMs(), controller?.cpu ?? 0];
      const begin = performance.now();
      await change();
      controller ??= new ControllerProcess(variant, servers);
      const written = Promise.all([
        learned.waitForCount(routes, STEP_TIMEOUT_MS),
        remotePorts.waitForCount(dataset.switches, STEP_TIMEOUT_MS),
      ]);
      await Promise.race([written, controller.ended]);
      const writtenMs = performance.now() - begin;
      await waitForFlows();
      const flowsMs = performance.now() - begin;
      // ovn-northd is still processing the reply to its own transaction. That work is part of this step.
      await waitForFlows();
      samples.push(
        { metric: `${step}, until written to NB`, unit: "ms", value: writtenMs },
        { metric: `${step}, time to flows`, unit: "ms", value: flowsMs },
        { metric: `${step}, northd CPU`, unit: "ms", value: readNorthdCpuMs() - northdCpuBefore },
        { metric: `${step}, controller CPU`, unit: "ms", value: controller.cpu - controllerCpuBefore },
        { metric: `${step}, peak memory`, unit: "MiB", value: controller.memory.peak },
      );
      if (!isLast) await controller.waitUntilIdle();
    };

    await measure("cold start", async () => {}, changes.length === 0);
    for (const name of changes) {
      const transaction = clients.icSb.transaction();
      if (name === "route") {
        transaction.insert("Route", routeRow(dataset, dataset.routes) as never);
        routes++;
      } else {
        for (let n = 0; n < dataset.routes / 10; n++, routes--)
          transaction.delete("Route", makeUuid("route", n));
      }
      await measure(CHANGES[name], () => commit(transaction), name === changes.at(-1));
    }
    return samples;
  } finally {
    await controller?.stop("SIGKILL");
    await northd.kill("SIGKILL");
    await closeAll(clients);
    await stopAll(servers);
  }
}
