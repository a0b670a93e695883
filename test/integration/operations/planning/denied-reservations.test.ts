/** Plans changes under RBAC, which denies the writes of reservations to IC-NB. */
import { expect, test } from "vitest";
import { formatReservationKey } from "#core/model/index";
import { attachRouter } from "#operations/attach/attach-router";
import { detachRouter } from "#operations/attach/detach-router";
import { applyManifest } from "#operations/manifest/index";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import type { ChangeOptions, ChangeResult, ChangeSession } from "#operations/pipeline/index";
import { renameZone } from "#operations/zone/lifecycle";
import {
  addRouter,
  addTransitSwitch,
  usePlannedDeployments,
} from "#test/harness/deployment/planned-deployment";

const createBareDeployment = usePlannedDeployments({ hasRbac: true });

const createDeployment = () =>
  createBareDeployment(addRouter("az1", "red"), addTransitSwitch("ts2"), addTransitSwitch("ts3"), (fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", {
      external_ids: { [formatReservationKey("169.254.100.1/24")]: "az1/lr1" },
    }),
  );

type Operation = (session: ChangeSession, options: ChangeOptions) => Promise<ChangeResult>;

const REASON = "a zone's credentials cannot write reservations";
const EXPLICIT = ["10.9.0.1/24"];

const attach =
  (addresses?: string[]): Operation =>
  (session, options) =>
    attachRouter(session, { router: "red", transit: "ts2", addresses }, options);
const apply =
  (transit_switches: Record<string, AttachmentManifest>): Operation =>
  (session, options) =>
    applyManifest(
      session,
      { version: 1, zones: { az1: { routers: { red: { transit_switches } } } } },
      options,
    );

test.each<[string, Operation, string]>([
  ["attach with an address", attach(EXPLICIT), "10.9.0.1/24 on ts2 is not reserved"],
  ["apply with an address", apply({ ts2: { networks: EXPLICIT } }), "10.9.0.1/24 on ts2 is not reserved"],
  [
    "detach",
    (session, options) => detachRouter(session, { router: "lr1", transit: "ts1" }, options),
    "169.254.100.1/24 on ts1 stays reserved",
  ],
])("%s writes only to NB, and warns about the reservation", async (_, operation, text) => {
  const { targets, warnings } = await (await createDeployment()).run(operation);
  expect(targets).toEqual(["az1.nb"]);
  expect(warnings.filter((warning) => warning.includes(REASON))).toEqual([`${text}: ${REASON}`]);
});

test.each<[string, Operation, string]>([
  ["attach", attach(), "ts2"],
  ["apply", apply({ ts2: { networks: EXPLICIT }, ts3: {} }), "ts3"],
])("%s cannot allocate an address", async (_, operation, transitSwitch) => {
  await expect((await createDeployment()).run(operation)).rejects.toThrow(
    `cannot allocate an address for az1/red on ${transitSwitch}: ${REASON}`,
  );
});

test("a rename also writes to IC-SB, which a restricted controller cannot do", async () => {
  const deployment = (await createBareDeployment()).reset((fixture) => fixture.enableRbac("az2"));
  const { plan } = await renameZone(await deployment.openSession(), "az2", "rome", {
    dryRun: true,
    force: true,
  });
  expect(plan.steps.map(({ database }) => database)).toEqual(["nb", "icSb"]);
  expect(plan.warnings.map(({ text }) => text)).toContain(
    "the zone's controller suspends synchronization until its certificate has the name rome",
  );
});
