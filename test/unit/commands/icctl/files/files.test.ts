import { execFileSync, spawn } from "node:child_process";
import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeFileAtomically } from "#commands/icctl/files/files";

test("writing follows symbolic links, preserves FIFOs, and leaves no file behind on failure", async () => {
  const directory = mkdtempSync(join(tmpdir(), "ovn-ic-write-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const at = (name: string) => join(directory, name);
  writeFileSync(at("file"), "old");
  symlinkSync("file", at("link"));
  await writeFileAtomically(at("link"), "new");
  expect(readFileSync(at("file"), "utf8")).toBe("new");
  expect(lstatSync(at("link")).isSymbolicLink()).toBe(true);
  // Use a FIFO in place of /dev/null, because a failing test that runs as root could replace the real
  // /dev/null.
  execFileSync("mkfifo", [at("pipe")]);
  const reader = spawn("cat", [at("pipe")], { stdio: "ignore" });
  onTestFinished(() => void reader.kill());
  await writeFileAtomically(at("pipe"), "through");
  expect(lstatSync(at("pipe")).isFIFO()).toBe(true);
  mkdirSync(at("directory"));
  await expect(writeFileAtomically(at("directory"), "no")).rejects.toThrow("could not be written");
  await expect(writeFileAtomically("", "no")).rejects.toThrow("could not be written");
  expect(readdirSync(directory).sort()).toEqual(["directory", "file", "link", "pipe"]);
});
