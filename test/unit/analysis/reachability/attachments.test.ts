/** Tests which ports connect a zone to the transit switch or router of a crossing. */
import { expect, test } from "vitest";
import type { PathCrossing } from "#analysis/paths/paths";
import { listMissingPorts, listUsedAttachments } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { createCrossing } from "../paths/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

const state = new DeploymentState(
  createDeploymentWithVms()
    .add(
      "az2.nb",
      "Logical_Router_Port",
      { name: "tr1-az2", mac: "aa:aa:aa:aa:03:01", networks: ["100.64.0.1/30"], peer: "lr2-tr1" },
      { name: "lr2-tr1", mac: "aa:aa:aa:aa:03:02", networks: ["100.64.0.2/30"], peer: "tr1-az2" },
    )
    .add("az2.nb", "Logical_Router", { name: "tr1", ports: ["tr1-az2"] })
    .set("az2.nb", "Logical_Router", "lr2", { ports: ["lr2-ts1", "lr2-ls1", "lr2-tr1"] }).dumps,
);

/** Returns the crossing of a transit router, which names the same port at both ends. */
const enter = (port: string, zone = "az2"): PathCrossing => ({
  transit: "tr1",
  from: { zone: "az1", port, gateway: null },
  to: { zone, port, gateway: null },
});

test.each<[string, string[], PathCrossing]>([
  ["a transit switch", ["az1/lr1 ts1-az1,lr1-ts1", "az2/lr2 ts1-az2,lr2-ts1"], createCrossing("ts1")],
  ["a transit router with a peer", ["az2/lr2 tr1-az2,lr2-tr1"], enter("tr1-az2")],
  ["a transit router with a switch", ["az2/undefined lr2-ls1,ls2-lr2"], enter("lr2-ls1")],
  ["a port that both zones have", ["az2/lr2 ts1-az2,lr2-ts1"], enter("ts1-az2")],
  ["a missing port", [], enter("missing")],
  ["a zone that was not read", [], enter("tr1-az2", "az3")],
])("a crossing of %s uses the attachments %j", (_, expected, crossing) => {
  const used = listUsedAttachments(state, [crossing, crossing]);
  expect(used.map(({ zone, router, ports }) => `${zone}/${router} ${ports.map(({ name }) => name)}`)).toEqual(
    expected,
  );
});

test.each([
  [2, ["tr1-az2", "lr2-tr1"]],
  [1, []],
])("with %i configured zones, a state without the link of az2 lacks the ports %j", (count, expected) => {
  const { dumps } = createDeploymentWithVms();
  const later = new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, count) });
  const missing = listUsedAttachments(state, [enter("tr1-az2")]).flatMap((used) =>
    listMissingPorts(later, used),
  );
  expect(missing.map(({ name }) => name)).toEqual(expected);
});
