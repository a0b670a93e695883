// `npm run generate`: writes the generated manual pages.
import { writeFileSync } from "node:fs";
import { formatManPages } from "./man-pages.ts";

for (const [name, text] of await formatManPages(".")) {
  writeFileSync(`man/${name}`, text);
  console.log(`man/${name}`);
}
