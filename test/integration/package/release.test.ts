import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { copyCheckout } from "#test/harness/programs/checkout";

const run = promisify(execFile);
const repository = join(import.meta.dirname, "../../..");

/** Copies the working tree into a new repository. */
async function createCheckout(): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), "release-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  copyCheckout(directory);
  const git = (...words: string[]) => run("git", words, { cwd: directory });
  await git("init", "--quiet");
  await git("config", "user.name", "somebody");
  await git("config", "user.email", "somebody@example.org");
  await git("add", "--all");
  await git("commit", "--quiet", "--message", "all");
  return directory;
}

test("release sets one version everywhere, rejects a dirty tree and warns about a missing repository field", {
  timeout: 300_000,
}, async () => {
  const cwd = await createCheckout();
  const release = async (...words: string[]): Promise<string> => {
    try {
      return (await run("bash", ["scripts/release.sh", ...words], { cwd })).stdout;
    } catch (error) {
      return error instanceof Error && "stderr" in error ? String(error.stderr) : String(error);
    }
  };
  expect(await release("next")).toContain("'next' is no version");
  writeFileSync(join(cwd, "untracked"), "");
  expect(await release("0.2.0")).toContain("the working tree is not clean");
  rmSync(join(cwd, "untracked"));

  const { stdout, stderr } = await run("bash", ["scripts/release.sh", "0.2.0"], { cwd });
  expect(stdout).toContain("v0.2.0 is committed and tagged");
  expect(stderr).toContain("release: warning: package.json has no repository field");
  expect(readdirSync(join(cwd, "dist/release"))).toEqual([
    "SHA256SUMS",
    "ovn-ic-tools-0.2.0.tgz",
    "ovsdb-client-ts-0.2.0.tgz",
    "sbom.cdx.json",
  ]);
  expect(readFileSync(join(cwd, "CHANGELOG.md"), "utf8")).toMatch(/^## 0\.2\.0: \d{4}-\d\d-\d\d$/m);
  expect(JSON.parse(readFileSync(join(cwd, "package.json"), "utf8"))).toMatchObject({
    version: "0.2.0",
    dependencies: { "ovsdb-client-ts": "0.2.0" },
  });
  expect((await run("git", ["status", "--porcelain"], { cwd })).stdout).toBe("");
  expect(await release("0.2.0")).toContain("there is a tag v0.2.0 already");
});

test("the GitHub workflows pass actionlint", async ({ skip }) => {
  const prefix = join(repository, ".cache/actionlint");
  const actionlint = join(prefix, "bin/actionlint");
  if (!existsSync(actionlint)) {
    // Debian 12 does not package actionlint.
    const args = ["create", "--yes", "--prefix", prefix, "--channel", "conda-forge", "actionlint=1.7.12"];
    const result = await run("micromamba", args).catch((error: Error) => error);
    if (result instanceof Error) return skip(`cannot install actionlint: ${result.message}`);
  }
  const directory = join(repository, ".github/workflows");
  const files = readdirSync(directory).map((name) => join(directory, name));
  await run(actionlint, ["-shellcheck=", "-pyflakes=", ...files]);
});
