import { expect, test } from "vitest";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { collectRouteEvaluations } from "#test/harness/analysis/route-evaluations";
import { setPortOptions } from "../doctor/cases/mutations.ts";

const RULES = "ic-route-learn-tag-rules";
const FILTER = "ic-route-filter-tag";

/** Returns the tag rejections of az2's route at az1's port. */
function listRejections(options: Record<string, string>, tag: string | null) {
  const fixture = setPortOptions(options)(new DeploymentFixture());
  if (tag !== null) fixture.set("ic.sb", "Route", "az2", { external_ids: { "ic-route-tag": tag } });
  return collectRouteEvaluations(new DeploymentState(fixture.dumps))
    .flatMap(({ results }) => results)
    .filter(({ reason }) => reason === "tag");
}

test.each<[Record<string, string>, string | null]>([
  [{ [RULES]: "allow:blue,,red" }, "red"],
  [{ [RULES]: "allow:red", [FILTER]: "red" }, "red"],
  [{ [RULES]: "allow:blue,block:red" }, "block:red"],
  [{ [RULES]: "block:RED, red" }, "red"],
  [{ [RULES]: "block:red" }, null],
  [{ [RULES]: "allow:," }, null],
  [{ [RULES]: " block:red" }, "red"],
])("a port with %j accepts the tag %s", (options, tag) => {
  expect(listRejections(options, tag)).toEqual([]);
});

test.each<[Record<string, string>, string | null, string, string | null | undefined]>([
  [{ [RULES]: "block:blue,red" }, "red", RULES, "block:blue"],
  [{ [RULES]: "block:red" }, "red", RULES, null],
  [{ [RULES]: "block:red", [FILTER]: "blue" }, "red", RULES, undefined],
  [{ [RULES]: "allow:blue" }, "red", RULES, "allow:blue,red"],
  [{ [RULES]: "allow:red" }, null, RULES, undefined],
  [{ [RULES]: "allow:a,b" }, "a,b", RULES, undefined],
  [{ [RULES]: "ALLOW:red", [FILTER]: "red" }, "red", FILTER, null],
])(
  "a port with %j rejects the tag %s by %s, and the suggested value is %s",
  (options, tag, option, value) => {
    const rejections = listRejections(options, tag);
    expect(rejections.map(({ decidedBy, fix }) => [decidedBy?.option, fix?.value])).toEqual([
      [option, value],
    ]);
  },
);
