// What `ovn-icctl sync`, once, has to wait for ovn-northd for: a new port of another zone can be given its
// gateway only when northd has bound it.

import type { Controller } from "#core/controller/index";
import type { PlannedTransaction } from "#core/reconcile/index";

/** Milliseconds that northd has for it. What it hasn't done by then is left to the next run. */
const NORTHD_TIMEOUT_MS = 5000;

/** Waits until northd has bound the ports that were made, and what follows from that is written. */
export async function waitForPortBindings(
  controller: Controller,
  written: readonly PlannedTransaction[],
  signal: AbortSignal,
): Promise<void> {
  const { view } = controller;
  // Which northd leaves there: without one there is nothing to wait for.
  if (!view.options.has("northd_internal_version")) return;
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
