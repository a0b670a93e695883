import { CommandError, writeEscaped } from "#commands/shared/index";
import { toPrintable } from "#core/util/printable";
import { combineDumps, haveSameIcRows, isSameDeployment } from "#deployment/state/combine-dumps";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { SnapshotError } from "#deployment/state/dump-codec";
import type { IncrementalLoader } from "#deployment/state/incremental-loader";
import { parseSnapshot } from "#deployment/state/snapshot";
import { readInputFile } from "../files.ts";

/**
 * Reads the dumps in a snapshot file.
 *
 * @param loader takes rows during parsing; those rows are missing from the result
 * @throws CommandError
 */
export async function readDumpFile(file: string, loader?: IncrementalLoader): Promise<DeploymentDumps> {
  const bytes = readInputFile(file);
  try {
    return (await parseSnapshot(bytes, loader?.takeRows)).dumps;
  } catch (error) {
    const isFileError = error instanceof SnapshotError || (error instanceof Error && "code" in error);
    throw isFileError ? new CommandError(`${file}: ${error.message}`) : error;
  }
}

/** Like `readDumpFile`, but combines the snapshots of several zones. */
export async function readDumpFiles(
  [first = "", ...others]: readonly string[],
  loader?: IncrementalLoader,
): Promise<DeploymentDumps> {
  // The comparison needs the rows that a loader would take.
  const original = await readDumpFile(first, others.length === 0 ? loader : undefined);
  let combined = original;
  for (const file of others) {
    const dumps = await readDumpFile(file);
    const names = toPrintable(`${first} and ${file}`);
    if (!isSameDeployment(original, dumps))
      throw new CommandError(`cannot combine ${names}: they have no IC database in common`, {
        hints: ["pass only snapshots of one deployment"],
      });
    if (!haveSameIcRows(original, dumps))
      writeEscaped(2, `ovn-icctl: warning: the IC rows of ${names} differ; using the later ones\n`);
    combined = combineDumps(combined, dumps);
  }
  return combined;
}
