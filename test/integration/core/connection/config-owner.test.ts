// Changing the owner of a file requires root.

import { chmodSync, lchownSync } from "node:fs";
import { expect, test } from "vitest";
import { writeLinkedConfig } from "#test/harness/linked-config";

test("refuses a command if another user owns a part of the path", () => {
  for (const path of ["real/etc/config.toml", "real", "links", "links/etc"]) {
    const { at, load } = writeLinkedConfig();
    chmodSync(at("links"), "1777");
    expect(load).not.toThrow();
    lchownSync(at(path), 65534, 0);
    expect(load).toThrow(`${at(path)} is owned by user 65534`);
  }
});
