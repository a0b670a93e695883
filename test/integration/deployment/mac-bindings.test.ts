import { beforeAll, expect, test } from "vitest";
import { withPool } from "#core/connection/connection-pool";
import { dumpDeployment } from "#deployment/reader/dump-deployment";
import { EVERYTHING, LiveDeployment, readDeployment } from "#deployment/reader/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DatabaseId } from "#test/harness/databases/names";
import type { Lab } from "#test/harness/lab/lab";
import { startLab } from "#test/harness/lab/releases";
import { ATTACHED_TOPOLOGY } from "#test/harness/lab/topology";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { expectEventually, WAIT_TIMEOUT_MS } from "#test/harness/wait";

const OPTIONS = { timeout: WAIT_TIMEOUT_MS, liveness: "none" } as const;
const TRANSIT_BINDINGS = ["lr1-ts1 192.0.2.1", "lr1-ts1 192.0.2.2"];

let lab: Lab;

beforeAll(async () => {
  lab = await startLab("23.03.1");
  await lab.reset();
  await lab.startControllers(() => "ovn-ic-tools");
  for (const commands of ATTACHED_TOPOLOGY) {
    await lab.run(commands);
    await lab.settle();
  }
  const datapath = "{az1.sb Datapath_Binding external_ids:name=lr1}";
  await lab.run(
    ["lr1-ts1", "lr1-ls"].flatMap((port) => [
      `az1.sb create MAC_Binding logical_port=${port} ip=192.0.2.1 'mac="02:00:00:00:00:01"' datapath=${datapath}`,
      `az1 static-mac-binding-add ${port} 192.0.2.2 02:00:00:00:00:02`,
    ]),
  );
  await lab.settle();
  return () => lab.stop();
}, INSTALL_TIMEOUT_MS);

function getEndpoints() {
  const at = (database: DatabaseId) => ({ remotes: lab.getRemote(database), tls: {} });
  return {
    icNb: at("ic.nb"),
    icSb: at("ic.sb"),
    zones: [{ name: "az1", nb: at("az1.nb"), sb: at("az1.sb") }],
  };
}

function listBindings({ rows }: DeploymentState): string[] {
  return rows.zones
    .flatMap(({ sb }) => [...sb.table("MAC_Binding"), ...sb.table("Static_MAC_Binding")])
    .map(({ logical_port: port, ip }) => `${port} ${ip}`);
}

test("a dump and a scoped read contain only the MAC bindings of transit ports", async () => {
  const dumps = await dumpDeployment(getEndpoints(), OPTIONS);
  expect(listBindings(new DeploymentState(dumps))).toEqual(TRANSIT_BINDINGS);
  expect(
    listBindings(
      await readDeployment({ endpoints: getEndpoints(), ...OPTIONS }, { domains: { switches: ["ts1"] } }),
    ),
  ).toEqual(TRANSIT_BINDINGS);
});

test("a watcher follows the MAC bindings of a port only while it is on a transit switch", () =>
  withPool(OPTIONS, async (pool) => {
    const live = new LiveDeployment(pool.openAll(getEndpoints(), { retry: true }), EVERYTHING, {
      ...OPTIONS,
      pool,
    });
    const { replicas } = live;
    await Promise.all(replicas.databases.map((database) => database.load(pool, WAIT_TIMEOUT_MS)));
    await live.read();
    expect(listBindings(replicas.deployment())).toEqual(TRANSIT_BINDINGS);
    const link = "{az1.nb Logical_Switch_Port options:router-port=lr1-ts1}";
    await lab.run([`az1 set Logical_Switch_Port ${link} options:router-port=missing`]);
    await expectEventually(async () => listBindings(replicas.deployment()), []);
  }));
