// The URLs for which `--from` finds the token that a monitor has generated.
import { expect, onTestFinished, test, vi } from "vitest";
import { findGeneratedToken, loadGeneratedToken, recordAddress } from "#commands/icctl/health/monitor-token";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

test("the token is found only for the scheme, the host and the port that the monitor serves", () => {
  vi.stubEnv("XDG_STATE_HOME", createTempDirectory());
  onTestFinished(() => void vi.unstubAllEnvs());
  const generated = loadGeneratedToken();
  recordAddress(generated, "127.0.0.1:80");
  const find = (url: string) => findGeneratedToken(new URL(url));
  expect(find("http://127.0.0.1")).toBe(generated.token);
  // The first URL has no port either, but means port 443.
  for (const url of ["https://127.0.0.1", "http://127.0.0.2", "http://127.0.0.1:81"])
    expect(find(url), url).toBeNull();
});
