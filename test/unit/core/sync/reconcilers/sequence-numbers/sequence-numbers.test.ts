import { describe } from "vitest";
import { sequenceNumberReconciler } from "#core/sync/reconcilers/sequence-numbers/sequence-numbers";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { itPlans, mergeRows } from "../support/table-tests.ts";

/**
 * Builds rows with the given sequence numbers. `requested` is stored in IC-NB, `az1` and `az2` are the
 * numbers acknowledged by each zone, and `agreed` is stored in IC_SB_Global.
 */
function sequenceRows(requested: number, az1: number, az2: number, agreed: number): FixtureRows {
  return {
    nb: { NB_Global: [{ name: "az1" }] },
    icNb: { IC_NB_Global: [{ nb_ic_cfg: requested }] },
    icSb: {
      IC_SB_Global: [{ nb_ic_cfg: agreed }],
      Availability_Zone: [
        { name: "az1", nb_ic_cfg: az1 },
        { name: "az2", nb_ic_cfg: az2 },
      ],
    },
  };
}

describe("a sequence number", () => {
  itPlans(sequenceNumberReconciler, [
    {
      name: "is acknowledged when all work is done",
      given: sequenceRows(2, 1, 1, 1),
      confirmed: 2,
      operations: ["icSb ~ Availability_Zone az1: nb_ic_cfg=2"],
    },
    {
      name: "is not acknowledged before it is confirmed",
      given: sequenceRows(2, 1, 1, 1),
      confirmed: 1,
    },
    {
      name: "is not published until every zone has acknowledged it",
      given: sequenceRows(2, 2, 1, 1),
      confirmed: 2,
    },
    {
      name: "is published once every zone has acknowledged it",
      given: sequenceRows(2, 2, 2, 1),
      confirmed: 2,
      operations: [
        "icNb ~ IC_NB_Global IC_NB_Global: sb_ic_cfg=2",
        "icSb ~ IC_SB_Global IC_SB_Global: nb_ic_cfg=2",
      ],
    },
    {
      name: "that is already agreed is not acknowledged by a new zone",
      given: mergeRows(sequenceRows(2, 0, 2, 2)),
      confirmed: 2,
      operations: ["icNb ~ IC_NB_Global IC_NB_Global: sb_ic_cfg=2"],
    },
    {
      name: "is reset in a zone that is ahead of IC-NB",
      given: sequenceRows(2, 3, 2, 2),
      confirmed: 2,
      operations: ["icSb ~ Availability_Zone az1: nb_ic_cfg=2"],
    },
    {
      name: "gets its global rows if they are missing",
      given: { nb: { NB_Global: [{ name: "az1" }] }, icSb: { Availability_Zone: [{ name: "az1" }] } },
      operations: ["icNb + IC_NB_Global ", "icSb + IC_SB_Global "],
    },
    {
      name: "is ignored with an older schema",
      given: { nb: { NB_Global: [{ name: "az1" }] }, icSb: { Availability_Zone: [{ name: "az1" }] } },
      without: ["icSb.Availability_Zone.nb_ic_cfg"],
    },
  ]);
});
