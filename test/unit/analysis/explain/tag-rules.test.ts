import { expect, test } from "vitest";
import { explainRoute } from "#analysis/explain/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setPortOptions } from "../doctor/cases/mutations.ts";

const RULES = "ic-route-learn-tag-rules";
const FILTER = "ic-route-filter-tag";

/** Returns the tag rejections of az2's route at az1's port. */
function listRejections(options: Record<string, string>, tag: string | null) {
  const fixture = setPortOptions(options)(new DeploymentFixture());
  if (tag !== null)
    fixture
      .set("ic.sb", "Route", "az2", { external_ids: { "ic-route-tag": tag } })
      .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { options: { "ic-route-tag": tag } });
  const query = { text: "10.0.2.0/24", from: null, to: { zone: "az1", router: "lr1" } };
  return explainRoute(new DeploymentState(fixture.dumps), query)
    .paths.flatMap(({ learnResults }) => learnResults)
    .flatMap(({ checks }) => checks)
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
  [{ [RULES]: "allow:blue", "ic-route-tag": "red" }, "red", RULES, "allow:blue,red"],
  // The two ports belong to different tenants.
  [{ [RULES]: "allow:blue" }, "red", RULES, undefined],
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
