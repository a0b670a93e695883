import { expect, test } from "vitest";
import { RowLayout } from "../../src/replica/row-layout.ts";
import { SentRows } from "../../src/replica/sent-rows.ts";
import { parseSchema } from "../../src/schema/schema.ts";
import { zoo } from "../fixtures/zoo.ts";

const UUID = "0a3c3f5e-1b0f-4c0e-9d5b-2f6a7c8d9e0f";

test("a received row keeps the server's values where they differ from the sent values", async () => {
  const cage = parseSchema(zoo).tables.get("Cage");
  if (cage === undefined) throw new Error("the schema has no table Cage");
  const sent = new SentRows();
  const layout = new RowLayout(cage, cage, undefined, sent);
  const encoded = {
    label: "sent",
    nick: "sent",
    options: ["map", [["a", "1"]]],
    strings: ["set", ["a", "b"]],
  };
  const received = { label: "received", options: ["map", [["a", "2"]]], strings: ["set", ["a"]] };
  const row = await sent.keepDuring([{ uuid: UUID, encoded }], async () => layout.decode(UUID, received));
  expect(row).toEqual(new RowLayout(cage, cage).decode(UUID, received));
});

test("the rows of a commit that fails are released", async () => {
  const sent = new SentRows();
  const commit = sent.keepDuring([{ uuid: UUID, encoded: null }], () => Promise.reject(new Error("closed")));
  await expect(commit).rejects.toThrow("closed");
  expect(sent.get(UUID)).toBeUndefined();
});
