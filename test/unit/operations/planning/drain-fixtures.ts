/** The gateways and the helpers that the tests of a drain in memory share with those on servers. */
import { vi } from "vitest";
import type { ChangeResult, ChangeSession } from "#operations/pipeline/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addBfdPeer,
  addChassis,
  assign,
  bind,
  drain,
  publish,
} from "#test/unit/deployment/gateway-mutations";
import type { LivenessScript } from "#test/unit/operations/liveness-results";
import { buildLiveness } from "#test/unit/operations/liveness-results";

export const PAIR = [addChassis("gw3", "registered"), assign("gw1", "gw3"), addBfdPeer];
const lowerGw1: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Gateway_Chassis", "gw1", {
    priority: 0,
    external_ids: { "ovn-ic-saved-priority": "9", "ovn-ic-drain-priority": "0" },
  });

export const DRAINED = [...PAIR, drain("gw1"), lowerGw1, bind("gw3"), publish];

export const shareHost: FixtureMutation = (fixture) =>
  fixture.set("az1.sb", "Chassis", "gw3", { hostname: "host1" });

/** Makes the probes of a session with the zones `configured` return the results of a script. */
export function scriptProbes(
  session: ChangeSession,
  configured: Parameters<typeof buildLiveness>[1],
  liveness: LivenessScript,
) {
  vi.spyOn(session, "probe").mockImplementation(async (options) =>
    buildLiveness(liveness, configured, options),
  );
  return session;
}

export const summarize = ({ status, verification }: ChangeResult) => [status, verification?.result];
