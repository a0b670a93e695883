import { expect, test } from "vitest";
import {
  findAttachmentWarnings,
  findDownTunnelWarnings,
} from "#operations/pipeline/plan/attachment-warnings";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { down, record, up } from "#test/unit/analysis/doctor/cases/tunnels";
import { addChassis, assign, bind } from "#test/unit/deployment/gateway-mutations";
import { buildState, formatProblems } from "../fixture-states.ts";

const detach: FixtureMutation = (fixture) =>
  fixture
    .drop("ic.sb", "Port_Binding", "ts1-az1")
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] });
const useNeutron: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Router", "lr1", { external_ids: { "neutron:router_name": "web" } });
const renamePort: FixtureMutation = (fixture) =>
  fixture
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { _uuid: "lr1-ts1", name: "lrp-ic" })
    .set("az1.nb", "Logical_Switch_Port", "ts1-az1", { options: { "router-port": "lrp-ic" } });
const neutronWarning = (effect: string) =>
  `az1: router lr1 is managed by Neutron; in repair mode, an old neutron-ovn-db-sync-util ${effect}`;
const GW3 = addChassis("gw3", "registered");
const [SINGLE, PAIR] = [assign("gw1"), assign("gw1", "gw3")];

test.each<[string, FixtureMutation[], FixtureMutation[], unknown[]]>([
  [
    "attaching a Neutron router",
    [useNeutron, detach],
    [useNeutron],
    [neutronWarning("aborts at port lr1-ts1")],
  ],
  [
    "a new port with Neutron's prefix",
    [useNeutron],
    [useNeutron, renamePort],
    [neutronWarning("deletes port lrp-ic and the learned routes")],
  ],
  ["keeping a Neutron router attached", [useNeutron], [useNeutron], []],
  ["detaching a Neutron router", [useNeutron], [useNeutron, detach], []],
  ["attaching another router", [detach], [], []],
  [
    "a first standby",
    [GW3, SINGLE],
    [GW3, PAIR],
    [expect.stringMatching(/^az1: the first standby .* port lr1-ts1 /)],
  ],
  ["a first standby of an unbound port", [GW3, SINGLE, bind(null)], [GW3, PAIR, bind(null)], []],
  ["a first standby of a detached port", [GW3, SINGLE, detach], [GW3, PAIR, detach], []],
  ["a first standby that does not exist", [SINGLE], [PAIR], []],
])("lists the warnings about %s", (_, before, after, warnings) => {
  expect(formatProblems(findAttachmentWarnings(buildState(before), buildState(after)))).toEqual(warnings);
});

test.each([
  ["starts to use a tunnel that is down", down("gw1"), [detach], true],
  ["starts to use a tunnel that is up", up("gw1"), [detach], false],
  ["keeps using a tunnel that is down", down("gw1"), [], false],
])("checks a change that %s", (_, tunnel, before, warns) => {
  const recorded = record("gw2", [tunnel]);
  expect(
    formatProblems(findDownTunnelWarnings(buildState([recorded, ...before]), buildState([recorded]))),
  ).toEqual(warns ? ["the change uses the tunnel between gateways gw1 and gw2, which is down"] : []);
});
