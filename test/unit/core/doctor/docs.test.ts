// Every check has its page in docs/doctor, and every page its check.
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { DOCTOR_CHECKS } from "#core/doctor/index";

const DIRECTORY = "docs/doctor";

test("codes and names are unique, and each has a page with its title", () => {
  const pages = readdirSync(DIRECTORY).map((file) => [
    file,
    readFileSync(`${DIRECTORY}/${file}`, "utf8").split("\n")[0],
  ]);
  expect(pages.sort()).toEqual(
    DOCTOR_CHECKS.map(({ code, name }) => [`${code}.md`, `# ${code} ${name}`]).sort(),
  );
  expect(new Set(DOCTOR_CHECKS.map(({ name }) => name)).size).toBe(DOCTOR_CHECKS.length);
});
