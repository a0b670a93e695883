import { beforeEach, describe, expect, it } from "vitest";
import type { Planner } from "../../../../../src/core/planning/planner.ts";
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
  serve,
  start,
  useEngine,
} from "./scripted-engine.ts";

beforeEach(() => makeEngine());

describe("a lock that the server denies, though it granted it", () => {
  it("has what needs it wait longer and longer, with one report, and the rest go on", () => {
    script.leader.add("a");
    start("a", "b");
    const refused: number[] = [];
    for (let now = 0; now < 100_000; now += 10) {
      for (const transaction of engine.next(now)) {
        const names = transaction.parts.map(({ unit }) => unit.key);
        if (names.includes("a")) {
          refused.push(now);
          engine.finished(transaction, { status: "notLocked", text: "not owner" }, now);
          continue;
        }
        for (const name of names) script.wanted.delete(name);
        engine.finished(transaction, { status: "committed" }, now);
      }
    }
    expect([...script.wanted]).toEqual(["a"]);
    expect(refused.length).toBeLessThan(13);
    expect(reported).toHaveLength(1);
    expect(reported[0]).toMatch(/^a: icSb: not owner, though this server granted the lock/);
    expect(engine.stuck).toBe(true);
  });
});

it("a server that can write nothing is asked again every second, and no unit is to blame", () => {
  start("a", "b", "c");
  let now = 0;
  for (let asked = 0; asked < 10; asked++) {
    expect(keys(next(now))).toEqual([["a", "b", "c"]]);
    answer({ status: "unavailable", text: "I/O error" }, now);
    expect(next(now)).toEqual([]);
    expect((engine.deadline ?? 0) - now).toBe(1000);
    now = engine.deadline ?? 0;
  }
  expect(reported).toEqual(["a: icSb: I/O error"]);
  expect(serve(new Set(), now)).toEqual(["a", "b", "c"]);
  expect(engine.problems).toEqual([]);
});

it("a read-only server is asked once a second, however many units there are", () => {
  const many = Array.from({ length: 2500 }, (_, n) => `unit${n}`);
  start(...many);
  for (const now of [0, 1000, 2000]) {
    expect(next(now)).toHaveLength(1);
    answer({ status: "unavailable", text: "not allowed", lasting: true }, now);
    for (const key of many) feed(key);
    expect(next(now)).toEqual([]);
    expect(engine).toMatchObject({ stuck: true, deadline: now + 1000 });
  }
  expect(reported).toEqual(["unit0: icSb: not allowed"]);
  expect(serve(new Set(), 3000)).toEqual(many);
  expect(engine.counters.committed).toBe(3);
});

it("one unit is named for a read-only server, whichever comes first, and another one when that is done", () => {
  start("a", "b", "c");
  const refuse = (now: number) => {
    next(now);
    answer({ status: "unavailable", text: "not allowed", lasting: true }, now);
    return engine.problems.map(({ unit }) => unit.key);
  };
  expect(refuse(0)).toEqual(["a"]);
  feed("c");
  expect(refuse(1000)).toEqual(["a"]);
  script.wanted.delete("a");
  expect(refuse(2000)).toEqual(["c"]);
});

it("nobody is told that all is in place while a server is read-only", () => {
  const told: string[] = [];
  const plan = (key: string) => told.push(key);
  useEngine([
    script.planner,
    { name: "last", writes: ["icNb"], leads: false, last: true, feeds: {}, units: () => ["all"], plan },
  ]);
  start("a");
  for (const now of [0, 1000]) {
    next(now);
    answer({ status: "unavailable", text: "not allowed", lasting: true }, now);
    next(now);
    expect({ told, stuck: engine.stuck }).toEqual({ told: [], stuck: true });
  }
  serve(new Set(), 2000);
  expect(told).toEqual(["all"]);
});

