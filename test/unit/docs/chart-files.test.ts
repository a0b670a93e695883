// Checks the parts of the Helm chart that are copies of other files.

import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";

const readContrib = (path: string) =>
  readFileSync(join(import.meta.dirname, "../../../contrib", path), "utf8");

test.each(["prometheus/ovn-ic.rules.yml", "grafana/ovn-ic.json"])(
  "the chart's copy of %s matches the output of npm run generate",
  (path) => {
    expect(readContrib(`helm/ovn-ic-tools/files/${basename(path)}`)).toBe(readContrib(path));
  },
);
