/** Tests the counts and the descriptions of paths. */
import { expect, test } from "vitest";
import { describePathSet, summarizeReachabilityChanges } from "#analysis/paths/descriptions";
import type { PathCrossing, ReachabilityChange } from "#analysis/paths/paths";
import { summarizeReachability } from "#analysis/paths/summary";
import { analyzeReachability, compareReachability } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { addRoutedNetworks } from "./fixtures.ts";

const NETWORKS = ["172.16.10.0/24", "172.16.2.0/24", "172.16.3.0/24", "172.16.4.0/24"];
const createFixture = () => addRoutedNetworks(createDeploymentWithVms(), NETWORKS);
const createDisabledDeployment = () =>
  new DeploymentState(createFixture().set("az2.nb", "Logical_Router", "lr2", { enabled: false }).dumps);

test("paths are counted for each direction between two zones", () => {
  const summary = summarizeReachability(analyzeReachability(new DeploymentState(createFixture().dumps)));
  expect(summary).toMatchObject({
    counts: { reachable: 6, broken: 0 },
    zonePairs: [
      { from: "az1", to: "az2", counts: { reachable: 5 } },
      { from: "az2", to: "az1", counts: { reachable: 1 } },
    ],
    causes: [],
  });
});

test("a disabled router is one cause for all of its paths, which are listed in order", () => {
  const { causes } = summarizeReachability(analyzeReachability(createDisabledDeployment()));
  expect(causes).toMatchObject([{ verdict: "broken", cause: "router-disabled", pathCount: 6 }]);
  expect(causes[0]?.paths.map(describePathSet)).toEqual([
    "az1/lr1 10.0.1.0/24 to az2/lr2 10.0.2.0/24",
    "az1/lr1 10.0.1.0/24 to az2/lr2 172.16.2.0/24, 172.16.3.0/24, 172.16.4.0/24 and 1 more",
    "az2/lr2 10.0.2.0/24 to az1/lr1 10.0.1.0/24",
  ]);
});

const describeChanges = (changes: readonly ReachabilityChange[]) =>
  summarizeReachabilityChanges(changes).map(({ text }) => text);

test("the paths that one row stops are described as one loss", () => {
  const [working, disabled] = [new DeploymentState(createFixture().dumps), createDisabledDeployment()];
  expect(describeChanges(compareReachability(working, disabled))).toEqual([
    "6 paths lost (closed): in az2, router lr2 is disabled",
  ]);
  expect(describeChanges(compareReachability(disabled, working))).toEqual(["6 paths gained"]);
});

/** Returns the changes of the paths from az1 to az2 and az3. Each link is a transit switch and a gateway of az1. */
function changeLinks(removed: readonly string[], added: readonly string[]): ReachabilityChange[] {
  return ["az2", "az3"].map((zone) => {
    const toCrossing = (link: string): PathCrossing => {
      const [transit = "", gateway = ""] = link.split(" ");
      return { transit, from: { zone: "az1", port: "p1", gateway }, to: { zone, port: "p2", gateway: "gw" } };
    };
    return {
      sources: [{ zone: "az1", router: "lr1", prefix: "10.0.1.0/24" }],
      destinations: [{ zone, router: "lr1", prefix: "10.0.2.0/24" }],
      effect: added.length > 0 ? "moved" : "redundancy-lost",
      before: "reachable",
      after: "reachable",
      causes: [],
      removedCrossings: removed.map(toCrossing),
      addedCrossings: added.map(toCrossing),
    };
  });
}

test("a failover is one move for all other zones", () => {
  expect(describeChanges(changeLinks(["ts1 gw1"], ["ts1 gw2"]))).toEqual([
    "2 paths moved from az1/gw1 on ts1 to az1/gw2 on ts1",
  ]);
});

test("lost redundancy is described once for each transit switch", () => {
  expect(describeChanges(changeLinks(["ts2 gw1"], []))).toEqual([
    "2 paths lost redundancy: traffic no longer uses ts2 between az1/gw1 and az2/gw, ts2 between az1/gw1 and az3/gw",
  ]);
});
