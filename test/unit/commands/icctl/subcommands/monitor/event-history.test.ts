import { expect, test } from "vitest";
import type { Incident } from "#analysis/topology/incidents";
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
  history.updateIncidents({ completeSince: "", gaps: [], incidents: [] });
  expect(listMissed(first)).toEqual(["topology", "incidents", "current"]);
  const second = history.id;
  history.clearTopology();
  history.updateTopology(createTopology("c"));
  expect(listMissed(second)).toEqual(["stale"]);
});

test("a client receives only the incidents that changed, or all of them if it has missed too much", () => {
  const history = new EventHistory();
  const finding = { id: "a", code: "IC0412", severity: "error", text: "" } as const;
  const first: Incident = { finding, zone: null, tenants: [], start: "1", end: null, reason: null, count: 1 };
  const update = (count: number) =>
    history.updateIncidents({
      completeSince: "",
      gaps: [],
      incidents: [first, { ...first, start: "2", count }],
    });
  const listMissed = (id: string) =>
    history
      .getEventsSince(id, { confirmedAt: "", isOutdated: false })
      .flatMap(({ name, data }) => (name === "incidents" ? data : []));
  update(1);
  const seen = history.id;
  expect(update(1)).toBeNull();
  update(2);
  expect(listMissed(seen)).toEqual([{ op: "replace", path: "/incidents/2 a/count", value: 2 }]);
  for (let count = 3; count < 200; count++) update(count);
  for (const id of [seen, history.initialEventId, ""])
    expect(listMissed(id)).toMatchObject([
      { path: "", value: { incidents: { "1 a": first, "2 a": { count: 199 } } } },
    ]);
});
