import { expect, test } from "vitest";
import { excuseReconnectingProcesses } from "#analysis/monitoring/reconnections";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

const SINCE = 100;
const RETURNED_AT = { recently: SINCE + 1, earlier: SINCE - 1 };

test.each([
  ["icSb", "recently", "impaired", ["az1", "az2"]],
  ["nb", "recently", "impaired", ["az1"]],
  ["icSb", "earlier", "impaired", []],
  ["icSb", "recently", "stopped", []],
] as const)(
  "if %s has returned %s, the %s controllers of %j are excused",
  (database, when, cause, excused) => {
    const controller = { state: "not-working", cause, text: "is not working" } as const;
    const fixture = new DeploymentFixture()
      .setLiveness("az1", { controller })
      .setLiveness("az2", { controller });
    const { liveness } = fixture.dumps;
    if (liveness === undefined) throw new Error("the fixture has no liveness");
    const returnedAt = new Map([[{ database, zone: database === "nb" ? 0 : null }, RETURNED_AT[when]]]);
    const { zones } = excuseReconnectingProcesses(liveness, returnedAt, SINCE, []);
    expect(zones.filter((zone) => zone.controller.state === "unknown").map(({ zone }) => zone)).toEqual(
      excused,
    );
  },
);

test.each([
  ["sb", "recently", "unknown"],
  ["sb", "not yet", "unknown"],
  ["sb", "earlier", "not-working"],
  ["nb", "recently", "not-working"],
  ["nb", "not yet", "not-working"],
] as const)("if az1's %s has returned %s, its processes without a lock are %s", (database, when, state) => {
  const stopped = { state: "not-working", cause: "stopped", text: "is stopped" } as const;
  const processes = { controller: stopped, northd: stopped };
  const { liveness } = new DeploymentFixture()
    .setLiveness("az1", processes)
    .setLiveness("az2", processes).dumps;
  if (liveness === undefined) throw new Error("the fixture has no liveness");
  const id = { database, zone: 0 };
  const { zones } =
    when === "not yet"
      ? excuseReconnectingProcesses(liveness, new Map(), SINCE, [id])
      : excuseReconnectingProcesses(liveness, new Map([[id, RETURNED_AT[when]]]), SINCE, []);
  expect(zones).toMatchObject([
    { controller: { state }, northd: { state } },
    { controller: stopped, northd: stopped },
  ]);
});
