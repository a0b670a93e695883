import { expect, test } from "vitest";
import { createAbsentDatabase } from "#deployment/state/database-dump";
import type { ZoneDumps } from "#deployment/state/deployment-state";
import { attachRouter } from "#operations/attach/attach-router";
import { detachRouter } from "#operations/attach/detach-router";
import { undrainGateway } from "#operations/gateway/drain";
import { applyManifest } from "#operations/manifest/index";
import { openSession } from "#operations/pipeline/session/open-session";
import { disableRbac } from "#operations/rbac/disable";
import { prepareRestore, restoreSnapshot } from "#operations/snapshot/restore-snapshot";
import { setNb } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import {
  addRouter,
  createMemoryDeployment,
  MISSING_SERVER,
} from "#test/harness/deployment/planned-deployment";
import { addChassis } from "#test/unit/deployment/gateway-mutations";

test("a session on a snapshot reads and plans, but refuses whatever needs a server", async () => {
  const deployment = await createMemoryDeployment();
  const { dumps } = deployment;
  const session = await deployment.openSession();
  const link = { zone: "az1", router: "lr1", transit: "ts1" };
  const { plan } = await detachRouter(session, link, { dryRun: true, force: true });
  expect(plan).toMatchObject({ storedState: { kind: "snapshot" }, steps: [{ zone: "az1" }] });
  expect([...(await session.read()).loadedZones.keys()]).toEqual(["az1", "az2"]);
  const refusal = { code: "invalid-argument" };
  await expect(detachRouter(session, link, { force: true })).rejects.toMatchObject(refusal);
  await expect(undrainGateway(session, "gw1")).rejects.toMatchObject(refusal);
  const restore = prepareRestore(dumps, { name: "snapshot" });
  await expect(restoreSnapshot(session, restore, { dryRun: true })).rejects.toMatchObject(refusal);
  await expect(disableRbac(session, { dryRun: true })).rejects.toMatchObject(refusal);
  await expect(openSession({ dumps, icNb: MISSING_SERVER.remotes })).rejects.toMatchObject(refusal);
});

/** Opens a session on the deployment's rows as database files would provide them, without any record of liveness. */
function openFiles(deployment: PlannedDeployment, edit: (zones: readonly ZoneDumps[]) => ZoneDumps[]) {
  const { liveness: _liveness, ...dumps } = deployment.dumps;
  return openSession({ dumps: { ...dumps, zones: edit(dumps.zones) } });
}

test("without a record of liveness, a peer is assumed to follow a move", async () => {
  const deployment = await createMemoryDeployment(addChassis("gw3", "registered"));
  const link = { zone: "az1", router: "lr1", transit: "ts1" };
  const session = await openFiles(deployment, (zones) => zones.slice(0, 1));
  const spec = { ...link, gateways: [{ chassis: "gw3", priority: 20 }] };
  const { plan } = await attachRouter(session, spec, { dryRun: true });
  expect(plan.impact).toContainEqual(expect.objectContaining({ kind: "gateway" }));
  expect(plan.warnings.filter(({ zone }) => zone === "az2")).toEqual([]);
});

test("a cron job is judged at the time of the newest file, even if its own file is older", async () => {
  const lastRun = "2020-01-01T00:00:00.000Z";
  const external_ids = {
    "interconn-mode": "cron",
    "interconn-cron-interval": "60",
    "interconn-cron-last-run": lastRun,
  };
  const deployment = await createMemoryDeployment(
    setNb(2, "NB_Global", "az2", { external_ids }),
    addRouter("az2", "red"),
  );
  const session = await openFiles(deployment, (zones) =>
    zones.map((zone) => ({ ...zone, nb: { ...zone.nb, timestamp: lastRun } })),
  );
  const { plan } = await attachRouter(
    session,
    { zone: "az2", router: "red", transit: "ts1" },
    { dryRun: true, force: true },
  );
  expect(plan.errors.map(({ waiver }) => waiver)).toContain("IC0221:az2");
});

test("a zone whose SB is not in the files is not reported as misspelled", async () => {
  const session = await openFiles(await createMemoryDeployment(), (zones) =>
    zones.map((zone) => ({ ...zone, sb: createAbsentDatabase("sb") })),
  );
  await expect(
    applyManifest(session, { version: 1, zones: { az1: {} } }, { dryRun: true }),
  ).rejects.toMatchObject({
    code: "unknown-zone",
    message: expect.stringContaining("SB"),
  });
});
