// Checks that the operations know no individual check. A rule about one check is a property of that check.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import * as registry from "#analysis/doctor/checks/registry";
import { DOCTOR_CHECKS } from "#analysis/doctor/index";

const OPERATIONS = join(import.meta.dirname, "../../../../src/operations");

const COMMENT = /^\s*(\/\/|\/?\*).*$/gm;
const CHECK_REFERENCE = new RegExp(
  [
    String.raw`\bIC\d{2,4}`,
    "doctor/(registry|checks/)",
    `["'\`](${DOCTOR_CHECKS.map(({ name }) => name).join("|")})["'\`]`,
    String.raw`import [^;]*\b(${Object.keys(registry).join("|")})\b[^;]*;`,
  ].join("|"),
  "g",
);

function findCheckReferences(source: string): string[] {
  return source.replace(COMMENT, "").match(CHECK_REFERENCE) ?? [];
}

test.each([
  'const waiver = "IC0650";',
  'if (name === "broken-path") return;',
  'import * as checks from "#analysis/doctor/checks/registry";',
  'import { brokenPath } from "#analysis/doctor/index";',
  'import { isAwaited } from "#analysis/doctor/checks/routes/route-overridden";',
])("rejects %s", (source) => {
  expect(findCheckReferences(source)).toHaveLength(1);
});

test("no operation contains the code or the name of a check, or imports a check", () => {
  const found = readdirSync(OPERATIONS, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts"))
    .flatMap((file) =>
      findCheckReferences(readFileSync(join(OPERATIONS, file), "utf8")).map((text) => `${file}: ${text}`),
    );
  expect(found).toEqual([]);
});