describe("who was refused again and again keeps nobody from the server while it waits", () => {
  it.each(["for all others", "for rows"])("%s", (what) => {
    const other = new Script();
    const feeds = { icSb: { Route: () => [] } };
    useEngine([script.planner, { ...other.planner, feeds, last: what === "for all others" }]);
    other.wanted.add("refused");
    start();
    expect(serve(new Set(["refused"]))).toEqual([]);
    if (what === "for rows") engine.setIncomplete(new Set(["icSb.Route"]));
    script.wanted.add("gateway");
    feed("gateway");
    expect(keys(next(1000))).toEqual([["gateway"]]);
    script.wanted.clear();
    answer({ status: "committed" }, 1000);
    engine.setIncomplete(new Set());
    expect(keys(next(1000))).toEqual([["refused"]]);
  });
});

it("a race that is lost at two servers is one race", () => {
  const plan: Planner["plan"] = (name, view, plan) => {
    script.planner.plan(name, view, plan);
    plan.insert("icNb", "Transit_Switch", { name }, { why: name });
  };
  useEngine([{ ...script.planner, writes: ["icNb", "icSb"], plan }]);
  start("a");
  for (const problems of [0, 2]) {
    expect(next(0)).toHaveLength(2);
    answer({ status: "tryAgain" }, 0);
    answer({ status: "tryAgain" }, 0);
    expect(reported).toHaveLength(problems);
  }
});

describe("a refused transaction", () => {
  it("is tried once more without a word: somebody was faster", () => {
    start("a", "b");
    next(0);
    answer({ status: "tryAgain" }, 0);
    expect(keys(next(0))).toEqual([["a", "b"]]);
    expect(reported).toEqual([]);
  });

  it.each([[["m"]], [["a"]], [["z"]], [["c", "q", "r"]]])("with %j in it commits all others", (bad) => {
    const all = [..."abcdefghijklmnopqrstuvwxyz"];
    start(...all);
    const committed = serve(new Set(bad));
    expect(committed.sort()).toEqual(all.filter((key) => !bad.includes(key)));
    expect(reported.sort()).toEqual(bad.map((key) => `${key}: icSb: constraint violation`));
    expect(engine.problems.map(({ unit }) => unit.key).sort()).toEqual(bad);
    expect(engine.settled).toBe(false);
  });

  it("costs no more than halving does", () => {
    const all = Array.from({ length: 1000 }, (_, i) => `unit${i}`);
    start(...all);
    serve(new Set(["unit500"]));
    expect(engine.counters.refused).toBeLessThanOrEqual(2 + 10);
    expect(engine.counters.committed).toBeLessThanOrEqual(10);
  });

  it("leaves the offender to be tried again alone, later and later", () => {
    start("a", "bad");
    serve(new Set(["bad"]));
    const delays: number[] = [];
    let now = 0;
    for (let i = 0; i < 12; i++) {
      const deadline = engine.deadline ?? Number.NaN;
      delays.push(deadline - now);
      now = deadline;
      script.wanted.add(`other${i}`);
      feed(`other${i}`);
      expect(serve(new Set(["bad"]), now)).toEqual([`other${i}`]);
    }
    expect(delays.slice(0, 4)).toEqual([100, 200, 400, 800]);
    expect(Math.max(...delays)).toBe(30_000);
    expect(reported).toEqual(["bad: icSb: constraint violation"]);
  });

  it("is forgotten when the offender is mended", () => {
    start("a", "bad");
    serve(new Set(["bad"]));
    feed("bad");
    expect(serve(new Set())).toEqual(["bad"]);
    expect(engine.problems).toEqual([]);
    expect(engine.settled).toBe(true);
  });
});

it("goes on without a unit that can't be planned, until what feeds it changes", () => {
  const { plan } = script.planner;
  let broken = true;
  Object.assign(script.planner, {
    plan: (...args: Parameters<Planner["plan"]>) => {
      if (args[0] === "bad" && broken) throw new Error("nonsense");
      plan(...args);
    },
  });
  start("a", "bad", "c");
  expect(serve(new Set()).sort()).toEqual(["a", "c"]);
  expect(reported).toEqual(["bad: can't be planned: nonsense"]);
  expect(engine.settled).toBe(false);
  expect(engine.deadline).toBeNull();
  broken = false;
  feed("bad");
  expect(serve(new Set())).toEqual(["bad"]);
  expect(engine.settled).toBe(true);
});
