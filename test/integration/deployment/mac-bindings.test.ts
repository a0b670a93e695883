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
const JOIN_BINDINGS = ["lr1-join 192.0.2.1", "lr1-join 192.0.2.2"];
const TRANSIT_BINDINGS = ["lr1-ts1 192.0.2.1", "lr1-ts1 192.0.2.2"];
const LINK_BINDINGS = [...JOIN_BINDINGS, ...TRANSIT_BINDINGS];
/** Each of these switches connects lr1 to a second router. */
const SWITCHES = ["join", "provider"];

let lab: Lab;

beforeAll(async () => {
  lab = await startLab("23.03.1");
  await lab.reset();
  await lab.startControllers(() => "ovn-ic-tools");
  for (const commands of ATTACHED_TOPOLOGY) {
    await lab.run(commands);
    await lab.settle();
  }
  await lab.run([
    "az1 lr-add inner",
    ...SWITCHES.flatMap((ls, i) => [
      `az1 ls-add ${ls}`,
      ...["lr1", "inner"].flatMap((lr, k) => [
        `az1 lrp-add ${lr} ${lr}-${ls} 02:00:00:00:0${i}:1${k} 100.64.${i}.${k + 1}/24`,
        `az1 lsp-add ${ls} ${ls}-${lr} -- set Logical_Switch_Port ${ls}-${lr} type=router addresses=router options:router-port=${lr}-${ls}`,
      ]),
    ]),
    "az1 lsp-add provider uplink -- set Logical_Switch_Port uplink type=localnet options:network_name=physnet",
  ]);
  await lab.settle();
  const datapath = "{az1.sb Datapath_Binding external_ids:name=lr1}";
  await lab.run(
    ["lr1-ts1", "lr1-ls", "lr1-join", "lr1-provider"].flatMap((port) => [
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
    .map(({ logical_port: port, ip }) => `${port} ${ip}`)
    .sort();
}

test("a dump and a scoped read contain the MAC bindings of links between routers, but not of a provider network", async () => {
  const dumps = await dumpDeployment(getEndpoints(), OPTIONS);
  expect(listBindings(new DeploymentState(dumps))).toEqual(LINK_BINDINGS);
  expect(
    listBindings(
      await readDeployment({ endpoints: getEndpoints(), ...OPTIONS }, { domains: { switches: ["ts1"] } }),
    ),
  ).toEqual(LINK_BINDINGS);
});

test("a watcher follows the MAC bindings of a port only while it is on a link between routers", () =>
  withPool(OPTIONS, async (pool) => {
    const live = new LiveDeployment(pool.openAll(getEndpoints(), { retry: true }), EVERYTHING, {
      ...OPTIONS,
      pool,
    });
    const { replicas } = live;
    await Promise.all(replicas.databases.map((database) => database.load(pool, WAIT_TIMEOUT_MS)));
    await live.read();
    expect(listBindings(replicas.deployment())).toEqual(LINK_BINDINGS);
    const link = "{az1.nb Logical_Switch_Port options:router-port=lr1-ts1}";
    await lab.run([`az1 set Logical_Switch_Port ${link} options:router-port=missing`]);
    await expectEventually(async () => listBindings(replicas.deployment()), JOIN_BINDINGS);
    await lab.run(["az1 lsp-add join physical -- lsp-set-type physical localnet"]);
    await expectEventually(async () => listBindings(replicas.deployment()), []);
    await lab.run(["az1 lsp-del physical"]);
    await expectEventually(async () => listBindings(replicas.deployment()), JOIN_BINDINGS);
  }));
