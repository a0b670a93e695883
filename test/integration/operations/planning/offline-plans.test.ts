/** A dry run on a snapshot must equal the dry run on the servers from which the snapshot was taken. */
import { expect, test } from "vitest";
import { ProblemError } from "#core/util/problem";
import { attachRouter } from "#operations/attach/attach-router";
import { detachRouter } from "#operations/attach/detach-router";
import { drainGateway, undrainGateway } from "#operations/gateway/drain";
import { reserveAddresses } from "#operations/ipam/reservations";
import type { KeyValues, Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { TransitSwitchManifest } from "#operations/manifest/manifest";
import type { ChangeOptions, ChangeResult, ChangeSession } from "#operations/pipeline/index";
import { ChangeError } from "#operations/pipeline/index";
import { decommissionZone, drainZone, renameZone, undrainZone } from "#operations/zone/lifecycle";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addNat,
  addRoutes,
  nat,
  route,
  setNb,
  setRouterPort,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import {
  addRouter,
  addTransitSwitch,
  openOffline,
  usePlannedDeployments,
} from "#test/harness/deployment/planned-deployment";
import { createRandom, pickRandom, SEED } from "#test/harness/random";
import { SLOW_TEST_TIMEOUT_MS } from "#test/harness/wait";
import { addChassis } from "#test/unit/deployment/gateway-mutations";
import { addDetachedRouter } from "#test/unit/operations/planning/attach-fixtures";

const createDeployment = usePlannedDeployments();

type Operation = (session: ChangeSession, options: ChangeOptions) => Promise<ChangeResult>;

const MUTATIONS: FixtureMutation[] = [
  addChassis("gw3", "registered"),
  addTransitSwitch("ts2", { other_config: { subnet: "169.254.200.0/24" } }),
  addRoutes(2, route("10.7.0.0/16", "169.254.100.1")),
  addNat(1, nat("snat", "172.16.0.1", "10.0.1.0/24")),
  setRouterPort(2, "lr2-ts1", { options: { "ic-route-filter-learn": "10.0.1.0/24" } }),
  setZoneOptions(1, { "ic-route-adv": "false", "ic-route-learn": "true" }),
  setNb(2, "NB_Global", "az2", { external_ids: { "interconn-mode": "cron" } }),
];

const EXPECTATIONS = ["reachable", "unreachable"] as const;

function generateOperation(random: () => number): Operation {
  const pick = <T>(...values: T[]) => pickRandom(random, values);
  const n = pick(1, 2);
  const [zone, router, transit] = [`az${n}`, pick(`lr${n}`, "red", "blue"), pick("ts1", "ts2")];
  const generateZone = (i: number) => {
    const options = pick<KeyValues>(
      {},
      { "ic-route-tag": "red" },
      { "ic-route-filter-learn": "10.9.0.0/16" },
    );
    return { routers: { [pick(`lr${i}`, "red", "blue")]: { transit_switches: { [transit]: { options } } } } };
  };
  const assertion = { from: "az1/lr1", to: "az2/lr2", expect: pick(...EXPECTATIONS) };
  const manifest: Manifest = {
    version: 1,
    name: pick("red", "blue"),
    transit_switches: {
      [transit]: pick<TransitSwitchManifest>({}, { shared: true }, { assertions: [assertion] }),
    },
    zones: { az1: generateZone(1), ...(random() < 0.5 && { az2: generateZone(2) }) },
  };
  const flags = { prune: pick(true, false), adopt: pick(true, false), reportOtherOwners: true };
  const apply: Operation = (session, options) => applyManifest(session, manifest, { ...options, ...flags });
  const addresses = pick(undefined, [`169.254.100.${pick(2, 9)}/24`]);
  return pick<Operation>(
    ...Array(8).fill(apply),
    (session, options) => attachRouter(session, { zone, router, transit, addresses }, options),
    (session, options) => attachRouter(session, { zone, router, transit, addresses }, options),
    (session, options) => detachRouter(session, { zone, router, transit }, options),
    (session, options) => drainGateway(session, `gw${n}`, options),
    (session, options) => undrainGateway(session, `gw${n}`, options),
    (session, options) => drainZone(session, zone, options),
    (session, options) => undrainZone(session, zone, options),
    (session, options) => reserveAddresses(session, { transitSwitch: transit, owner: "x" }, options),
  );
}

/** Returns all that a dry run reports, without the UUIDs that the simulation gives to new rows. */
async function describeDryRun(operation: Operation, session: ChangeSession) {
  const outcome = await operation(session, { dryRun: true }).catch((error: unknown) => {
    if (error instanceof ProblemError) return error;
    throw error;
  });
  const code = outcome instanceof ProblemError ? outcome.code : null;
  const result = outcome instanceof ChangeError ? (outcome.result as ChangeResult) : outcome;
  if (result instanceof ProblemError) return { status: "error", code, rows: [] };
  const { steps, annotate: _annotate, storedState: _storedState, ...plan } = result.plan;
  const rows = steps.map(({ zone, database, remote, rows }) => [zone, database, remote, rows.length]);
  return { status: result.status, code, rows, ...plan };
}

const ROUNDS = RUNS_ALL_COMBINATIONS ? 200 : 2;

test("random changes have the same plan, impact and problems on a snapshot", {
  timeout: SLOW_TEST_TIMEOUT_MS,
}, async () => {
  const random = createRandom(SEED);
  const statuses = new Set<string>();
  for (let round = 0; round < ROUNDS; round++) {
    const deployment = await createDeployment(
      ...(["az1", "az2"] as const).flatMap((zone) => [addRouter(zone, "red"), addRouter(zone, "blue")]),
      ...MUTATIONS.filter(() => random() < 0.4),
    );
    for (let step = 0; step < 3; step++) {
      const operation = generateOperation(random);
      const live = await deployment.openSession();
      const { session } = await openOffline(live);
      const expected = await describeDryRun(operation, live);
      expect(await describeDryRun(operation, session), `round ${round}, step ${step}`).toEqual(expected);
      await Promise.all([live.close(), session.close()]);
      statuses.add(expected.status);
      // The next step starts from the changed state, unless it is one that cannot be forced.
      await deployment.run(operation).catch((error: unknown) => expect(error).toBeInstanceOf(ProblemError));
    }
  }
  expect(statuses.size).toBeGreaterThan(1);
});

test.each<[string, Operation]>([
  ["a decommission", (session, options) => decommissionZone(session, "az2", options)],
  ["a rename", (session, options) => renameZone(session, "az2", "east", options)],
])("%s has the same plan on a snapshot", async (_, operation) => {
  const live = await (await createDeployment()).openSession();
  const expected = await describeDryRun(operation, live);
  expect(expected.rows).not.toEqual([]);
  expect(await describeDryRun(operation, (await openOffline(live)).session)).toEqual(expected);
});

test("a snapshot records its time, and gives a plan the same digest as the servers", async () => {
  const live = await (await createDeployment()).openSession();
  const { session } = await openOffline(live);
  const link = { zone: "az1", router: "lr1", transit: "ts1" };
  const { plan } = await detachRouter(session, link, { dryRun: true, force: true });
  expect(plan.storedState).toEqual({ kind: "snapshot", time: expect.stringMatching(/Z$/) });
  expect((await detachRouter(live, link, { dryRun: true, force: true })).plan.digest).toBe(plan.digest);
});

const RED_ON_TS2: Manifest = {
  version: 1,
  name: "red",
  zones: { az1: { routers: { red: { transit_switches: { ts2: {} } } } } },
};

test.each<[string, Operation]>([
  [
    "attach",
    (session, options) => attachRouter(session, { zone: "az1", router: "red", transit: "ts2" }, options),
  ],
  ["apply", (session, options) => applyManifest(session, [RED_ON_TS2], options)],
])("%s avoids the networks of other zones and switches, also on a snapshot", async (_, operation) => {
  const deployment = await createDeployment(
    addRouter("az1", "red"),
    addTransitSwitch("ts2"),
    addDetachedRouter("169.254.102.9/23"),
    addTransitSwitch("ts3", { other_config: { subnet: "169.254.101.128/25" } }),
    addTransitSwitch("ts4", { external_ids: { "ovn-ic-address:169.254.104.7/24": "az3/lr3" } }),
  );
  const { session } = await openOffline(await deployment.openSession());
  const offline = await operation(session, { dryRun: true, force: true });
  expect((await deployment.run(operation)).plan.digest).toBe(offline.plan.digest);
  expect(deployment.getView("az1").nbIndexes.routerPortByName.get("lrp-red-ts2")?.networks).toEqual([
    "169.254.105.1/24",
  ]);
});
