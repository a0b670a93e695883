/** RESULTS.md, and the commit that it describes. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "#test/harness/programs/built-programs";
import { runOnce } from "../sync/controller-process.ts";

export const REPORT_PATH = join(ROOT, "bench/RESULTS.md");
/** The titles of the sections that the `large-zone` benchmark prints, keyed by shape. */
export const LARGE_ZONE_TITLES = {
  tenants: "Few attached routers in a large zone",
  provider: "Many VMs on provider networks",
  kube: "A large kube-ovn cluster",
};

export function describeCommit(): string {
  const git = (...args: string[]) => runOnce("git", "-C", ROOT, ...args);
  const isModified = git("status", "--porcelain", "--", ".", ":!bench/RESULTS.md") !== "";
  return `${git("rev-parse", "--short", "HEAD")}${isModified ? ", with uncommitted changes" : ""}`;
}

/** Replaces one section of the report, or appends the section if it is missing. */
export function replaceSection(title: string, body: string): void {
  const sections = readFileSync(REPORT_PATH, "utf8").trimEnd().split("\n\n## ");
  const index = sections.findIndex((section) => section.startsWith(`${title}\n`));
  sections[index === -1 ? sections.length : index] = `${title}\n\n${body}`;
  writeFileSync(REPORT_PATH, `${sections.join("\n\n## ")}\n`);
}
