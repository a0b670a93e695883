import { beforeEach, describe, expect, it, test } from "vitest";
import type { Planner } from "../../../../../src/core/planning/planner.ts";
import { ALL } from "../../../../../src/core/planning/planner.ts";
import { World } from "../../../../harness/memory/rows.ts";
import {
  answer,
  engine,
  feed,
  keys,
  makeEngine,
  next,
  reported,
  Script,
  script,
  sent,
  serve,
  start,
  useEngine,
} from "./scripted-engine.ts";

beforeEach(() => makeEngine());

describe("the gate", () => {
  it("lets nothing be planned while it is closed", () => {
    script.wanted.add("a");
    engine.markAll();
    feed("b");
    expect(next(0)).toEqual([]);
    expect(script.planned).toEqual([]);
    expect(engine.settled).toBe(false);
  });

  it("keeps what changed meanwhile for when it opens", () => {
    start("a");
    serve(new Set());
    engine.setOpen(false);
    script.wanted.add("b");
    feed("b");
    expect(next(0)).toEqual([]);
    engine.setOpen(true);
    expect(keys(next(0))).toEqual([["b"]]);
  });

  it("closes between two transactions", () => {
    start("a");
    next(0);
    engine.setOpen(false);
    answer({ status: "unknown" }, 0);
    expect(next(0)).toEqual([]);
    expect(script.planned).toEqual(["a"]);
  });
});

describe("a table that lacks rows", () => {
  it("keeps those waiting who read it, whatever seems to be gone from it", () => {
    start("a");
    serve(new Set());
    engine.setIncomplete(new Set(["icSb.Gateway"]));
    script.wanted.add("b");
    feed("b");
    expect(next(0)).toEqual([]);
    expect(script.planned).not.toContain("b");
    expect(engine.settled).toBe(false);
    engine.setIncomplete(new Set());
    expect(keys(next(0))).toEqual([["b"]]);
  });

  it("keeps nobody else waiting", () => {
    start("a");
    engine.setIncomplete(new Set(["icSb.Route", "sb.Gateway"]));
    expect(keys(next(0))).toEqual([["a"]]);
  });

  it("keeps what was refused waiting too", () => {
    start("a", "bad");
    for (let i = 0; i < 2; i++) {
      next(0);
      answer({ status: "error", text: "no" }, 0);
    }
    engine.setIncomplete(new Set(["icSb.Gateway"]));
    expect(next(0)).toEqual([]);
    engine.setIncomplete(new Set());
    expect(serve(new Set(["bad"]))).toEqual(["a"]);
  });

  it("is a reason not to be settled, even with nothing to do", () => {
    start();
    serve(new Set());
    expect(engine.settled).toBe(true);
    engine.setIncomplete(new Set(["icSb.Route"]));
    expect(engine.settled).toBe(false);
  });
});

describe("a table of which a part will do", () => {
  const table = "icSb.Gateway";
  let planned: string[];

  beforeEach(() => {
    planned = [];
    const { planner } = script;
    const patient: Planner = {
      ...planner,
      feeds: { ...planner.feeds, nb: { Logical_Switch: () => [] } },
      partial: [table],
      plan: (key, view, plan) => {
        planned.push(key);
        if (key === "unsure" && view.incomplete.has(table)) plan.wait();
        else planner.plan(key, view, plan);
      },
    };
    useEngine([patient]);
    engine.setIncomplete(new Set([table]));
    start("sure", "unsure");
  });

  it("keeps only those units waiting that ask for it", () => {
    expect(engine.canDoWithPart(table)).toBe(true);
    expect(engine.canDoWithPart("icSb.Route")).toBe(false);
    expect(serve(new Set())).toEqual(["sure"]);
    expect(engine.settled).toBe(false);
    engine.setIncomplete(new Set());
    expect(serve(new Set())).toEqual(["unsure"]);
    expect(engine.settled).toBe(true);
  });

  it("is not waited for any more by a unit that was planned since", () => {
    serve(new Set());
    script.wanted.delete("unsure");
    feed("unsure");
    expect(serve(new Set())).toEqual([]);
    engine.setIncomplete(new Set());
    planned = [];
    feed("unsure");
    expect(serve(new Set())).toEqual([]);
    expect(planned).toEqual(["unsure"]);
  });

  it("has leftovers looked for when it is whole, and not before; in several turns", () => {
    function* leftovers() {
      for (let n = 0; n < 100_000; n++) yield null;
      yield "left";
    }
    useEngine([{ ...script.planner, partial: [table], units: () => ["sure"], leftovers }]);
    engine.setIncomplete(new Set([table]));
    start("sure", "left");
    expect(serve(new Set())).toEqual(["sure"]);
    engine.setIncomplete(new Set());
    expect(engine.settled).toBe(false);
    expect(next(0)).toEqual([]);
    expect(serve(new Set())).toEqual(["left"]);
    expect(engine.settled).toBe(true);
  });

  it("is not enough for who lacks another one as well", () => {
    engine.setIncomplete(new Set([table, "nb.Logical_Switch"]));
    expect(next(0)).toEqual([]);
    engine.setIncomplete(new Set([table]));
    expect(keys(next(0))).toEqual([["sure"]]);
  });
});

