// A snapshot either round-trips exactly or is rejected with a `SnapshotError`.
import { promisify } from "node:util";
import { gunzipSync, gzip } from "node:zlib";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { computeStatus } from "#analysis/status/status";
import { DeploymentState } from "#deployment/state/deployment-state";
import { SnapshotError } from "#deployment/state/dump-codec";
import { readSnapshot, writeSnapshot } from "#deployment/state/snapshot";
import { buildDeploymentDumps, buildUnreachable } from "./dump-fixtures.ts";

const DUMP_TIME = "2026-11-29T00:00:00.000Z";
const compress = promisify(gzip);

test("round-trips the dumps and the timestamp", async () => {
  const dumps = { ...buildDeploymentDumps(), icNb: buildUnreachable("icNb", "Connection refused") };
  const { dumps: again, timestamp } = await readSnapshot(await writeSnapshot(dumps, DUMP_TIME));
  expect(timestamp).toBe(DUMP_TIME);
  expect(again).toEqual(dumps);
  expect(computeStatus(new DeploymentState(again))).toEqual(computeStatus(new DeploymentState(dumps)));
});

test("preserves 64-bit integers", async () => {
  const big = 9_007_199_254_740_993n;
  const dumps = buildDeploymentDumps({ icNb: { IC_NB_Global: [{ nb_ic_cfg: big }] } });
  const { dumps: again } = await readSnapshot(await writeSnapshot(dumps, DUMP_TIME));
  expect(new DeploymentState(again).ic.icNb.IC_NB_Global.first()?.nb_ic_cfg).toBe(big);
});

test("rejects a snapshot that exceeds the size limit when decompressed", async () => {
  const bytes = await compress("{}\n".repeat(1000));
  await expect(readSnapshot(bytes, 2999)).rejects.toThrow(
    "invalid snapshot: larger than 2999 bytes when decompressed",
  );
  await expect(readSnapshot(bytes, 3000)).rejects.not.toThrow("larger than");
});

describe("invalid files", () => {
  const lines = async () =>
    gunzipSync(await writeSnapshot(buildDeploymentDumps(), DUMP_TIME))
      .toString("utf8")
      .split("\n");
  test.each<[what: string, message: RegExp, bytes: () => Promise<Buffer>]>([
    ["an empty file", /file is truncated or is not a snapshot/, async () => Buffer.alloc(0)],
    [
      "plain text",
      /file is truncated or is not a snapshot/,
      async () => Buffer.from("OVSDB JSON 12 abc\n{}"),
    ],
    ["gzipped text", /invalid snapshot/, () => compress("hello\n")],
    [
      "a truncated file",
      /truncated/,
      async () => {
        const whole = await writeSnapshot(buildDeploymentDumps(), DUMP_TIME);
        return whole.subarray(0, whole.length / 2);
      },
    ],
    [
      "a file without its last line",
      /truncated snapshot: missing checksum/,
      async () => compress((await lines()).slice(0, -2).join("\n")),
    ],
    [
      "a modified file",
      /modified or is corrupt/,
      async () => compress((await lines()).join("\n").replace("10.0.1.0/24", "10.0.9.0/24")),
    ],
  ])("rejects %s", async (_, message, bytes) => {
    await expect(bytes().then(readSnapshot)).rejects.toThrow(SnapshotError);
    await expect(bytes().then(readSnapshot)).rejects.toThrow(message);
  });

  test("rejects a newer format version", async () => {
    const { createHash } = await import("node:crypto");
    const body = `${JSON.stringify({ format: "ovn-ic snapshot", version: 2, timestamp: DUMP_TIME })}\n`;
    const sum = createHash("sha256").update(body).digest("hex");
    const bytes = await compress(`${body}${JSON.stringify({ sha256: sum })}\n`);
    await expect(readSnapshot(bytes)).rejects.toThrow(/version 2 \(expected 1 or lower\); upgrade/);
  });

  test("throws SnapshotError or returns the same contents if any byte is changed", async () => {
    const whole = await writeSnapshot(buildDeploymentDumps(), DUMP_TIME, new Map([["doctor", "{}\n"]]));
    const expected = await readSnapshot(whole);
    await fc.assert(
      fc.asyncProperty(fc.nat(whole.length - 1), fc.integer({ min: 1, max: 255 }), async (at, bits) => {
        const changed = Buffer.from(whole);
        changed[at] = (changed[at] ?? 0) ^ bits;
        const read = await readSnapshot(changed).catch((error: unknown) => error);
        // Some bytes of the gzip header do not affect the contents.
        if (!(read instanceof SnapshotError)) expect(read).toEqual(expected);
      }),
      { numRuns: 200 },
    );
  });
});
