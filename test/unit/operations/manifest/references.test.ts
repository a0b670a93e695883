import { expect, test } from "vitest";
import { copyDatabase } from "#core/sync/simulation/index";
import type { Manifest, ZoneManifest } from "#operations/manifest/index";
import { requireKnownReferences, requireSharedTransits } from "#operations/manifest/references";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { declarePort } from "#test/unit/deployment/gateway-mutations";
import { buildState, requireZone } from "../pipeline/fixture-states.ts";
import { attach, buildRequest, ownPort, ownSwitch, shareSwitch } from "./requests.ts";

const addRouter: FixtureMutation = (fixture) => fixture.add("az1.nb", "Logical_Router", { name: "backend" });

test.each<[string, Record<string, ZoneManifest>, FixtureMutation[], string | null]>([
  ["an unattached router", { red: attach("backent", "ts1") }, [addRouter], "backend"],
  [
    "an unattached router that only another manifest lists",
    { red: attach("backent", "ts1"), blue: { routers: { backend: null } } },
    [addRouter],
    null,
  ],
  [
    "an unattached router that it also lists",
    { red: { routers: { backent: null, backend: null } } },
    [addRouter],
    "backend",
  ],
  ["a router that it has attached", { red: attach("lr11", "ts2") }, [ownPort("red")], "lr1"],
  ["a router that another manifest has attached", { red: attach("lr11", "ts1") }, [ownPort("blue")], null],
  ["a router on its private switch", { red: attach("lr11", "ts1") }, [], "lr1"],
  ["a router on its shared switch", { red: attach("lr11", "ts1") }, [shareSwitch], null],
  [
    "a router on another manifest's switch",
    { red: attach("lr11", "ts2"), blue: attach("lr1", "ts1") },
    [],
    null,
  ],
  ["any router if it names no switch", { red: { routers: { lr11: null } } }, [shareSwitch], "lr1"],
])("a manifest that misspells %s gets the listed suggestion", (_, sections, mutations, name) => {
  const { view } = requireZone(buildState(mutations));
  expect(() => requireKnownReferences([], buildRequest(sections), view)).toThrow(
    expect.objectContaining({
      code: "unknown-router",
      hints: name === null ? [] : [`did you mean "${name}"?`],
    }),
  );
});

const listTs1 = (name: string): Manifest[] => [{ version: 1, name, transit_switches: { ts1: null } }];

test.each<[string, string, Manifest[], FixtureMutation[], boolean]>([
  ["an unrelated switch", "backend", [], [], false],
  ["a switch that it lists", "backend", listTs1("red"), [], true],
  ["a switch that another manifest lists", "backend", listTs1("blue"), [], false],
  ["a shared switch", "backend", [], [shareSwitch], true],
  ["the router's current switch", "lr1", [], [], true],
])(
  "a manifest that misspells %s gets a suggestion only within its tenant",
  (_, router, manifests, mutations, isSuggested) => {
    const { view } = requireZone(buildState([addRouter, ...mutations]));
    const hints = [...(isSuggested ? ['did you mean "ts1"?'] : []), expect.stringMatching(/^check the name/)];
    expect(() =>
      requireKnownReferences(manifests, buildRequest({ red: attach(router, "ts11") }), view),
    ).toThrow(expect.objectContaining({ code: "unknown-transit-switch", hints }));
  },
);

test.each<[string, Omit<Manifest, "version">, ZoneManifest, boolean]>([
  ["keep a router's port", {}, attach("lr1", "ts1"), true],
  ["add a second port of that router", {}, attach("lr1", "ts1", { router_port: "second" }), false],
  ["keep a declared port", { transit_switches: { ts1: { ports: { "ts1-az1": null } } } }, {}, true],
  ["declare a port", { transit_switches: { ts1: { ports: { new: null } } } }, {}, false],
])(
  "on another manifest's private switch, a manifest may %s only if the port exists",
  (_, sections, zone, isAllowed) => {
    const state = buildState([ownSwitch("blue"), declarePort("gw1")]);
    const planned = copyDatabase("icNb", state.rows.icNb).transaction();
    const check = () =>
      requireSharedTransits(
        state,
        planned,
        [{ version: 1, name: "red", ...sections }],
        [buildRequest({ red: zone })],
      );
    if (isAllowed) expect(check).not.toThrow();
    else expect(check).toThrow('"red" cannot attach to ts1: it is private to manifest "blue"');
  },
);
