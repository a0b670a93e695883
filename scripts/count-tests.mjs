// Prints what failed, and as the last line `N passed, N failed`, from what outcome-reporter.mjs wrote.
//
//   node scripts/count-tests.mjs REPORT EXIT-STATUS [FAILED-CHECK...]
//
// A file that fails outside of its tests counts as one failure. So does a run that fails without naming
// anything or that left no report, and each check that failed. The exit status is 1 if there is any.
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
