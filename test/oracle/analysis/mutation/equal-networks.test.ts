/** Mutates the second of two equal networks, and compares the analysis with a trace of every pair of networks. */
import { expect, onTestFinished, test } from "vitest";
import { describePort } from "#analysis/reachability/ends/port-traits";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { expectPathsOfEveryPair } from "#test/harness/analysis/every-pair";
import { sampleCases } from "#test/harness/combinations";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { readLabState } from "#test/harness/deployment/lab-state";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { createHost, networkCommands, twoZoneDeployment } from "#test/harness/packets/topology";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { createRandom, pickRandom } from "#test/harness/random";
import { MUTATIONS } from "./catalog.ts";
import type { MutationContext, MutationInstance } from "./mutation.ts";
import { restoreRows, SavedRow, saveRows } from "./saved-rows.ts";

const RELEASE = "sid";
/** The number of draws from each mutation. Most mutations have fewer distinct instances. */
const DRAWS = 12;

/** The analysis traces network 0 of az2 first, because it has the lower addresses. */
const DEPLOYMENT = twoZoneDeployment(
  [
    ...networkCommands(2, 0),
    "az2 create Load_Balancer_Group name=services",
    ...[0, 1].flatMap((k) => [
      `az2 --name=allow2-${k} acl-add ls2-${k} from-lport 20 ip allow`,
      `az2 --name=drop2-${k} acl-add ls2-${k} to-lport 10 'tcp.dst == 25' drop`,
      `az2 pg-add group2_${k} vm2-${k}`,
      `az2 --name=group2-${k} acl-add group2_${k} to-lport 30 'outport == @group2_${k} && udp' drop`,
    ]),
  ],
  [createHost(2, 0, 2)],
);

const isOfSecondNetwork = (row: SavedRow) => /^(ls|lr2-ls|vm|allow|drop|group)2[-_]1/.test(row.get("name"));

/** Lists the distinct instances of the catalog's mutations that change a row of the second network. */
function listInstances(rows: readonly SavedRow[]): MutationInstance[] {
  const random = createRandom(1);
  const context: MutationContext = {
    release: RELEASE,
    deployment: { ...DEPLOYMENT, services: [], standbyZones: [] },
    rows,
    pick: (values) => {
      const own = values.filter((value) => value instanceof SavedRow && isOfSecondNetwork(value));
      return pickRandom(random, own.length > 0 ? own : values);
    },
  };
  const labels = rows.filter(isOfSecondNetwork).map(({ label }) => `${label}: `);
  const drawn = MUTATIONS.filter(({ setting }) => setting.startsWith("nb."))
    .flatMap(({ instantiate }) => Array.from({ length: DRAWS }, () => instantiate(context) ?? []).flat())
    .filter(({ description }) => labels.some((label) => description.startsWith(label)));
  return [...new Map(drawn.map((instance) => [instance.description, instance])).values()];
}

function listTraits({ loadedZones }: DeploymentState): string[] {
  const view = loadedZones.get("az2")?.view;
  return ["lr2-ls2-0", "lr2-ls2-1"].flatMap((name) => {
    const port = view?.nbIndexes.routerPortByName.get(name);
    return view && port ? describePort(view, port) : [];
  });
}

test("each mutation of the second of two equal networks has the results of tracing every pair", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const oracle = await PacketOracle.start(RELEASE, ["az1", "az2"]);
  const { lab } = oracle;
  const clients = new DatabaseClients(getSandboxRemotes(lab.sandbox));
  onTestFinished(async () => {
    await clients.close();
    await oracle.stop();
  });
  await oracle.deploy(DEPLOYMENT);
  const rows = await saveRows(clients, "az2.nb");
  const instances = listInstances(rows);
  expect(instances.length).toBeGreaterThan(60);
  for (const { description, commands } of sampleCases(instances)) {
    // An undo can recreate a port, which its chassis must bind again.
    await expect
      .poll(async () => new Set(listTraits(await readLabState(lab))).size, { timeout: 60_000 })
      .toBe(1);
    await lab.run(commands);
    await lab.waitForNorthd(["az2"]);
    const state = await readLabState(lab);
    expect.soft(() => expectPathsOfEveryPair(state), description).not.toThrow();
    await restoreRows(clients, "az2.nb", rows);
    await lab.waitForNorthd(["az2"]);
  }
});
