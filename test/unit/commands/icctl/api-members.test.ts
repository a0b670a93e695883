/** Tests that `--from URL` accepts the responses of every monitor that serves /api/v1. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { expect, test } from "vitest";
import { describeAssertionCounts } from "#commands/icctl/format/coverage";
import { ROOT } from "#test/harness/programs/built-programs";

/**
 * The members that each object had when it was first served. Add a line for a new object. Never extend a line: an
 * older monitor does not send the new member, so the client would refuse all of its results.
 */
const FIRST_MEMBERS = {
  "common.json#/$defs/assertions": "violated invalid unknown undecided satisfied",
  "common.json#/$defs/componentLiveness": "state text",
  "common.json#/$defs/contact": "zone message",
  "common.json#/$defs/fix": "zone argv",
  "common.json#/$defs/lossCounts": "closed removed unknown narrowed retired",
  "common.json#/$defs/monitor": "ageSeconds remembersSince",
  "common.json#/$defs/occurrences": "count examples",
  "common.json#/$defs/pathCounts": "broken partly-broken unknown blocked not-connected peer reachable",
  "common.json#/$defs/row": "database table uuid name",
  "common.json#/$defs/unavailable/items": "zone database remote reason",
  "doctor.json#": "version command severity findings checks skipped paths unavailable",
  "doctor.json#/$defs/finding": "id code name group subject severity zone text rows fix",
  "doctor.json#/$defs/finding/properties/paths": "count isTotalLoss zones transits example trace",
  "doctor.json#/properties/mutes/items": "mute findings",
  "doctor.json#/properties/mutes/items/properties/mute": "code row until ids",
  "doctor.json#/properties/skipped/items": "zone reason failed checks",
  "monitor.json#/$defs/doctor": "version command monitor status doctor",
  "monitor.json#/$defs/incidents": "version command completeSince gaps incidents",
  "monitor.json#/$defs/incidents/properties/gaps/items": "start end",
  "monitor.json#/$defs/incidents/properties/incidents/items": "finding zone tenants start end reason count",
  "monitor.json#/$defs/incidents/properties/incidents/items/properties/finding": "id code severity text",
  "monitor.json#/$defs/status": "version command monitor status findings",
  "monitor.json#/$defs/status/properties/findings":
    "severities isIncomplete readErrors muted otherWarnings otherZonesAtFault",
  "status.json#": "version command state zones ic transits detachedRouters paths unavailable",
  "status.json#/$defs/database":
    "liveness hints model hasQuorum members toleratedFailures clusters writeTest",
  "status.json#/$defs/database/properties/clusters/items": "clusterId remotes",
  "status.json#/$defs/database/properties/members/items": "remote state",
  "status.json#/$defs/step": "stage state text",
  "status.json#/$defs/tenant": "kind name state text cause",
  "status.json#/properties/ic": "state text transitSwitches transitRouters routes nbIcCfg databases",
  "status.json#/properties/ic/properties/databases": "icNb icSb",
  "status.json#/properties/tunnels/items": "gateways state",
  "status.json#/properties/zones/items": "zone state text mode drainedGateways steps versions liveness",
  "status.json#/properties/zones/items/properties/drainedGateways/items": "name state ports",
  "status.json#/properties/zones/items/properties/liveness": "activeController controller northd gateways",
  "status.json#/properties/zones/items/properties/liveness/properties/cronJob":
    "state intervalSeconds lastRun ageSeconds resolutionSeconds",
  "status.json#/properties/zones/items/properties/liveness/properties/gateways/items": "name liveness",
  "status.json#/properties/zones/items/properties/versions": "controller northd nbSchema sbSchema",
};

/** The results of `doctor --fix` and `--upgrade-to`, which no monitor serves. */
const UNSERVED = ["doctor.json#/properties/change", "doctor.json#/properties/upgrade"];

function resolve(reference: string): unknown {
  const [file = "", pointer = ""] = reference.split("#");
  let value: unknown = JSON.parse(readFileSync(join(ROOT, "json-schema", file), "utf8"));
  for (const key of pointer.split("/").slice(1)) value = isJsonObject(value) ? value[key] : undefined;
  return value;
}

/** Returns the required members of each schema that the given ones contain or refer to. */
function listRequiredMembers(...roots: string[]): Record<string, string> {
  const required: Record<string, string> = {};
  const visited = new Set(UNSERVED);
  const visit = (location: string, schema: unknown) => {
    if (typeof schema !== "object" || schema === null || visited.has(location)) return;
    visited.add(location);
    for (const [key, value] of Object.entries(schema))
      if (key === "required" && Array.isArray(value)) required[location] = value.join(" ");
      else if (key === "$ref") {
        const [file, pointer = ""] = String(value).split("#");
        const target = `${file || location.split("#")[0]}#${pointer}`;
        visit(target, resolve(target));
      } else if (key !== "$defs") visit(`${location}/${key}`, value);
  };
  for (const root of roots) visit(root, resolve(root));
  return required;
}

test("the client requires no member that was added to an object of /api/v1", () => {
  const responses = ["status", "doctor", "incidents"].map((name) => `monitor.json#/$defs/${name}`);
  expect(listRequiredMembers(...responses)).toEqual(FIRST_MEMBERS);
});

test("an absent count of assertions is not shown", () => {
  const counts = { violated: 0, invalid: 0, unknown: 0, undecided: 0, satisfied: 3 };
  expect(describeAssertionCounts(counts).join().match(/\d+/g)).toEqual(["3"]);
});
