// Tests files that a server does not write on request, such as damaged ones.

import { createHash, randomUUID } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ReadDatabaseFileOptions } from "ovsdb-client-ts";
import { isDatabaseFile, readDatabaseFile } from "ovsdb-client-ts";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { Contents } from "../../src/file/contents.ts";
import { makeTempDirectory, runProgram } from "../fixtures/index.ts";
import { zoo } from "../fixtures/zoo.ts";

const directory = makeTempDirectory();
const path = join(directory, "zoo.db");
afterAll(() => rmSync(directory, { recursive: true }));

const UUID = randomUUID();

function formatRecord(magic: string, record: object): string {
  const line = `${JSON.stringify(record)}\n`;
  return `OVSDB ${magic} ${Buffer.byteLength(line)} ${createHash("sha1").update(line).digest("hex")}\n${line}`;
}

const standalone = (...records: object[]) => records.map((record) => formatRecord("JSON", record)).join("");
const clustered = (...records: object[]) => records.map((record) => formatRecord("CLUSTER", record)).join("");
const snapshot = (rows: object = {}) => ({ prev_data: [zoo, rows], prev_index: 1, cluster_id: UUID });
const entry = (index: number, rows: object) => ({ term: 1, index, data: [null, rows] });
const setName = (name: unknown) => ({ Keeper: { [UUID]: { name } } });

function read(text: string, options?: ReadDatabaseFileOptions) {
  writeFileSync(path, text);
  return readDatabaseFile(path, options);
}

function expectError(text: string, offset: number, reason = "") {
  const message = expect.stringContaining(`cannot read ${path} at offset ${offset}: ${reason}`);
  return expect(read(text)).rejects.toMatchObject({ name: "DatabaseFileError", path, offset, message });
}

describe("a standalone file", () => {
  const start = standalone(zoo, setName("old"));
  const record = standalone(setName("new"));

  test("with only a schema has empty tables and no time", async () => {
    expect(await read(standalone(zoo))).toEqual({
      schema: zoo,
      name: "Zoo",
      model: "standalone",
      clusterId: null,
      commitIndex: 0,
      tables: { Keeper: [], Animal: [], Cage: [], Oddity: [] },
      lastRecordTime: null,
      truncatedAt: null,
      uncommittedEntries: 0,
    });
  });

  test.each([
    [true, ["set", ["a", "b"]]],
    [undefined, "b"],
  ])("with _is_diff %s turns the sets a and b into %j", async (_is_diff, strings) => {
    const records = ["a", "b"].map((element) => ({ _is_diff, Cage: { [UUID]: { strings: element } } }));
    expect((await read(standalone(zoo, ...records))).tables.Cage).toMatchObject([{ strings }]);
  });

  test.each([1_800_000_000, 1_800_000_000_000])("with the last _date %d is from 2027", async (_date) => {
    const { lastRecordTime } = await read(standalone(zoo, { _date: 1 }, { _date }, setName("undated")));
    expect(lastRecordTime).toEqual(new Date("2027-01-15T08:00:00Z"));
  });

  test("that ends at any byte of its last record gives the state before that record", async () => {
    const expected = { truncatedAt: start.length, tables: { Keeper: [{ name: "old" }] } };
    for (let length = 1; length < record.length; length++)
      expect(await read(start + record.slice(0, length))).toMatchObject(expected);
  });

  test.each([
    ["last", ""],
    ["middle", record],
  ])("with any byte of its %s record replaced is an error", async (_, rest) => {
    for (const [at, character] of [...record].entries()) {
      const damaged = record.slice(0, at) + (character === "9" ? "8" : "9") + record.slice(at + 1);
      await expectError(start + damaged + rest, start.length);
    }
  });

  test.each([
    [
      "a length beyond the end of the file",
      record.replace("JSON ", "JSON 999") + record,
      "the record has invalid JSON or a wrong length",
    ],
    ["trailing zeros", "\0\0\0", "invalid record header"],
    ["a clustered record", clustered({ term: 1 }), "invalid record header"],
    ["an array as a record", standalone([]), "the record is not a JSON object"],
    ["an unknown table", standalone({ Pond: {} }), "the schema has no table Pond"],
    ["a value of the wrong type", standalone(setName(1)), `table Keeper, row ${UUID}: column name`],
    ["a deletion of a missing row", standalone({ Cage: { [UUID]: null } }), `deleted row ${UUID}`],
  ])("with %s is an error", (_, rest, reason) => expectError(start + rest, start.length, reason));

  test("that ends within its schema is an error", () =>
    expectError(start.slice(0, 100), 0, "the file ends within its first record"));
});

