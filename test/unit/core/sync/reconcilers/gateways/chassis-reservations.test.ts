import { describe, expect, it } from "vitest";
import { chassisReservationReconciler } from "#core/sync/reconcilers/gateways/chassis-reservations";
import { gatewayReconciler } from "#core/sync/reconcilers/gateways/gateways";
import { SEED } from "#test/harness/random";
import type { RandomChange } from "../random/change-generator.ts";
import { runDirectedWalk, runRandomWalk } from "../random/random-walk.ts";

const RECONCILERS = [gatewayReconciler, chassisReservationReconciler];

const updateGlobal = (row: Record<string, Record<string, string>>): RandomChange => ({
  database: "nb",
  edits: [{ update: "NB_Global", uuid: "NB_Global", row }],
});
const ENABLE_STRICT = updateGlobal({ options: { "ic-strict": "true" } });

describe("the watches for chassis reservations enqueue every work item whose plan changes", () => {
  it("when reservations are added, changed and released", () => {
    const reservations: Record<string, string>[] = [
      { "interconn-chassis-gw21": "192.0.2.1" },
      { "interconn-chassis-hv1": "172.16.0.21" },
      { "interconn-chassis-hv1": "172.16.0.22,172.16.0.31" },
      {},
    ];
    const changes = reservations.map((external_ids) => updateGlobal({ external_ids }));
    const { missedUpdates } = runDirectedWalk(
      0,
      [ENABLE_STRICT, ...changes, updateGlobal({ options: {} })],
      RECONCILERS,
    );
    expect(missedUpdates).toEqual([]);
  });

  it("under random changes in strict mode", () => {
    for (let seed = SEED * 1000; seed < SEED * 1000 + 4; seed++)
      expect(runRandomWalk(seed, 150, RECONCILERS, [ENABLE_STRICT]).missedUpdates).toEqual([]);
  });
});
