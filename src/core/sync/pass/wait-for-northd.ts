// A pass must wait for ovn-northd, because the gateway of a remote port can be set only after ovn-northd has
// created the binding for that port.

import type { ZoneView } from "#core/model/index";
import { NORTHD_VERSION_OPTION } from "#core/schema/keys/index";
import type { Controller } from "../controller/index.ts";

/** How long to wait for ovn-northd. Any remaining work is left to the next pass. */
const NORTHD_TIMEOUT_MS = 10_000;

/** Lists the remote ports on transit switches that wait for ovn-northd, whichever pass has created them. */
export function listUnboundPorts(view: ZoneView): string[] {
  // ovn-northd sets this option. A zone without it has never had an ovn-northd, so there is nothing to wait for.
  if (!NORTHD_VERSION_OPTION.has(view)) return [];
  const isUnbound = (name: string) =>
    view.nbIndexes.remotePortByName.has(name) && view.sbIndexes.portByName.get(name) === undefined;
  return [...view.icSb.Port_Binding].map(({ logical_port }) => logical_port).filter(isUnbound);
}

/** Waits until ovn-northd has created all bindings and the controller has written the resulting changes. */
export async function waitForPortBindings(controller: Controller, signal: AbortSignal): Promise<void> {
  const { view } = controller;
  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(), NORTHD_TIMEOUT_MS);
  const isDone = () =>
    controller.state === "standby" ||
    controller.stuck ||
    (controller.settled && listUnboundPorts(view).length === 0);
  try {
    await controller.waitUntil(isDone, AbortSignal.any([deadline.signal, signal]));
  } catch (error) {
    if (!deadline.signal.aborted) throw error;
  } finally {
    clearTimeout(timer);
  }
}
