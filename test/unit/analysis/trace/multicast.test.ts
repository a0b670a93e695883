import { expect, test } from "vitest";
import { createDeploymentWithVms, runTrace, summarizeVerdict } from "./fixtures.ts";

const trace = (target: string) =>
  summarizeVerdict(runTrace(createDeploymentWithVms().dumps, "vm1", target).forward);

test.each(["224.0.0.1", "239.255.255.250"])("a trace to the group address %s is unknown", (target) => {
  expect(trace(target)).toBe("unknown unsupported?");
});

test("a trace to the last address below the multicast range is simulated", () => {
  expect(trace("223.255.255.255")).not.toContain("unsupported");
});
