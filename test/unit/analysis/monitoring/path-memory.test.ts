/** Tests when the monitor counts a changed loss as the same outage. */
import { expect, test } from "vitest";
import { getOrCreate } from "#core/util/maps";
import { DeploymentState } from "#deployment/state/deployment-state";
import { followChange } from "#test/harness/analysis/loss-agreement";
import { addPolicy, addRoutedNetworks } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

const NETWORK = "172.16.1.0/24";
const build = () => addRoutedNetworks(createDeploymentWithVms(), [NETWORK]);

const STATES = {
  working: build,
  closed: () => addPolicy(build(), { match: `ip4.dst == ${NETWORK}`, action: "drop" }),
  narrowed: () => addPolicy(build(), { match: `ip4.dst == ${NETWORK} && tcp.dst == 22`, action: "drop" }),
  removed: () => build().set("az2.sb", "Port_Binding", "vm2", { chassis: null }),
  unknown: () => addPolicy(build(), { match: `ip4.dst == ${NETWORK}`, action: "jump" }),
};
type State = keyof typeof STATES;

/** Returns the loss of the paths to `NETWORK` after the given states have followed a working one. */
function followLoss(...states: State[]) {
  const toState = (state: State) => new DeploymentState(STATES[state]().dumps);
  const { lostPaths } = followChange(toState("working"), ...states.map(toState)).health;
  return lostPaths.find(({ destinations }) => destinations.some(({ prefix }) => prefix === NETWORK));
}

const losses = new Map<string, ReturnType<typeof followLoss>>();

/** Memoizes `followLoss`, because most tests compare with the loss after the first state. */
const findLoss = (...states: State[]) => getOrCreate(losses, states.join(), () => followLoss(...states));

test.each<[State, State]>([
  ["closed", "removed"],
  ["removed", "closed"],
  ["closed", "unknown"],
  ["removed", "unknown"],
])("an outage keeps its start time when its paths change from %s to %s", (first, second) => {
  expect(findLoss(first, second)).toMatchObject({ grade: second, startedAt: findLoss(first)?.startedAt });
});

test("an outage keeps its start time when its paths were unknown in between", () => {
  const { startedAt } = findLoss("closed") ?? {};
  expect(findLoss("closed", "unknown", "closed")).toMatchObject({ grade: "closed", startedAt });
});

test.each<[State[]]>([[["unknown"]], [["closed", "working"]]])(
  "closed paths start a new outage after the states %j",
  (states) => {
    expect(findLoss(...states, "closed")?.startedAt).toBeGreaterThan(
      findLoss("closed")?.startedAt ?? Infinity,
    );
  },
);

test("an outage ends when its paths work again", () => {
  expect(findLoss("closed", "working")).toBeUndefined();
});

test("a narrowed loss does not continue an outage", () => {
  const loss = findLoss("closed", "narrowed");
  expect(loss).toMatchObject({ grade: "narrowed", wasStopped: false });
  expect(loss?.startedAt).toBeGreaterThan(findLoss("closed")?.startedAt ?? Infinity);
});
