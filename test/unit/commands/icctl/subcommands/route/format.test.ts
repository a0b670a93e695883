import { expect, test } from "vitest";
import { explainRoute } from "#analysis/explain/index";
import { formatRouteExplanation } from "#commands/icctl/subcommands/route/format";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";

const LEARNED = explainRoute(buildDeployment(), { text: "10.0.2.0/24", from: null, to: null });

test.each([
  ["learned", false, true],
  ["static", false, false],
  ["connected", false, false],
  ["static", true, true],
] as const)("with the verdict %s and verbose=%s, the paths are shown: %s", (verdict, verbose, isShown) => {
  const text = formatRouteExplanation({ ...LEARNED, verdict }, verbose, PLAIN_PALETTE);
  expect(/^PATH /m.test(text)).toBe(isShown);
});
