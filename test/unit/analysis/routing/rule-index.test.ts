import { expect, test } from "vitest";
import type { FieldValue } from "#analysis/routing/match-expression";
import { parseMatch } from "#analysis/routing/match-parser";
import { listCandidateRules } from "#analysis/routing/rule-index";
import { parseAddress } from "#core/net/prefix";

test("omits only the rules that require another address, and keeps the order", () => {
  const kept = [
    "ip4.src == {10.0.0.1, 10.0.0.0/8}",
    "ip4.src != 10.0.0.2",
    "ip4.dst == 10.0.0.2",
    "tcp && ip4.src == $pods",
    "ip4.src == $unknown",
    "ip4.src == 10.0.0.2 || tcp",
    "!(ip4.src == 10.0.0.2)",
  ];
  const omitted = ["tcp && ip4.src == 10.0.0.2", "ip6.src == fd00::/8"];
  const fields = new Map<string, FieldValue>([
    ["ip6", false],
    ["ip4.src", parseAddress("10.0.0.1") ?? ""],
  ]);
  const resolveSet = (name: string) => (name === "$pods" ? ["10.0.0.0/24"] : undefined);
  const rules = [...omitted, ...kept].map((match) => ({ match, parsed: parseMatch(match) }));
  expect(listCandidateRules(rules, { fields, resolveSet }).map(({ match }) => match)).toEqual(kept);
});
