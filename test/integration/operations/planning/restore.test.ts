import { expect, test } from "vitest";
import type { RestoreSpec } from "#operations/snapshot/restore-snapshot";
import { prepareRestore, restoreSnapshot } from "#operations/snapshot/restore-snapshot";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addTransitSwitch, usePlannedDeployments } from "#test/harness/deployment/planned-deployment";

const createDeployment = usePlannedDeployments();

/** Plans the restore of a snapshot that has the additional switch ts2, the zone az3 and a TCP listener. */
async function planRestore(spec: RestoreSpec, ...mutations: FixtureMutation[]) {
  const saved = new DeploymentFixture()
    .add("ic.sb", "Availability_Zone", { name: "az3" })
    .add("ic.nb", "Connection", { _uuid: "tcp", target: "ptcp:6645" })
    .set("ic.nb", "IC_NB_Global", "", { connections: ["tcp"] });
  addTransitSwitch("ts2")(saved);
  const session = await (await createDeployment()).reset(...mutations).openSession();
  const { plan, verification } = await restoreSnapshot(session, prepareRestore(saved.dumps, spec), {
    dryRun: true,
    force: true,
  });
  return {
    tables: plan.steps.flatMap(({ rows }) => rows.map(({ table }) => table)),
    restoredZones: plan.warnings.flatMap(({ zone, text }) =>
      text.includes("recreated with 0 routes") ? zone : [],
    ),
    manualSteps: plan.manualSteps.map(({ text }) => text),
    verification,
  };
}

const deletePort: FixtureMutation = (fixture) =>
  fixture
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] });

const LOST_PORT = "cannot restore port ts1-az1 on ts1, which is missing from the zone's NB";
const LISTENER = "IC-NB: listener ptcp:6645 is not restored, because it is not a TLS listener";

test.each<[RestoreSpec, string[], string[], string[]]>([
  [{}, ["Transit_Switch", "Availability_Zone"], ["az3"], [LOST_PORT, LISTENER]],
  [{ only: ["Transit_Switch"] }, ["Transit_Switch"], [], [LOST_PORT]],
  [{ only: ["Availability_Zone"] }, ["Availability_Zone"], ["az3"], []],
  [{ except: ["az1", "az3"] }, ["Transit_Switch"], [], [LISTENER]],
])(
  "a dry run with %j writes to %j and recreates the zones %j",
  async (spec, tables, restoredZones, manualSteps) => {
    expect(await planRestore(spec, deletePort)).toEqual({
      tables,
      restoredZones,
      manualSteps,
      verification: null,
    });
  },
);
