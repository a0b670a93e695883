// Runs a wait on conditions whose results the test sets, with a clock that the test advances.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import type { Clock } from "#core/util/clock";
import { yieldToIo } from "#core/util/event-loop";
import { requireLogicalFlows } from "#operations/wait/route-in-flows";
import type { WaitOptions } from "#operations/wait/wait";
import { waitForConditions } from "#operations/wait/wait";
import type { WaitCondition, WaitResult } from "#operations/wait/wait-conditions";
import { UNRESPONSIVE, WORKING } from "#test/harness/analysis/deployment-fixture";

const REACHED: WaitResult = { state: "reached", text: "reached" };
const MISSING: WaitResult = { state: "missing", text: "missing" };
const UNKNOWN: WaitResult = { state: "unknown", text: "unknown" };
const FINAL: WaitResult = { ...UNKNOWN, isFinal: true };
const PROBING: WaitResult = { ...UNKNOWN, isInProgress: true };

class ScriptedCondition implements WaitCondition {
  readonly name = "condition";
  readonly listeners = new Set<() => void>();
  #result: WaitResult;

  constructor(result: WaitResult) {
    this.#result = result;
  }

  subscribe(listener: () => void) {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  evaluate() {
    return this.#result;
  }

  set(result: WaitResult) {
    this.#result = result;
    for (const listener of this.listeners) listener();
  }
}

function createManualClock() {
  const timers = new Map<string, () => void>();
  const clock: Clock = {
    startWait: () => () => 0,
    startTimer({ name }, onTimeout) {
      timers.set(name, onTimeout);
      return () => timers.delete(name);
    },
  };
  return { clock, timers, expire: (name: string) => timers.get(name)?.() };
}

function startWait(results: readonly WaitResult[], options: Partial<WaitOptions> = {}) {
  const { clock, timers, expire } = createManualClock();
  const conditions = results.map((result) => new ScriptedCondition(result));
  const controller = new AbortController();
  onTestFinished(() => controller.abort());
  const messages: string[] = [];
  const outcome = waitForConditions(conditions, {
    any: false,
    timeout: 1,
    signal: controller.signal,
    clock,
    findUnsatisfiableReason: async () => null,
    onUnmet: (text) => messages.push(text),
    ...options,
  });
  const readOutcome = () => Promise.race([outcome, yieldToIo().then(() => "waiting")]);
  return { conditions, controller, messages, timers, expire, outcome, readOutcome };
}

describe("waitForConditions", () => {
  test.each<[string, WaitResult[], boolean, string, string[]]>([
    ["only met conditions", [REACHED, REACHED], false, "met", []],
    ["one unmet condition", [REACHED, MISSING], false, "waiting", ["missing"]],
    ["one met condition that is enough", [REACHED, MISSING], true, "met", []],
    ["no met condition", [MISSING, UNKNOWN], true, "waiting", ["missing"]],
    ["a condition that cannot be met", [REACHED, FINAL], false, "timeout", ["unknown"]],
    ["another condition that can still be met", [MISSING, FINAL], true, "waiting", ["missing"]],
  ])("decides a wait with %s", async (_, results, any, outcome, messages) => {
    const wait = startWait(results, { any });
    expect([await wait.readOutcome(), wait.messages]).toEqual([outcome, messages]);
  });

  test("reports each new state once, and cleans up when the condition is met", async () => {
    const { conditions, messages, timers, expire, readOutcome } = startWait([UNKNOWN]);
    expire("connection notice");
    for (const result of [UNKNOWN, MISSING, MISSING, REACHED]) conditions[0]?.set(result);
    expect([await readOutcome(), messages]).toEqual(["met", ["unknown", "missing"]]);
    expect([timers.size, conditions[0]?.listeners.size]).toEqual([0, 0]);
  });

  test("reports an unknown condition at a timeout within the grace period", async () => {
    const { messages, expire, readOutcome } = startWait([UNKNOWN]);
    expire("wait");
    expect([await readOutcome(), messages]).toEqual(["timeout", ["unknown"]]);
  });

  test("lets the first probe finish after the timeout", async () => {
    const { conditions, messages, expire, readOutcome } = startWait([PROBING]);
    expire("wait");
    expect(await readOutcome()).toBe("waiting");
    conditions[0]?.set(MISSING);
    expect([await readOutcome(), messages]).toEqual(["timeout", ["missing"]]);
  });

  test("checks the configuration with a growing pause, and ignores a result after the end", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const answers: ((reason: string | null) => void)[] = [];
    const { controller, messages } = startWait([MISSING], {
      findUnsatisfiableReason: () => new Promise((resolve) => answers.push(resolve)),
    });
    for (const [i, pause] of [1000, 2000, 4000].entries()) {
      answers.at(-1)?.(null);
      await vi.advanceTimersByTimeAsync(0);
      await vi.advanceTimersByTimeAsync(pause - 1);
      expect(answers).toHaveLength(i);
      await vi.advanceTimersByTimeAsync(1);
      expect(answers).toHaveLength(i + 1);
    }
    controller.abort();
    answers.at(-1)?.("filtered");
    await yieldToIo();
    expect(messages).toEqual(["missing"]);
  });

  test("ends when it is cancelled", async () => {
    const { controller, readOutcome } = startWait([PROBING]);
    controller.abort();
    expect(await readOutcome()).toBe("timeout");
  });

  test.each([
    [false, "unsatisfiable"],
    [true, "waiting"],
  ])("with any=%s, a filtered route leaves the wait %s", async (any, outcome) => {
    const { messages, readOutcome } = startWait([MISSING], {
      any,
      findUnsatisfiableReason: async () => "filtered",
    });
    await expect.poll(() => messages).toEqual(["missing", "filtered"]);
    expect(await readOutcome()).toBe(outcome);
  });
});

