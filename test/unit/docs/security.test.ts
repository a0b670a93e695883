import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

const ROOT = join(import.meta.dirname, "../../..");

it("each guarantee of the threat model cites existing tests", () => {
  const tables =
    readFileSync(join(ROOT, "docs/threat-model.md"), "utf8").match(/^\|.*\| Tests \|(\n\|.*)+/gm) ?? [];
  const rows = tables.flatMap((table) => table.split("\n"));
  expect(rows.length).toBeGreaterThan(20);
  for (const row of rows.filter((line) => !/^[|-]+$|\| Tests \|$/.test(line))) {
    const cells = row.split(" | ");
    const [cannot = "", tests = ""] = cells.slice(-2);
    if (cannot === "") continue;
    const names = tests.match(/[\w/.-]+\.test\.ts/g) ?? [];
    expect(tests, row).toMatch(/test/);
    for (const name of names)
      expect(
        existsSync(join(ROOT, name.includes("/") ? name : `test/integration/core/sync/${name}`)),
        name,
      ).toBe(true);
  }
});
