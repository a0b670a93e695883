// Tests the classification of a part of the traffic, such as the service of an assertion.
import { expect, test } from "vitest";
import { getProbedPairs } from "#analysis/reachability/probed-paths";
import { TrafficClassifier } from "#analysis/reachability/probes/traffic-classes";
import { runSteps } from "#core/util/steps";
import { buildDeployment } from "./subnet-fixture.ts";

test("traffic that no lookup divides is one class, which has only the selected service", () => {
  const [pair] = runSteps(getProbedPairs(buildDeployment(1, 24, () => ({}))));
  const { from, to } = pair ?? expect.unreachable();
  const classifier = new TrafficClassifier(4);
  const { space } = classifier;
  const selected = space.fromIntervals("service", [{ first: 0n, last: 0n }]);
  const trace = () => ({ result: "delivered", getKey: () => "delivered", lookups: [] });
  const classes = classifier.classify(from, to, trace, selected);
  expect(classes.map(({ packets }) => space.intersect(packets, selected) === packets)).toEqual([true]);
});
