import { expect, test } from "vitest";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { ChangeRequest } from "#operations/pipeline/index";
import { ChangeSession } from "#operations/pipeline/index";
import { readChangeScope } from "#operations/pipeline/plan/change-scope";
import { ComponentProbe } from "#operations/pipeline/plan/probe-components";
import { addTransitSwitch, usePlannedDeployments } from "#test/harness/deployment/planned-deployment";
import { fixtureUuid } from "#test/harness/memory/memory-zone";

const createDeployment = usePlannedDeployments();

function setOption(table: "NB_Global" | "Logical_Router_Port", label: string): DatabaseEdit<"nb"> {
  const uuid = fixtureUuid("nb", table, label);
  return { database: "nb", zone: "az1", fill: (txn) => txn.setKey(table, uuid, "options", "key", "value") };
}

const PORT_EDIT = setOption("Logical_Router_Port", "lr1-ts1");
const ADD_SWITCH: DatabaseEdit<"icNb"> = {
  database: "icNb",
  zone: null,
  fill: (txn) => void txn.insert("Transit_Switch", { name: "ts3" }),
};
const ADOPT_SWITCHES: DatabaseEdit<"icNb"> = {
  database: "icNb",
  zone: null,
  fill: (txn) => {
    for (const { _uuid } of [...txn.rows("Transit_Switch")])
      txn.setKey("Transit_Switch", _uuid, "external_ids", "ovn-ic-apply", "red");
  },
};
const RENAME_SWITCH: DatabaseEdit<"icNb"> = {
  database: "icNb",
  zone: null,
  fill: (txn) => {
    for (const { _uuid } of [...txn.find("Transit_Switch", "name", "ts2")])
      txn.update("Transit_Switch", _uuid, { name: "ts3" });
  },
};
const DELETE_SWITCH: DatabaseEdit<"icNb"> = {
  database: "icNb",
  zone: null,
  fill: (txn) => {
    for (const { _uuid } of [...txn.find("Transit_Switch", "name", "ts2")])
      txn.delete("Transit_Switch", _uuid);
  },
};

test.each<[string, ChangeRequest, string[] | null]>([
  ["no edit", { edits: [] }, null],
  ["an edit of a transit port", { edits: [PORT_EDIT] }, ["ts1"]],
  ["a new transit switch", { edits: [ADD_SWITCH] }, ["ts3"]],
  ["a deleted transit switch", { edits: [DELETE_SWITCH] }, ["ts2"]],
  ["an adoption", { edits: [ADOPT_SWITCHES] }, []],
  ["an adoption and an edit of a transit port", { edits: [ADOPT_SWITCHES, PORT_EDIT] }, ["ts1"]],
  ["a renamed transit switch", { edits: [RENAME_SWITCH] }, ["ts2", "ts3"]],
  [
    "an edit of a port and of a zone's options",
    { edits: [PORT_EDIT, setOption("NB_Global", "NB_Global")] },
    null,
  ],
  ["changed priorities", { edits: [PORT_EDIT], gatewayDrain: {} }, null],
  ["required peers", { edits: [PORT_EDIT], requiresPeers: true }, null],
  ["a retired zone", { edits: [PORT_EDIT], retiredZones: ["az2"] }, null],
])("a request with %s is planned on the listed switches, or on all", async (_, request, switches) => {
  const deployment = await createDeployment(addTransitSwitch("ts2"));
  const scope = await readChangeScope(await deployment.openSession(), request);
  if (scope === "outdated") expect.unreachable();
  expect(scope && [...new Set(scope.switches)]).toEqual(switches);
});

const ADD_ROUTER: DatabaseEdit<"nb"> = {
  database: "nb",
  zone: "az1",
  fill: (txn) => void txn.insert("Logical_Router", { name: "new" }),
};

test.each([
  ["an edit of a port", PORT_EDIT, false],
  ["an edit of a zone's options", setOption("NB_Global", "NB_Global"), true],
  ["a new router", ADD_ROUTER, true],
])(
  "in a session on one domain, %s reads all domains only if it affects them",
  async (_, edit, isOutdated) => {
    const { endpoints, timeout } = await (await createDeployment(addTransitSwitch("ts2"))).openSession();
    await using session = await ChangeSession.open(endpoints, { timeout, domains: { switches: ["ts1"] } });
    const scope = await readChangeScope(session, { edits: [edit] });
    expect([scope === "outdated", session.deployment().scope === null]).toEqual([isOutdated, isOutdated]);
  },
);

test.each([
  ["from", ["ts1", "ts2"]],
  ["to", ["ts1", "ts2"]],
  ["neither", ["ts1"]],
])("a switch whose assertion names the edited router as %s end gives the scope %j", async (end, switches) => {
  const [from, to] = ["from", "to"].map((key) => (key === end ? "az1/lr1" : "az2/other"));
  const external_ids = { "ovn-ic-assertions-hub": JSON.stringify([{ from, to, expect: "unreachable" }]) };
  const deployment = await createDeployment(addTransitSwitch("ts2", { external_ids }));
  const scope = await readChangeScope(await deployment.openSession(), { edits: [PORT_EDIT] });
  expect(scope !== "outdated" && [...new Set(scope?.switches)].sort()).toEqual(switches);
});

test("the probe reports the stopped processes of a change, and omits an unknown chassis", async () => {
  const session = await (await createDeployment()).openSession();
  const component = { zone: "az2", configIndex: 1, isRequired: true, changesFlows: true };
  const faults = await new ComponentProbe(session, { timeout: session.timeout }).findFaults([
    { ...component, kind: "controller" },
    { ...component, kind: "northd" },
    { ...component, kind: "gateway", chassis: "gw9" },
  ]);
  const stopped = {
    zone: "az2",
    liveness: { state: "not-working" },
    runsFromCron: false,
    isIcSbFault: false,
  };
  expect(faults).toMatchObject(["controller", "northd"].map((kind) => ({ kind, ...stopped })));
});
