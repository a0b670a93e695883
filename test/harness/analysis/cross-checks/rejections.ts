/** Asserts that `ovn-icctl route explain` and the reconcilers report the same rejections. */

import { expect } from "vitest";
import type { RuleResult } from "#analysis/explain/index";
import { explainRoute, listRoutes } from "#analysis/explain/index";
import type { RowRef } from "#core/model/index";
import { toDeploymentState } from "#test/harness/deployment/dumps";
import type { MemoryZone } from "#test/harness/memory/memory-zone";
import { formatDiagnostic } from "#test/unit/core/sync/reconcilers/support/plan-summary";

/** Asserts that the explanation of a route contains each reason that a reconciler reported. */
export function expectExplained(memoryZone: MemoryZone, messages: readonly string[]): void {
  const given = messages.filter((line) => line.startsWith("explain: "));
  if (given.length === 0) return;
  // Without this controller's marker, the explanation would assume that the zone runs OVN's controller.
  const uuid = memoryZone.view.nb.NB_Global.first()?._uuid ?? "";
  const row = { external_ids: { "interconn-nb": memoryZone.view.icNb.IC_NB_Global.first()?._uuid ?? "" } };
  memoryZone.edit("nb", [{ update: "NB_Global", uuid, row }]);
  const deployment = toDeploymentState(memoryZone);
  const prefixes = new Set(listRoutes(deployment).map(({ prefix }) => prefix));
  const explained = [...prefixes].flatMap((text) =>
    explainRoute(deployment, { text, from: null, to: { zone: "az1", router: "lr1" } }).paths.flatMap(
      (path) => [
        ...formatRejections(path.source, path.checks),
        ...path.learnResults.flatMap(({ checks }) =>
          formatRejections(path.advertised ?? path.source, checks),
        ),
      ],
    ),
  );
  expect(explained).toEqual(expect.arrayContaining(given));
}

function formatRejections(subject: RowRef, checks: readonly RuleResult[]): string[] {
  const text = "";
  return checks.flatMap(({ state, reason, decidedBy = subject }) =>
    state === "rejected" && reason !== undefined
      ? [formatDiagnostic({ level: "explain", diagnostic: { reason, text, subject, decidedBy } })]
      : [],
  );
}
