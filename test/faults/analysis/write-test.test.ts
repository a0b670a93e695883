/** The write test of `status` on a full disk. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { computeStatus } from "#analysis/status/status";
import { makeTempDirectory, runProgram, startStandalone } from "#client/test/fixtures/index";
import type { LivenessMode } from "#deployment/reader/dump-deployment";
import { dumpDeployment } from "#deployment/reader/dump-deployment";
import { DeploymentState } from "#deployment/state/deployment-state";
import { getSchemaPath } from "#test/harness/faults/controller-under-test";
import { fillDisk } from "#test/harness/faults/fill-disk";
import { SLOW_TEST_TIMEOUT_MS, WAIT_TIMEOUT_MS } from "#test/harness/wait";

// A cluster member leaves its cluster after a failed write.

it.each([
  ["standalone", "IC0914", "cannot write: "],
  ["clustered", "IC0903", "has no quorum: "],
])(
  "the write test finds a %s IC-SB on a full disk",
  async (model, code, text) => {
    const disk = makeTempDirectory();
    await runProgram("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", disk]);
    onTestFinished(async () => {
      await runProgram("umount", [disk]);
      rmSync(disk, { recursive: true });
    });
    const [dbFile, schema] = [join(disk, "s.db"), getSchemaPath("ic.sb")];
    const create =
      model === "standalone"
        ? ["create", dbFile, schema]
        : ["create-cluster", dbFile, schema, `unix:${disk}/raft`];
    await runProgram("ovsdb-tool", create);
    await using icSb = await startStandalone({ schema, dbFile });
    await using icNb = await startStandalone({ schema: getSchemaPath("ic.nb") });
    await runProgram("ovn-ic-sbctl", [`--db=${icSb.remote}`, "init"]);
    const endpoints = {
      icNb: { remotes: icNb.remote, tls: {} },
      icSb: { remotes: icSb.remote, tls: {} },
      zones: [],
    };
    const probe = async (liveness: LivenessMode, timeout = WAIT_TIMEOUT_MS) =>
      computeStatus(new DeploymentState(await dumpDeployment(endpoints, { timeout, liveness }))).ic;
    expect(await probe("increment")).toMatchObject({ databases: { icSb: { model, writeTest: "passed" } } });
    fillDisk(join(disk, "filler"));
    expect(await probe("passive")).toMatchObject({ databases: { icSb: { writeTest: "not-tested" } } });
    expect(await probe("increment", model === "clustered" ? 3000 : WAIT_TIMEOUT_MS)).toMatchObject({
      state: "failed",
      code,
      databases: { icSb: { liveness: { state: "not-working", text: expect.stringContaining(text) } } },
    });
  },
  SLOW_TEST_TIMEOUT_MS,
);
