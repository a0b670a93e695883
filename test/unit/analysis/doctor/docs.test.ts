import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { DOCTOR_CHECKS } from "#analysis/doctor/index";

const DIRECTORY = "src/analysis/doctor/checks";

test("the checks directory holds GROUP/NAME.ts and GROUP/NAME.md of each registered check, and nothing else", () => {
  const files = readdirSync(DIRECTORY, { encoding: "utf8", recursive: true }).filter((path) =>
    path.includes("/"),
  );
  const stems = DOCTOR_CHECKS.map(({ group, name }) => `${group}/${name}`);
  expect(files.sort()).toEqual(stems.flatMap((stem) => [`${stem}.md`, `${stem}.ts`]).sort());
});

test("each help page has the code and name of its check as its title", () => {
  for (const { code, group, name } of DOCTOR_CHECKS) {
    const [title] = readFileSync(`${DIRECTORY}/${group}/${name}.md`, "utf8").split("\n");
    expect(title).toBe(`# ${code} ${name}`);
  }
});

test("codes and names are unique", () => {
  expect(new Set(DOCTOR_CHECKS.map(({ code }) => code)).size).toBe(DOCTOR_CHECKS.length);
  expect(new Set(DOCTOR_CHECKS.map(({ name }) => name)).size).toBe(DOCTOR_CHECKS.length);
});
