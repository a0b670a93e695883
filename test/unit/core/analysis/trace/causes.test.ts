import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { OBSTACLE_CAUSES } from "#core/analysis/trace/steps";
import { ROOT } from "#test/harness/programs/ic-daemon";

const read = (path: string) => readFileSync(join(ROOT, path), "utf8");

test("the manual page and the JSON Schema list exactly the obstacle causes", () => {
  const schema = JSON.parse(read("json-schema/trace.json"));
  expect(schema.$defs.obstacle.properties.cause.enum).toEqual(OBSTACLE_CAUSES);
  const [, section = ""] = /^\.Sh CAUSES$(.*?)^\.Sh /ms.exec(read("src/commands/trace/manual.mdoc")) ?? [];
  const named = [...section.matchAll(/^\.It Cm (.*)$/gm)].flatMap(([, words = ""]) => words.split(" , "));
  expect(named.sort()).toEqual([...OBSTACLE_CAUSES].sort());
});
