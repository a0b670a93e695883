// The TLS library of Node.js skips a byte order mark itself, so a connection does not show that it was removed.
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readPemFile } from "../../src/support/read-file.ts";
import { makeTempDirectory } from "../fixtures/index.ts";

const PEM = Buffer.from("# Zürich\r\n-----BEGIN CERTIFICATE-----\r\n", "latin1");

test.each([
  ["with", "\ufeff"],
  ["without", ""],
])("a PEM file %s a byte order mark gives the bytes of its text", (_, mark) => {
  const directory = makeTempDirectory();
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "ca.pem");
  writeFileSync(file, Buffer.concat([Buffer.from(mark), PEM]));
  expect(readPemFile(file)).toEqual(PEM);
});
