// Tests the verdict of `route explain` for the routers that have not learned the route.
import { expect, test } from "vitest";
import type { RouterOutcome } from "#analysis/explain/index";
import { explainRoute } from "#analysis/explain/index";
import { formatRouteVerdict } from "#commands/icctl/format/route-explanation";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import { requireValue } from "#test/unit/analysis/fixes/fix-fixtures";

const LEARNED = explainRoute(buildDeployment(), { text: "10.0.2.0/24", from: null, to: null });
const LEARNER = requireValue(LEARNED.routers.find(({ state }) => state === "learned"));
const WITHOUT_ROUTE: RouterOutcome = { ...LEARNER, router: "lr9", state: "not-reached", bestRoute: null };

test("a router that has learned nothing is not said to ignore the route or to use another path", () => {
  const verdict = formatRouteVerdict({ ...LEARNED, routers: [LEARNER, WITHOUT_ROUTE] });
  expect(verdict).toContain("az1/lr1");
  expect(verdict).not.toContain("az1/lr9");
});

test("a route that is no longer advertised remains only on the routers that have learned it", () => {
  const routers = [{ ...LEARNER, state: "not-reached" } as const, WITHOUT_ROUTE];
  const verdict = formatRouteVerdict({ ...LEARNED, verdict: "not-found", paths: [], routers });
  expect(verdict).toContain("az1/lr1");
  expect(verdict).not.toContain("az1/lr9");
});
