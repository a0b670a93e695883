import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { isSameModule } from "#client/src/generate/schema-module";
import { generateSchemaModules } from "#scripts/schema/modules";

const root = join(import.meta.dirname, "../../../..");

it.each(generateSchemaModules(root))("$path is what scripts/schema/write.ts writes", ({ path, text }) => {
  expect(isSameModule(readFileSync(join(root, path), "utf8"), text)).toBe(true);
});
