// Reads the report that outcome-reporter.mjs wrote. Prints the slowest files, the failures and a final
// `N passed, N failed` line.
//
//   node scripts/vitest/count-tests.mjs REPORT EXIT-STATUS [FAILED-CHECK...]
//
// Each of the following counts as one failure: a failed check, a file-level error, an unexplained nonzero
// exit status, or a missing report. Exits with status 1 if there is any failure.
import { existsSync, readFileSync } from "node:fs";

const SLOWEST_FILE_COUNT = 3;

const [path = "", status = "0", ...checks] = process.argv.slice(2);
const hasReport = existsSync(path);
const report = hasReport ? JSON.parse(readFileSync(path, "utf8")) : {};
const { passed = 0, skipped = 0, failures = [], seconds = {} } = report;

const times = Object.entries(seconds).sort(([, a], [, b]) => b - a);
if (times.length > 0) {
  const total = times.reduce((sum, [, time]) => sum + time, 0);
  console.log(`== slowest files (all files together: ${Math.round(total)} s)`);
  for (const [file, time] of times.slice(0, SLOWEST_FILE_COUNT))
    console.log(`${time.toFixed(1).padStart(7)} s  ${file}`);
}

if ((status !== "0" || !hasReport) && failures.length === 0)
  failures.push("vitest failed, and names no test: see above");
failures.unshift(...checks.map((check) => `${check} failed`));

if (failures.length > 0) console.log(["== failures", ...failures].join("\n"));
console.log(`${passed} passed, ${failures.length} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`);
process.exitCode = failures.length > 0 ? 1 : 0;