describe("a clustered file", () => {
  const start = clustered(snapshot(), entry(2, { ...setName("old"), _date: 1 }), { commit_index: 2 });

  test("counts only the uncommitted entries that have data, and ignores their time", async () => {
    const file = await read(
      start + clustered({ term: 2, index: 3 }, entry(4, { ...setName("new"), _date: 2 })),
    );
    expect(file).toMatchObject({
      tables: { Keeper: [{ name: "old" }] },
      uncommittedEntries: 1,
      lastRecordTime: new Date(1000),
    });
  });

  test("loses the entries after an overwritten one", async () => {
    const entries = [entry(3, setName("a")), entry(4, setName("b")), entry(3, setName("c"))];
    const file = await read(start + clustered(...entries, { commit_index: 3 }));
    expect(file).toMatchObject({ tables: { Keeper: [{ name: "c" }] }, uncommittedEntries: 0 });
  });

  test.each([
    ["a gap in the log", [entry(4, {})], "log entry 4 is out of sequence"],
    ["an overwritten committed entry", [entry(2, {})], "log entry 2 is out of sequence"],
    ["a commit index beyond the log", [{ commit_index: 3 }], "committed log entry 3 is missing"],
    ["an invalid committed entry", [entry(3, { Pond: {} }), { commit_index: 3 }], "the schema has no table"],
  ])("with %s is an error at that record", (_, records, reason) =>
    expectError(start + clustered(...records), start.length, reason),
  );

  test("applies differences to a string that a conversion without data has turned into a set", async () => {
    const name = { type: { key: "string", min: 0, max: "unlimited" } };
    const conversion = {
      term: 1,
      index: 3,
      data: [{ ...zoo, tables: { Keeper: { columns: { name } } } }, null],
    };
    const change = entry(4, { ...setName("new"), _is_diff: true });
    const { tables } = await read(start + clustered(conversion, change, { commit_index: 4 }));
    expect(tables).toEqual({ Keeper: [{ _uuid: ["uuid", UUID], name: ["set", ["new", "old"]] }] });
  });

  test("keeps a row that only a skipped table refers to in a conversion without data", async () => {
    const rows = {
      Animal: { [UUID]: { name: "emu" } },
      Keeper: { [randomUUID()]: { animals: ["uuid", UUID] } },
    };
    const text = clustered(snapshot(rows), { term: 1, index: 2, data: [zoo, null] }, { commit_index: 2 });
    const { tables } = await read(text, { keepTable: (table) => table === "Animal" });
    expect(tables.Animal).toMatchObject([{ name: "emu" }]);
  });
});

test.each([
  ["standalone record", (rows: object) => standalone(zoo, rows)],
  ["cluster snapshot", (rows: object) => clustered(snapshot(rows))],
  ["log entry", (rows: object) => clustered(snapshot(), entry(2, rows), { commit_index: 2 })],
])("a skipped table in a large %s is discarded while the record is read", async (_, format) => {
  const apply = vi.spyOn(Contents.prototype, "apply");
  onTestFinished(() => apply.mockRestore());
  const createRows = (name: string) =>
    Object.fromEntries(Array.from({ length: 2000 }, () => [randomUUID(), { name: name.padEnd(1000) }]));
  const { tables } = await read(format({ Animal: createRows("skipped"), Keeper: createRows("kept") }), {
    keepTable: (table, database) => database === "Zoo" && table === "Keeper",
  });
  expect(Object.keys(tables)).toEqual(["Keeper"]);
  expect(tables.Keeper).toHaveLength(2000);
  expect(JSON.stringify(apply.mock.lastCall).split("skipped").length).toBeLessThan(100);
});

describe("isDatabaseFile", () => {
  test.each([
    ["OVSDB JSON 1", true],
    ["OVSDB CLUSTER 1", true],
    ["OVSDB notes", false],
    ["", false],
  ])("for the text %j is %s", async (text, expected) => {
    writeFileSync(path, text);
    expect(await isDatabaseFile(path)).toBe(expected);
  });

  test("is false for a directory, a missing file and a FIFO without a writer", async () => {
    await runProgram("mkfifo", [join(directory, "fifo")]);
    for (const name of [".", "missing", "fifo"])
      expect(await isDatabaseFile(join(directory, name))).toBe(false);
  });
});
