import { expect, test } from "vitest";
import type { ForwardingEntry } from "#core/sync/impact/forwarding-state";
import { omitUnusedCopies } from "#operations/pipeline/simulate/controller-writes";
import type { Zone } from "#test/harness/analysis/fixture-mutations";
import { buildDeployment, setNb } from "#test/harness/analysis/fixture-mutations";

const runFromCron = (n: Zone) =>
  setNb(n, "NB_Global", `az${n}`, { external_ids: { "interconn-mode": "cron" } });

test.each<[Zone[], string[]]>([
  [[], ["az1", "az2"]],
  [[2], ["az1"]],
  [
    [1, 2],
    ["az1", "az2"],
  ],
])("if the zones %j run from cron, a new switch without ports is awaited in %j", (cronZones, awaited) => {
  const added = new Map(
    ["az1", "az2"].map((zone): [string, ForwardingEntry] => [zone, { kind: "switch", zone, name: "ts2" }]),
  );
  const after = buildDeployment(...cronZones.map(runFromCron));
  const { diff } = omitUnusedCopies(after, { diff: { added, removed: new Map() }, writes: [] });
  expect([...diff.added.keys()]).toEqual(awaited);
});
