import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { loadConfig } from "#core/connection/config-file";

/** Writes `real/etc/config.toml`, which is loaded through the symbolic link `links/etc`. */
export function writeLinkedConfig(text = 'ic.nb.command = ["ssh"]') {
  const directory = mkdtempSync(join(tmpdir(), "config-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const at = (path: string) => `${directory}/${path}`;
  for (const path of ["real/etc", "links"]) mkdirSync(at(path), { recursive: true, mode: 0o755 });
  writeFileSync(at("real/etc/config.toml"), text, { mode: 0o644 });
  symlinkSync("../real/etc", at("links/etc"));
  return { at, load: () => loadConfig(at("links/etc/config.toml"), {}) };
}
