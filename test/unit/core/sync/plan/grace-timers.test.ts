import { expect, test } from "vitest";
import { GraceTimers } from "#core/sync/plan/grace-timers";

const subject = (isFaulty: boolean) => [{ name: "port", isFaulty, periodMs: 500 }];

/** Returns timers in which a healthy subject failed at time 0. */
function startFault(): GraceTimers {
  const timers = new GraceTimers();
  timers.update(subject(false), 0);
  timers.update(subject(true), 0);
  return timers;
}

test.each([
  [[499], "running", 500, []],
  [[500], "expired", null, ["port"]],
  [[600], "expired", null, ["port"]],
  [[601], "running", 1601, []],
  [[601, 9000], "expired", null, ["port"]],
  [[500, 9000], "expired", null, ["port"]],
])("after updates at %j, a timer of 500 ms is %s with the deadline %s", (times, state, deadline, expired) => {
  const timers = startFault();
  expect(times.flatMap((now) => timers.update(subject(true), now))).toEqual(expired);
  expect([timers.getState("port"), timers.deadline]).toEqual([state, deadline]);
});

test("a recovery cancels the timer", () => {
  const timers = startFault();
  timers.update(subject(false), 100);
  expect(timers.deadline).toBeNull();
});

test("after the timers are cleared, the age of a fault is unknown", () => {
  const timers = startFault();
  timers.clear();
  timers.update(subject(true), 100);
  expect([timers.getState("port"), timers.deadline]).toEqual(["unknown", 600]);
});

test("a simulation treats a running timer as expired", () => {
  const timers = startFault();
  timers.assumeExpired();
  expect(timers.getState("port")).toBe("expired");
});
