import { expect, test } from "vitest";
import type { EndGroup } from "#analysis/reachability/ends/end-groups";
import { selectForbiddenPaths } from "#analysis/reachability/losses/forbidden-traffic";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addAssertion } from "../doctor/cases/ports.ts";

const toNetwork = (n: number, prefix: string) => ({ zone: `az${n}`, router: `lr${n}`, prefix });
const SOURCES = [toNetwork(1, "10.0.1.0/24")];
const DESTINATIONS = ["10.0.2.0/24", "10.9.0.0/24", "0.0.0.0/0"].map((prefix) => toNetwork(2, prefix));

function toGroup(n: number, networks: EndGroup["networks"]): EndGroup {
  const uuid = labelToUuid("nb", "Logical_Router", `lr${n}`);
  // The selection reads no other member.
  return { router: { kind: "router", zone: `az${n}`, uuid, label: "" }, networks } as EndGroup;
}

test.each([
  [{}, ["10.0.2.0/24", "10.9.0.0/24"]],
  [{ to_prefix: "10.0.0.0/16" }, ["10.0.2.0/24"]],
])("an assertion with %j forbids the paths to %j", (limits, expected) => {
  const deployment = buildDeployment((fixture) =>
    addAssertion(fixture, { expect: "unreachable", ...limits }),
  );
  const ends = [toGroup(1, SOURCES), toGroup(2, DESTINATIONS)] as const;
  expect(
    selectForbiddenPaths(deployment, ends, { sources: SOURCES, destinations: DESTINATIONS }, []),
  ).toEqual([{ sources: SOURCES, destinations: expected.map((prefix) => toNetwork(2, prefix)) }]);
});
