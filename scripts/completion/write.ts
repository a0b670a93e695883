// `npm run generate`: writes the generated completion scripts.
import { writeFileSync } from "node:fs";
import { formatCompletions } from "./completions.ts";

for (const [file, text] of await formatCompletions()) {
  writeFileSync(file, text);
  console.log(file);
}
