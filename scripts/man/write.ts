// `npm run man`: writes the manual pages that are made from the programs' tables.
import { writeFileSync } from "node:fs";
import { formatManPages } from "./man-pages.ts";

for (const [name, text] of await formatManPages(".")) {
  writeFileSync(`man/${name}`, text);
  console.log(`man/${name}`);
}
