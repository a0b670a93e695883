import { describe, expect, it } from "vitest";
import { chassisReservationReconciler } from "#core/sync/reconcilers/gateways/chassis-reservations";
import { gatewayReconciler } from "#core/sync/reconcilers/gateways/gateways";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { SEED } from "#test/harness/random";
import type { RandomChange } from "../random/change-generator.ts";
import { runDirectedWalk, runRandomWalk } from "../random/random-walk.ts";
import { itEnqueues, itPlans, mergeRows, STRICT } from "../support/table-tests.ts";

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

describe("the reservation of a stopped chassis", () => {
  const external_ids = { "interconn-chassis-hv1": "192.0.2.1", "interconn-chassis-hv2": "192.0.2.2" };
  const reserved: FixtureRows = { nb: { NB_Global: [{ name: "az1", options: STRICT, external_ids }] } };
  const withChassis = (ip: string, other_config = {}) =>
    mergeRows(reserved, {
      sb: {
        Chassis: [{ name: "hv2", encaps: ["e"], other_config }],
        Encap: [{ _uuid: "e", type: "geneve", ip }],
      },
    });

  itPlans(chassisReservationReconciler, [
    { name: "is kept while its address is unused", given: withChassis("192.0.2.2") },
    {
      name: "is kept if a remote chassis has its address",
      given: withChassis("192.0.2.1", { "is-remote": "true" }),
    },
  ]);

  itEnqueues(chassisReservationReconciler, [
    {
      name: "is enqueued when a local chassis changes to its address",
      given: withChassis("192.0.2.2"),
      change: (zone) => zone.change("sb", { update: "Encap", uuid: "e", row: { ip: "192.0.2.1" } }),
      enqueues: ["hv1", "hv2"],
    },
    {
      name: "is enqueued when a remote chassis with its address becomes local",
      given: withChassis("192.0.2.1", { "is-remote": "true" }),
      change: (zone) => zone.change("sb", { update: "Chassis", uuid: "hv2", row: { other_config: {} } }),
      enqueues: ["hv1", "hv2"],
    },
  ]);
});
