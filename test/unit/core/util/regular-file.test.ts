import { execFileSync } from "node:child_process";
import { constants, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { InputError } from "ovsdb-client-ts/internal";
import { expect, test } from "vitest";
import { NotRegularFileError, openRegularFile, readRegularFile } from "#core/util/regular-file";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

test("reads a regular file up to the limit, and returns its owner", () => {
  const file = join(createTempDirectory(), "file");
  writeFileSync(file, "text");
  expect(readRegularFile(file, 4)).toMatchObject({ text: "text", stats: { uid: process.geteuid?.() } });
  expect(() => readRegularFile(file, 3)).toThrow(InputError);
});

test.for([
  ["O_RDONLY", constants.O_RDONLY],
  ["O_RDWR", constants.O_RDWR],
  ["O_WRONLY and O_CREAT", constants.O_WRONLY | constants.O_CREAT],
] as const)("refuses a link, a FIFO and a directory with %s", ([, flags]) => {
  const directory = createTempDirectory();
  const at = (name: string) => join(directory, name);
  writeFileSync(at("file"), "");
  symlinkSync("file", at("link"));
  symlinkSync("missing", at("dangling"));
  execFileSync("mkfifo", [at("fifo")]);
  mkdirSync(at("directory"));
  for (const name of ["link", "dangling", "fifo", "directory"])
    expect(() => openRegularFile(at(name), flags), name).toThrow(NotRegularFileError);
});
