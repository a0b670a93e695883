// The evidence of a controller's state: sequence numbers, the published status and the text for a cron job.
import { expect, test } from "vitest";
import { configLag } from "#core/model/liveness/config-lag";
import type { CronJob } from "#core/model/liveness/cron-job";
import { describeCronJob } from "#core/model/liveness/cron-job";
import { getPendingMoveLock, readControllerStatus } from "#core/model/liveness/liveness-protocol";

test.each([
  [5, 4, 2, 3],
  [5, 5, 2, 0],
  [5, 4, 6, 0],
])(
  "with %i requested, %i acknowledged by all and %i by the zone, the lag is %i",
  (requested, ackedByAll, ackedByZone, lag) => {
    expect(configLag({ requested, ackedByAll, ackedByZone })).toBe(lag);
  },
);

test.each([
  ["disk full", "2030-01-01T00:00:00Z", { problem: "disk full", certificateExpiry: "2030-01-01T00:00:00Z" }],
  ["", "soon", { problem: null, certificateExpiry: null }],
])("the problem %j and the expiry %j are read as %j", (problem, expiry, status) => {
  const ids = new Map([
    ["interconn-problem", problem],
    ["interconn-cert-expiry", expiry],
  ]);
  expect(readControllerStatus({ external_ids: ids })).toEqual(status);
});

test("each gateway has its own move lock, which differs from the lock for all gateways", () => {
  expect(getPendingMoveLock("az1", null)).toMatch(/^ovn_ic_[0-9a-f]{16}_move_any$/);
  expect(new Set([null, "any", "gw1"].map((gateway) => getPendingMoveLock("az1", gateway))).size).toBe(3);
});

const JOB: CronJob = {
  state: "on-time",
  intervalSeconds: 60,
  lastRun: "2030-01-01T00:00:00Z",
  ageSeconds: 0,
  resolutionSeconds: 0,
};

test.each([
  [59, "less than 1 min"],
  [60, "1 min"],
  [7199, "119 min"],
  [7200, "2 h"],
  [172_799, "47 h"],
  [172_800, "2 days"],
])("a run that is %i seconds old was %s ago", (ageSeconds, age) => {
  expect(describeCronJob({ ...JOB, ageSeconds })).toBe(`every 60 s; last successful run ${age} ago`);
});

test.each<[Partial<CronJob>, string]>([
  [
    { state: "overdue", intervalSeconds: 5, ageSeconds: 59 },
    "every 5 s, and is overdue; last successful run 59 s ago",
  ],
  [{ intervalSeconds: null, lastRun: null }, "at an unknown interval; no successful run is recorded"],
  [
    { ageSeconds: null },
    "every 60 s; its record of a run at 2030-01-01T00:00:00Z is invalid or in the future",
  ],
  [
    { resolutionSeconds: 300 },
    "every 60 s; last successful run less than 1 min ago (recorded at most every 5 min)",
  ],
])("a job with %j runs %s", (fields, text) => {
  expect(describeCronJob({ ...JOB, ...fields })).toBe(text);
});
