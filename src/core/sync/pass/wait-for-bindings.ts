// A pass must wait for rows that other processes create. The gateway of a remote port can be set only after ovn-northd
// has created the port's binding. A tunnel key can be copied only after the holder of the IC-SB lock has allocated it.
// A port's flows can be refreshed only after ovn-northd has applied that key.

import type { ZoneView } from "#core/model/index";
import { summarizeMissingDatapaths } from "#core/model/index";
import { NORTHD_VERSION_OPTION } from "#core/schema/keys/index";
import type { Clock } from "#core/util/clock";
import { summarizeNames } from "#core/util/summarize-names";
import type { Controller } from "../controller/index.ts";
import { listPortsAwaitingKey } from "../reconcilers/index.ts";

/** How long to wait for the bindings. Any remaining work is left to the next pass. */
const BINDING_TIMEOUT_MS = 10_000;

/** Lists the remote ports on transit switches that wait for ovn-northd, whichever pass has created them. */
function listUnboundPorts(view: ZoneView): string[] {
  // ovn-northd sets this option. A zone without it has never had an ovn-northd, so there is nothing to wait for.
  if (!NORTHD_VERSION_OPTION.has(view)) return [];
  const isUnbound = (name: string) =>
    view.nbIndexes.remotePortByName.has(name) && view.sbIndexes.portByName.get(name) === undefined;
  return [...view.icSb.Port_Binding].map(({ logical_port }) => logical_port).filter(isUnbound);
}

/** Describes the bindings that another process has yet to create or update. Returns null if there are none. */
export function describeMissingBindings({ view }: Controller): string | null {
  // Wait for tunnel keys only if this controller is queued for the IC-SB lock. A controller that RBAC
  // restricts never gets that lock. If this controller holds the lock and finds no free key, it reports that
  // separately.
  const datapaths = view.leader || view.restricted ? null : summarizeMissingDatapaths(view);
  if (datapaths !== null)
    return `the controller that holds the IC-SB lock has not allocated a tunnel key for ${datapaths}; check the other zones' controllers`;
  const [ports] = summarizeNames("remote port", listUnboundPorts(view));
  if (ports !== undefined)
    return `ovn-northd has not created a binding for ${ports}; check that ovn-northd is running`;
  const [local] = summarizeNames(
    "port",
    view.passCache.run(() => listPortsAwaitingKey(view)),
  );
  return local === undefined
    ? null
    : `ovn-northd has not applied the tunnel key of ${local}; check that ovn-northd is running`;
}

/** Waits until all bindings exist and the controller has written the resulting changes. */
export async function waitForBindings(
  controller: Controller,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  const deadline = new AbortController();
  const listPending = () => [(controller.settled && describeMissingBindings(controller)) || "changes remain"];
  const wait = { name: "bindings", timeout: BINDING_TIMEOUT_MS, listPending };
  const cancelTimer = clock.startTimer(wait, () => deadline.abort());
  const isDone = () =>
    controller.state === "standby" ||
    controller.stuck ||
    (controller.settled && describeMissingBindings(controller) === null);
  try {
    await controller.waitUntil(isDone, AbortSignal.any([deadline.signal, signal]));
  } catch (error) {
    if (!deadline.signal.aborted) throw error;
  } finally {
    cancelTimer();
  }
}
