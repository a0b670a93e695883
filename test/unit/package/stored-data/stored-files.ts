/** Locates the files that an earlier commit has written. README.md describes them. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { createTempDirectory, ROOT } from "#test/harness/programs/ic-daemon";

export const FIXTURES = join(ROOT, "test/unit/package/stored-data/2479d3d64");

/** The forms in which the same deployment is stored. */
export const STORED_SOURCES = ["deployment.snap", "bundle.snap", "databases"];

/** Returns the path of a source, as `--from` takes it. */
export function locateSource(source: string): string {
  return source === "databases" ? unpackDatabases() : join(FIXTURES, source);
}

/** Returns a directory with the decompressed database files. */
function unpackDatabases(): string {
  const directory = createTempDirectory();
  for (const name of readdirSync(join(FIXTURES, "databases"))) {
    const bytes = gunzipSync(readFileSync(join(FIXTURES, "databases", name)));
    writeFileSync(join(directory, basename(name, ".gz")), bytes);
  }
  return directory;
}
