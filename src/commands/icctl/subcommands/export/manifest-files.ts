// Writes manifests to the files of a directory.

import { createHash } from "node:crypto";
import { closeSync, lstatSync, mkdirSync, openSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CommandError } from "#commands/shared/index";
import { formatNameList } from "#core/util/summarize-names";
import { describeErrno } from "#core/util/system-error";
import type { Manifest } from "#operations/manifest/manifest";
import { getManifestName } from "#operations/manifest/manifest";
import { toYaml } from "./format.ts";

/** The limit without the suffix. File systems allow 255 bytes in total. */
const MAX_STEM_LENGTH = 100;

/** The device names of Windows, on which a checkout of the directory would fail. */
const RESERVED_STEM = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i;

/**
 * Writes each manifest to a new file. If one of the files cannot be created, none remains.
 *
 * @returns the paths of the files
 * @throws CommandError if a name exists in any letter case, or if the directory is a symbolic link
 */
export function writeManifestFiles(directory: string, manifests: readonly Manifest[]): string[] {
  if (directory === "") throw new CommandError("--out-dir needs the name of a directory");
  const taken = new Set<string>();
  const files = manifests.map((manifest) => ({
    name: chooseFileName(getManifestName(manifest), taken),
    content: toYaml(manifest),
  }));
  const created: string[] = [];
  let path = directory;
  try {
    // A final "/" or "/." would make the system follow a link.
    if (lstatSync(join(directory, ".").replace(/(?<=.)\/$/, ""), { throwIfNoEntry: false })?.isSymbolicLink())
      throw new CommandError(`${directory} is a symbolic link`, { hints: ["pass the directory itself"] });
    mkdirSync(join(directory), { recursive: true });
    const conflicts = readdirSync(join(directory)).filter((name) => taken.has(name.toLowerCase()));
    if (conflicts.length > 0)
      throw new CommandError(
        `${directory} already contains ${formatNameList(conflicts)}; no file was written`,
        {
          hints: ["export to a new directory, and compare the two"],
        },
      );
    for (const { name, content } of files) {
      path = join(directory, name);
      // The flag also refuses a file or a link that has appeared since the check.
      const descriptor = openSync(path, "wx");
      created.push(path);
      try {
        writeFileSync(descriptor, content);
      } finally {
        closeSync(descriptor);
      }
    }
    return created;
  } catch (error) {
    for (const file of created) rmSync(file, { force: true });
    if (error instanceof CommandError) throw error;
    throw new CommandError(`${path}: could not be written (${describeErrno(error)})`);
  }
}

/**
 * Returns a portable file name that is neither hidden nor looks like an option.
 *
 * @param taken the names so far, in lower case. The result is added.
 */
function chooseFileName(manifest: string, taken: Set<string>): string {
  const safe = manifest.replace(/^[.-]|[^\w.-]/g, "_").slice(0, MAX_STEM_LENGTH);
  let stem = RESERVED_STEM.test(safe) ? `_${safe}` : safe;
  const suffix = `-${createHash("sha256").update(manifest).digest("hex").slice(0, 8)}`;
  while (taken.has(`${stem}.yaml`.toLowerCase())) stem += suffix;
  taken.add(`${stem}.yaml`.toLowerCase());
  return `${stem}.yaml`;
}
