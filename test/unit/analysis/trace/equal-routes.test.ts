/** The difference between ECMP and equal flows, in `trace` and `route explain`. */
import { expect, test } from "vitest";
import { explainRoute } from "#analysis/explain/index";
import { formatRouteExplanation } from "#commands/icctl/subcommands/route/format";
import { formatTrace } from "#commands/icctl/subcommands/trace/format";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import { DeploymentState } from "#deployment/state/deployment-state";
import { addPolicy, setRoutes } from "../reachability/fixtures.ts";
import { createDeploymentWithVms, runTrace } from "./fixtures.ts";

const NOTE = "no ECMP: one unspecified route of equal priority takes all traffic";
const annotate = (text: string) => text;

test.each([
  ["26.03.1", "connected", "unspecified"],
  ["26.03.1", "static", "ecmp"],
  ["23.03.1", "connected", "ecmp"],
])("with ovn-northd %s, two routes of origin %s have the tie %s", (northd, origin, tie) => {
  const learned = "10.0.2.1/24";
  const second = { _uuid: "second", ip_prefix: learned, nexthop: "169.254.100.77", options: { origin } };
  const { dumps } = createDeploymentWithVms()
    .set("az1.nb", "NB_Global", "az1", { options: { northd_internal_version: northd } })
    .set("az1.nb", "Logical_Router_Static_Route", learned, { options: { origin } })
    .add("az1.nb", "Logical_Router_Static_Route", second)
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: [learned, "second"] });
  const trace = runTrace(dumps);
  expect(trace.forward.paths.map(({ steps }) => steps[1])).toMatchObject([
    { route: { tie } },
    { route: { tie } },
  ]);
  const traced = formatTrace(trace, { source: "vm1", target: "vm2", annotate }, false, PLAIN_PALETTE);
  expect(traced).toContain(
    tie === "ecmp" ? "dropped on some paths" : "one unspecified route takes all traffic",
  );
  // In the other direction, the request arrives and only the reply can be lost.
  const reversed = runTrace(dumps, "vm2", "vm1");
  expect([reversed.forward.verdict, reversed.verdict]).toEqual(["reachable", "ambiguous"]);
  expect(formatTrace(reversed, { source: "vm2", target: "vm1", annotate }, false, PLAIN_PALETTE)).toMatch(
    /^vm2 \S+ to vm1 \S+: (replies are dropped|one unspecified route)/,
  );
  const explanation = explainRoute(new DeploymentState(dumps), { text: "10.0.2.0/24", from: null, to: null });
  const explained = formatRouteExplanation(explanation, false, PLAIN_PALETTE, annotate);
  expect([traced.includes(NOTE), explained.includes(NOTE)]).toEqual([tie !== "ecmp", tie !== "ecmp"]);
});

test("the headline names the failing route of the replies although the request has an unknown result", () => {
  const routes = [2, 77].map((host) => ({
    _uuid: `via${host}`,
    ip_prefix: "10.0.2.0/24",
    nexthop: `169.254.100.${host}`,
  }));
  const fixture = setRoutes(createDeploymentWithVms(), "drop", ...routes);
  addPolicy(fixture, { match: "ip4.src == 10.0.2.10 && reg0 == 1", action: "drop" });
  const trace = runTrace(fixture.dumps, "vm2", "vm1");
  expect([trace.forward.verdict, trace.return.verdict]).toEqual(["unknown", "ambiguous"]);
  expect(formatTrace(trace, { source: "vm2", target: "vm1", annotate }, false, PLAIN_PALETTE)).toMatch(
    /^[^\n]*replies are dropped on some paths: in az1, no port on switch ts1 has address 169\.254\.100\.77/,
  );
});
