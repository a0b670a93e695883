import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { isSameModule } from "../../../../packages/ovsdb-client-ts/src/generate/module.ts";
import { generateSchemaModules } from "../../../../scripts/schema/modules.ts";

const root = join(import.meta.dirname, "../../../..");

it.each(generateSchemaModules(root))("$path is what scripts/schema/write.ts writes", ({ path, text }) => {
  expect(isSameModule(readFileSync(join(root, path), "utf8"), text)).toBe(true);
});