test("independent units that one batch feeds are written in the order of their keys", () => {
  const fed = ["lr2 b", "lr1 b", "lr2 a", "lr1 a"];
  useEngine([{ ...script.planner, independent: true, feeds: { icSb: { Gateway: () => fed } } }]);
  start();
  serve(new Set());
  for (const key of fed) script.wanted.add(key);
  feed("any");
  expect(serve(new Set())).toEqual(["lr1 a", "lr1 b", "lr2 a", "lr2 b"]);
});

describe("with thousands of units to be written", () => {
  const many = Array.from({ length: 2500 }, (_, n) => `unit${n}`);

  it.each(["late", "unit2499"])("what a small change concerns comes first, and once: %s", (key) => {
    start(...many);
    next(0);
    answer({ status: "unknown" }, 0);
    script.wanted.add(key);
    feed(key);
    expect(serve(new Set())).toEqual([key, ...many.filter((other) => other !== key)]);
  });

  it("small changes without end leave room for these", () => {
    start(...many);
    next(0);
    answer({ status: "unknown" }, 0);
    for (const key of many) {
      script.wanted.add(`more ${key}`);
      feed(`more ${key}`);
    }
    expect(keys(next(0))[0]?.slice(0, 4)).toEqual(["more unit0", "unit0", "more unit1", "unit1"]);
  });

  it("what a large one concerns goes to the end, and not before a later small one", () => {
    const more = many.map((key) => `more ${key}`);
    const feeds: Planner["feeds"] = {
      icSb: { Gateway: ({ new: row }) => (row?.name === "large" ? more : ["late"]) },
    };
    useEngine([{ ...script.planner, feeds }]);
    start(...many);
    next(0);
    answer({ status: "unknown" }, 0);
    for (const key of [...more, "late"]) script.wanted.add(key);
    feed("large");
    feed("small");
    expect(serve(new Set())).toEqual(["late", ...many, ...more]);
  });
});

describe("the last planner", () => {
  let last: string[];

  beforeEach(() => {
    last = [];
    const planner: Planner = {
      name: "last",
      writes: ["icNb"],
      leads: false,
      last: true,
      feeds: { icSb: { Gateway: () => ALL } },
      units: () => [""],
      plan: (_key, view) => last.push(String(view.confirmed)),
    };
    useEngine([script.planner, planner]);
  });

  it("waits until nobody else has anything left to be done", () => {
    start("a", "b");
    next(0);
    expect(last).toEqual([]);
    answer({ status: "unknown" }, 0);
    serve(new Set());
    expect(last).toEqual(["null"]);
    expect(engine.settled).toBe(true);
  });

  it("waits for what can't be written, and for rows that are missing", () => {
    start("bad");
    serve(new Set(["bad"]));
    expect(last).toEqual([]);
    engine.setIncomplete(new Set(["nb.Logical_Switch"]));
    feed("bad");
    serve(new Set());
    expect(last).toEqual([]);
    engine.setIncomplete(new Set());
    serve(new Set());
    expect(last).toEqual(["null"]);
  });

  it("is planned anew when a number is confirmed", () => {
    start();
    serve(new Set());
    engine.setConfirmed(5);
    expect(engine.settled).toBe(false);
    serve(new Set());
    expect(last).toEqual(["null", "5"]);
  });
});

describe("transactions", () => {
  it("take all dirty units at once, one at a time for a database", () => {
    start("a", "b");
    expect(keys(next(0))).toEqual([["a", "b"]]);
    script.wanted.add("c");
    feed("c");
    expect(next(0)).toEqual([]);
    script.wanted.delete("a");
    script.wanted.delete("b");
    answer({ status: "committed" }, 0);
    expect(keys(next(0))).toEqual([["c"]]);
  });

  it("lead to settled only when the units plan nothing more", () => {
    start("a");
    expect(keys(next(0))).toEqual([["a"]]);
    script.wanted.delete("a");
    answer({ status: "committed" }, 0);
    expect(engine.settled).toBe(false);
    expect(next(0)).toEqual([]);
    expect(engine.settled).toBe(true);
    expect(script.planned).toEqual(["a", "a"]);
  });

  it("plan only what is fed", () => {
    start("a", "b", "c");
    serve(new Set());
    script.planned.length = 0;
    feed("b");
    serve(new Set());
    expect(script.planned).toEqual(["b"]);
  });

  it("are planned anew after they were lost on the way", () => {
    start("a");
    next(0);
    answer({ status: "unknown" }, 0);
    expect(keys(next(0))).toEqual([["a"]]);
    expect(reported).toEqual([]);
  });

  it("are planned anew, a little later, when the lock was gone", () => {
    start("a");
    next(0);
    answer({ status: "notLocked" }, 0);
    expect(next(0)).toEqual([]);
    expect(keys(next(engine.deadline ?? 0))).toEqual([["a"]]);
  });
});

