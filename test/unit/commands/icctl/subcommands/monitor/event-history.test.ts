import { expect, test } from "vitest";
import type { Topology } from "#analysis/topology/index";
import { EventHistory } from "#commands/icctl/subcommands/monitor/event-history";

function createTopology(text: string): Topology {
  const lists = {
    zones: [],
    transits: [],
    routes: [],
    ruleChains: [],
    networks: [],
    traceCommand: [],
    destinations: [],
    findings: [],
  };
  return {
    ...lists,
    unavailable: [],
    timestamp: null,
    tenants: [],
    causes: [],
    violatedAssertions: [],
    nextSteps: [],
    state: "unknown",
    verdict: { state: "unknown", text },
  };
}

test("a returning client receives the missed patches, unless the topology was freed meanwhile", () => {
  const history = new EventHistory();
  const listMissed = (id: string) =>
    history.getEventsSince(id, { confirmedAt: "", isOutdated: false }).map(({ name }) => name);
  history.updateTopology(createTopology("a"));
  const first = history.id;
  history.updateTopology(createTopology("b"));
  history.addActivity([{ at: "2026-01-01T00:00:00.000Z", text: "b" }]);
  expect(listMissed(first)).toEqual(["topology", "activity", "current"]);
  const second = history.id;
  history.clearTopology();
  history.updateTopology(createTopology("c"));
  expect(listMissed(second)).toEqual(["stale"]);
});
