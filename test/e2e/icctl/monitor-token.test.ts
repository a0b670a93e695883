// `--from` and a monitor that sees another boot ID, as a hardened service in a container does.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, readlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { findGeneratedToken, loadGeneratedToken } from "#commands/icctl/health/monitor-token";
import { identifyProcess } from "#sandbox/process-identity";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

const BOOT_ID = "/proc/sys/kernel/random/boot_id";
const NOBODY = 65534;

test.each([
  { uid: 0, recorded: "seen by the process", isFound: true },
  { uid: 0, recorded: "of an earlier boot", isFound: false },
  { uid: NOBODY, recorded: "seen by the process", isFound: false },
])("a process of user $uid, and a record with the boot ID $recorded", async ({ uid, recorded, isFound }) => {
  const state = createTempDirectory();
  vi.stubEnv("XDG_STATE_HOME", state);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { token, file } = loadGeneratedToken();

  const privateBootId = join(state, "boot_id");
  writeFileSync(privateBootId, "seen by the process\n");
  const script = `mount --bind "$0" ${BOOT_ID} && exec setpriv --reuid=${uid} sh -c 'echo; exec cat'`;
  const child = spawn("unshare", ["--mount", "sh", "-c", script, privateBootId]);
  onTestFinished(() => void child.kill());
  await once(child.stdout, "data");
  const pid = Number(child.pid);
  expect(readFileSync(`/proc/${pid}/root${BOOT_ID}`, "utf8")).toBe("seen by the process\n");

  const record = [pid, identifyProcess(pid)?.startTime, recorded, readlinkSync("/proc/self/ns/net")];
  writeFileSync(join(dirname(file), "127.0.0.1:80.pid"), `${record.join(" ")}\n`);
  expect(findGeneratedToken(new URL("http://127.0.0.1"))).toBe(isFound ? token : null);
});