it("plans the units of a leading planner when the global lock comes or goes", () => {
  start("a");
  serve(new Set());
  script.planned.length = 0;
  script.wanted.add("b");
  engine.setLeader(true);
  expect(keys(next(0))).toEqual([["b"]]);
});

describe("a planner whose units are independent", () => {
  /** More than go into one transaction. */
  const many = Array.from({ length: 2500 }, (_, n) => `unit${n}`);
  let other: Script;

  beforeEach(() => {
    other = new Script();
    const planner: Planner = { ...script.planner, name: "independent", independent: true, feeds: {} };
    useEngine([other.planner, planner]);
  });

  it("has two transactions under way, and a third one when the first is answered", () => {
    start(...many);
    const [first] = next(0);
    const [second] = next(0);
    expect(first?.parts.length).toBeGreaterThan(1);
    expect(second?.parts[0]?.unit.key).toBe(many[first?.parts.length ?? 0]);
    expect(next(0)).toEqual([]);
    for (const { unit } of first?.parts ?? []) script.wanted.delete(unit.key);
    answer({ status: "committed" }, 0);
    const [third] = next(0);
    expect(third?.parts[0]?.unit.key).toBe(many[(first?.parts.length ?? 0) + (second?.parts.length ?? 0)]);
  });

  it("lets others have their turn, who wait until nothing is under way", () => {
    start(...many);
    next(0);
    other.wanted.add("gateway");
    feed("gateway");
    expect(next(0)).toEqual([]);
    answer({ status: "unknown" }, 0);
    expect(keys(next(0))[0]?.[0]).toBe("gateway");
  });

  it("lets those have their turn, too, who come after it", () => {
    useEngine([{ ...script.planner, name: "independent", independent: true, feeds: {} }, other.planner]);
    start(...many);
    next(0);
    other.wanted.add("address set");
    feed("address set");
    answer({ status: "unknown" }, 0);
    expect(keys(next(0))[0]).toContain("address set");
  });

  it("doesn't wait for another such one that writes to another database", () => {
    const second: Planner = {
      ...other.planner,
      independent: true,
      writes: ["nb"],
      units: () => ["route"],
      plan: (name, _view, plan) => plan.insert("nb", "Logical_Switch", { name }, { why: name }),
    };
    useEngine([{ ...script.planner, independent: true }, second]);
    start(...many);
    expect(keys(next(0))).toContainEqual(["route"]);
  });

  it("plans what was refused apart from all others, when nothing is under way", () => {
    start(...many);
    const committed = serve(new Set(["unit3"]));
    expect(committed).toHaveLength(many.length - 1);
  });
});

describe("a full pass", () => {
  const many = Array.from({ length: 25_000 }, (_, n) => `unit${n}`);

  it("of many units leaves others their turn, and is not through before", () => {
    start(...many);
    let turns = 1;
    for (; next(0).length === 0 && engine.interrupted; turns++) expect(engine.settled).toBe(false);
    expect(turns).toBeGreaterThan(2);
    expect(sent).toHaveLength(1);
  });

  it("names what comes while it is under way", () => {
    start(...many);
    next(0);
    script.wanted.add("late");
    feed("late");
    expect(serve(new Set(), 0)).toContain("late");
    expect(engine.settled).toBe(true);
  });
});

describe("a change that concerns many units", () => {
  const many = Array.from({ length: 25_000 }, (_, n) => `unit${n}`);

  beforeEach(() => {
    const feeds: Planner["feeds"] = { icSb: { Gateway: () => [many] } };
    useEngine([{ ...script.planner, feeds }]);
    engine.setOpen(true);
    for (const key of many) script.wanted.add(key);
    feed("all");
  });

  it("leaves others their turn, and is not through before", () => {
    let turns = 1;
    for (; next(0).length === 0 && engine.interrupted; turns++) expect(engine.settled).toBe(false);
    expect(turns).toBeGreaterThan(1);
    expect(sent).toHaveLength(1);
  });

  it("can't keep everything from being planned by coming again and again", () => {
    for (let i = 0; i < 5 && sent.length === 0; i++) {
      next(0);
      feed("all");
    }
    expect(sent).toHaveLength(1);
  });
});

test("while the interconnection is held, nobody is to look at what waits", () => {
  const { databases } = new World({
    nb: {
      NB_Global: [{ name: "az1", external_ids: { "interconn-nb": "another" } }],
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" } }],
    },
    icNb: { Transit_Switch: [{ name: "ts1" }] },
  });
  useEngine([script.planner], databases);
  start("a");
  next(0);
  answer({ status: "unavailable" }, 0);
  expect(engine.deadline).toBe(1000);
  databases.icNb.edit([{ delete: "Transit_Switch", uuid: "ts1" }]);
  expect([engine.next(2000), engine.deadline]).toEqual([[], null]);
  databases.icNb.edit([{ insert: "Transit_Switch", row: { name: "ts1" } }]);
  expect(keys(engine.next(2000))).toEqual([["a"]]);
});
