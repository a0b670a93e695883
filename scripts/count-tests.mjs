// Prints the failures and a final `N passed, N failed` line from the report of outcome-reporter.mjs.
//
//   node scripts/count-tests.mjs REPORT EXIT-STATUS [FAILED-CHECK...]
//
// Each failed check, file-level error, unexplained failure and missing report counts as one failure. Exits 1
// on any failure.
import { existsSync, readFileSync } from "node:fs";

const [path = "", status = "0", ...checks] = process.argv.slice(2);
const hasReport = existsSync(path);
const report = hasReport ? JSON.parse(readFileSync(path, "utf8")) : {};
const { passed = 0, skipped = 0, failures = [] } = report;

if ((status !== "0" || !hasReport) && failures.length === 0)
  failures.push("vitest failed, and names no test: see above");
failures.unshift(...checks.map((check) => `npm test: ${check} failed`));

if (failures.length > 0) console.log(["== failures", ...failures].join("\n"));
console.log(`${passed} passed, ${failures.length} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`);
process.exitCode = failures.length > 0 ? 1 : 0;
