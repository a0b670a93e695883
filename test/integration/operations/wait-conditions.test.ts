import { expect, onTestFinished, test } from "vitest";
import type { DeploymentEndpoints } from "#core/connection/endpoints";
import type { WaitTargets } from "#operations/wait/wait";
import { buildWaitConditions } from "#operations/wait/wait";
import { createExpiringLimits } from "#test/harness/expiring-waits";
import { getEndpoints } from "#test/harness/zones/endpoints";
import { setGateway, startTwoZones } from "#test/harness/zones/zones";

const NO_TARGETS: WaitTargets = { zones: [], allZonesExcept: null, routes: [], ports: [], removedZones: [] };

/** Waits until the conditions have the expected results, each as `STATE: TEXT`. */
async function expectResults(
  endpoints: DeploymentEndpoints,
  targets: Partial<WaitTargets>,
  expected: unknown[],
) {
  const { pool, timeout } = createExpiringLimits();
  const controller = new AbortController();
  const limits = { timeout, signal: controller.signal };
  const conditions = await buildWaitConditions(endpoints, pool, { ...NO_TARGETS, ...targets }, limits);
  for (const condition of conditions) onTestFinished(condition.subscribe(() => {}));
  const evaluate = () =>
    conditions.map((condition) => condition.evaluate()).map(({ state, text }) => `${state}: ${text}`);
  await expect.poll(evaluate, { timeout: 20_000 }).toEqual(expected);
  controller.abort();
}

const route = (prefix: string, zone: string, router: string | null = null) => ({ prefix, zone, router });

test("the conditions for ports, routers, peers and mislabelled zones describe their state", async () => {
  const { sandbox, settled, nbctl } = await startTwoZones();
  await nbctl("az1", "lr-add", "empty");
  await setGateway(sandbox, "az1", "gw1");
  await settled();
  const endpoints = getEndpoints(sandbox);
  await expectResults(endpoints, { ports: ["az1/ts1-az1", "az2/ts1-az1", "ts1-az2"] }, [
    "reached: port az1/ts1-az1 is bound to gateway gw1",
    "missing: port az2/ts1-az1 not found in IC-SB",
    "missing: port ts1-az2 is not bound to a gateway",
  ]);
  await expectResults(
    endpoints,
    { routes: ["lr1", "empty", "lr9"].map((name) => route("10.0.2.0/24", "az1", name)) },
    [
      "reached: router lr1 of zone az1 has a route to 10.0.2.0/24",
      "missing: no route to 10.0.2.0/24 in router empty of zone az1",
      "missing: router lr9 of zone az1 not found",
    ],
  );

  const withPeer = { ...endpoints, zones: endpoints.zones.slice(0, 1) };
  const routes = [route("10.0.1.0/24", "az2"), route("10.0.2.0/24", "az2")];
  await expectResults(withPeer, { allZonesExcept: ["az1"], routes }, [
    "reached: peer az2 is registered; its NB and SB were not checked; its controller responded",
    "reached: 10.0.1.0/24 is advertised to peer az2; its routers were not checked",
    "missing: 10.0.2.0/24 is not advertised to peer az2",
  ]);

  const mislabelled = { ...endpoints, zones: withPeer.zones.map((zone) => ({ ...zone, name: "az2" })) };
  await expectResults(
    mislabelled,
    { zones: ["az2"], routes: [route("10.0.2.0/24", "az2"), route("10.0.2.0/24", "az1")] },
    [
      "unknown: cannot check zone az2: the NB configured for it has another NB_Global.name",
      'missing: the NB configured for zone az2 has NB_Global.name "az1"',
      "reached: router lr1 of zone az1 has a route to 10.0.2.0/24",
    ],
  );

  const unlabelled = { ...endpoints, zones: withPeer.zones.map((zone) => ({ ...zone, name: null })) };
  await expectResults(unlabelled, { routes: [route("10.0.2.0/24", "az9")] }, [
    'missing: the NB configured for zone az9 has NB_Global.name "az1"',
  ]);
  const lostNb = { remotes: "unix:/nonexistent/db.sock", tls: {} };
  for (const zones of [[], [{ name: "az2", nb: null, sb: null }], [{ name: "az1", nb: lostNb, sb: null }]])
    await expect(expectResults({ ...endpoints, zones }, { routes }, [])).rejects.toMatchObject({
      code: "unknown-zone",
    });

  const withoutSb = { ...endpoints, zones: withPeer.zones.map((zone) => ({ ...zone, sb: null })) };
  await expectResults(withoutSb, { zones: ["az1"] }, [
    "unknown: cannot check zone az1: its SB is not configured",
  ]);
});
