// A single `ovn-icctl sync` run must wait for ovn-northd. The gateway of a new remote port can be set only
// after ovn-northd has created the binding for that port.

import { NORTHD_VERSION_OPTION } from "#core/schema/keys/index";
import type { PlannedTransaction } from "../plan/index.ts";
import type { Controller } from "./controller.ts";

/** How long to wait for ovn-northd. Any remaining work is left to the next run. */
const NORTHD_TIMEOUT_MS = 5000;

/**
 * Waits until ovn-northd has created bindings for the new remote ports, and until the resulting changes have
 * been written.
 */
export async function waitForPortBindings(
  controller: Controller,
  written: readonly PlannedTransaction[],
  signal: AbortSignal,
): Promise<void> {
  const { view } = controller;
  // ovn-northd sets the northd_internal_version option. If the option is missing, assume that ovn-northd is
  // not running and do not wait.
  if (!NORTHD_VERSION_OPTION.has(view)) return;
  const inserted = new Set(
    written.filter(({ database }) => database === "nb").flatMap(listInsertedRemotePorts),
  );
  const isBound = (name: string) =>
    !view.nbIndexes.remotePortByName.has(name) || view.sbIndexes.portByName.get(name)?.type === "remote";
  const done = () => controller.settled && [...inserted].every(isBound);
  await controller
    .waitUntil(done, AbortSignal.any([AbortSignal.timeout(NORTHD_TIMEOUT_MS), signal]))
    .catch(() => undefined);
}

function listInsertedRemotePorts({ parts }: PlannedTransaction): string[] {
  return parts.flatMap(({ operations }) =>
    operations.flatMap((operation) =>
      operation.kind === "insert" &&
      operation.table === "Logical_Switch_Port" &&
      operation.columns.type === "remote"
        ? String(operation.columns.name)
        : [],
    ),
  );
}