describe("requireLogicalFlows", () => {
  const UNCONFIRMED = "reached, but ovn-northd has not confirmed that it is in the logical flows";

  function watchRoute(result: WaitResult) {
    const { clock, expire } = createManualClock();
    const inNb = new ScriptedCondition(result);
    const requests: ((liveness: ComponentLiveness) => void)[] = [];
    const condition = requireLogicalFlows(
      inNb,
      "az1",
      () => new Promise((resolve) => requests.push(resolve)),
      clock,
    );
    const notified: WaitResult[] = [];
    onTestFinished(condition.subscribe(() => notified.push(condition.evaluate())));
    const respond = (index: number, liveness: ComponentLiveness) => {
      requests[index]?.(liveness);
      return yieldToIo();
    };
    return { inNb, condition, requests, notified, respond, expire };
  }

  test.each<[ComponentLiveness, object]>([
    [WORKING, REACHED],
    [UNRESPONSIVE, { state: "missing", text: UNCONFIRMED, isInProgress: false }],
    [
      { state: "unknown", text: "was not tested", hint: "" },
      { state: "unknown", text: expect.stringMatching(/^reached, but .*was not tested/) },
    ],
  ])("reports the response %j of ovn-northd", async (liveness, result) => {
    const { notified, respond } = watchRoute(REACHED);
    await respond(0, liveness);
    expect(notified).toEqual([result]);
  });

  test("asks ovn-northd once when the route appears, and reports a slow response", () => {
    const { inNb, requests, notified, expire } = watchRoute(MISSING);
    expect(requests).toHaveLength(0);
    for (const result of [MISSING, REACHED, REACHED]) inNb.set(result);
    expire("flow notice");
    expect(requests).toHaveLength(1);
    expect(notified).toEqual([
      MISSING,
      ...[true, true, false].map((isInProgress) => ({ state: "missing", text: UNCONFIRMED, isInProgress })),
    ]);
  });

  test("ignores the confirmation of a route that has been deleted and recreated", async () => {
    const { inNb, condition, respond } = watchRoute(REACHED);
    for (const result of [MISSING, REACHED]) inNb.set(result);
    await respond(0, WORKING);
    expect(condition.evaluate().state).toBe("missing");
    await respond(1, WORKING);
    expect(condition.evaluate()).toEqual(REACHED);
  });
});
