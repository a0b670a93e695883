import { expect, onTestFinished, test, vi } from "vitest";
import type { RouteWaitOptions } from "#operations/attach/wait-for-routes";
import { waitForRoutes } from "#operations/attach/wait-for-routes";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import { usePlannedDeployments } from "#test/harness/deployment/planned-deployment";

const createDeployment = usePlannedDeployments();

/** Waits for the routes of lr1 on ts1, and summarizes each explanation as `PREFIX VERDICT`. */
async function wait(deployment: PlannedDeployment, options: Partial<RouteWaitOptions> = {}) {
  const result = await waitForRoutes(await deployment.openSession(), { zone: "az1", router: "lr1" }, "ts1", {
    maxExplanations: 5,
    signal: new AbortController().signal,
    onPending: () => expect.unreachable("no route should be pending"),
    ...options,
  });
  if (result.state !== "settled") return result;
  return { ...result, explanations: result.explanations.map(({ query, verdict }) => `${query} ${verdict}`) };
}

const addRoute =
  (ip_prefix: string): FixtureMutation =>
  (fixture) =>
    fixture
      .add("az1.nb", "Logical_Router_Static_Route", { _uuid: "own", ip_prefix, nexthop: "10.0.1.9" })
      .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "own"] });
const learnOnly =
  (prefix: string): FixtureMutation =>
  (fixture) =>
    fixture.set("az2.nb", "Logical_Router_Port", "lr2-ts1", { options: { "ic-route-filter-learn": prefix } });
const stopAdvertising: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "NB_Global", "az1", { options: { "ic-route-adv": "false" } });
/** Undoes the work of az2's controller. */
const forgetRoute: FixtureMutation = (fixture) =>
  fixture
    .drop("az2.nb", "Logical_Router_Static_Route")
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: [] });

const SETTLED = { state: "settled", hasRejected: false, hasUnknown: false };

test("a default route is not reported next to an advertised route", async () => {
  expect(await wait(await createDeployment(addRoute("0.0.0.0/0")))).toEqual({
    ...SETTLED,
    count: 1,
    explanations: ["10.0.1.0/24 learned"],
  });
});

test("all routes are reported if the zone advertises none", async () => {
  expect(await wait(await createDeployment(stopAdvertising))).toMatchObject({
    hasRejected: true,
    explanations: expect.arrayContaining(["10.0.1.0/24 rejected"]),
  });
});

test.each([
  ["10.0.1.0/24", 5, ["10.7.0.0/16 rejected", "10.0.1.0/24 learned"]],
  ["10.7.0.0/16", 1, ["10.0.1.0/24 rejected"]],
])("if az2 learns only %s, up to %i explanations are %j", async (prefix, maxExplanations, explanations) => {
  const deployment = await createDeployment(addRoute("10.7.0.0/16"), learnOnly(prefix));
  expect(await wait(deployment, { maxExplanations })).toEqual({
    ...SETTLED,
    hasRejected: true,
    count: 2,
    explanations,
  });
});

test("a route to an unreachable zone settles as unknown", async () => {
  const deployment = await createDeployment();
  deployment.unreachable = ["az2.nb", "az2.sb"];
  expect(await wait(deployment)).toMatchObject({ ...SETTLED, hasUnknown: true, count: 1 });
});

test("a route that is not learned yet is reported once, and the wait ends when it is aborted", async () => {
  const controller = new AbortController();
  const pending: string[] = [];
  const result = await wait((await createDeployment()).reset(forgetRoute), {
    signal: controller.signal,
    onPending: ({ query }) => {
      pending.push(query);
      controller.abort();
    },
  });
  expect([result, pending]).toEqual([{ state: "aborted" }, ["10.0.1.0/24"]]);
});

test("a route that is still pending at the deadline is returned", async () => {
  const session = await (await createDeployment()).reset(forgetRoute).openSession();
  // The wait computes its deadline before it reads the databases.
  const start = performance.now() - session.timeout;
  const clock = vi.spyOn(performance, "now").mockReturnValueOnce(start);
  onTestFinished(() => clock.mockRestore());
  const result = await waitForRoutes(session, { zone: "az1", router: "lr1" }, "ts1", {
    maxExplanations: 1,
    signal: new AbortController().signal,
    onPending: () => expect.unreachable("the deadline has passed"),
  });
  expect(result).toMatchObject({ state: "timeout", pending: { query: "10.0.1.0/24" } });
});
