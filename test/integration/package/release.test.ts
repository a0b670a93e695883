import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { copyCheckout } from "#test/harness/programs/checkout";

const run = promisify(execFile);

/** Copies the working tree into a new repository. */
async function createCheckout(): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), "release-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  copyCheckout(directory);
  const git = (...words: string[]) => run("git", words, { cwd: directory });
  await git("init", "--quiet");
  await git("config", "user.name", "Maintainer");
  await git("config", "user.email", "maintainer@example.org");
  await git("add", "--all");
  await git("commit", "--quiet", "--message", "all");
  return directory;
}

test("release sets one version everywhere and tags it, and rejects an invalid version, a dirty tree and a used tag", {
  timeout: 300_000,
}, async () => {
  const cwd = await createCheckout();
  const release = (version: string) => run("bash", ["scripts/package/tag-release.sh", version], { cwd });
  const read = (path: string) => readFileSync(join(cwd, path), "utf8");
  await expect(release("next")).rejects.toThrow('invalid version "next"');
  writeFileSync(join(cwd, "untracked"), "");
  await expect(release("0.2.0")).rejects.toThrow("the working tree has uncommitted changes");
  rmSync(join(cwd, "untracked"));

  // After a release, the changelog has no unreleased changes.
  writeFileSync(join(cwd, "CHANGELOG.md"), "# Changelog\n\n## Unreleased\n\n- A change.\n");
  await run("git", ["commit", "--quiet", "--all", "--message", "changelog"], { cwd });
  expect((await release("0.2.0")).stdout).toContain("Committed and tagged v0.2.0.");
  expect(read("CHANGELOG.md")).toMatch(/^## 0\.2\.0: \d{4}-\d\d-\d\d$/m);
  expect(JSON.parse(read("package.json"))).toMatchObject({
    version: "0.2.0",
    dependencies: { "ovsdb-client-ts": "0.2.0" },
  });
  expect(JSON.parse(read("packages/ovsdb-client-ts/package.json"))).toMatchObject({ version: "0.2.0" });
  expect(parse(read("contrib/helm/ovn-ic-tools/Chart.yaml"))).toMatchObject({
    version: "0.2.0",
    appVersion: "0.2.0",
  });
  expect((await run("git", ["describe", "--dirty"], { cwd })).stdout).toBe("v0.2.0\n");
  await expect(release("0.2.0")).rejects.toThrow("tag v0.2.0 already exists");
  await expect(release("0.2.1")).rejects.toThrow('CHANGELOG.md has no "## Unreleased" section');
});
