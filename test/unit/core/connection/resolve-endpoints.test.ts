import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { shareTls } from "#core/connection/remotes";
import type { DatabaseOptions } from "#core/connection/resolve-endpoints";
import { EndpointResolver } from "#core/connection/resolve-endpoints";
import { ProblemError } from "#core/util/problem";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

const IC = '[ic]\nnb = "tcp:192.0.2.9:6645"\nsb = "tcp:192.0.2.9:6646"\n';
const AZ1 = '[zones.az1]\nnb = "unix:ovnnb_db.sock"\nsb = "unix:ovnsb_db.sock"\n';
const AZ2 = '[zones.az2]\nnb = "tcp:192.0.2.2:6641,tcp:192.0.2.3:6641"\nsb = "tcp:192.0.2.2:6642"\n';
const AZ3 = '[zones.az3]\nnb = "tcp:192.0.2.4:6641"\nsb = "tcp:192.0.2.4:6642"\n';
const OTHER = { OVN_NB_DB: "tcp:192.0.2.7:6641", OVN_SB_DB: "tcp:192.0.2.7:6642" };
const ADDED = {
  name: "az8",
  nb: { remotes: "tcp:192.0.2.8:6641", tls: {} },
  sb: { remotes: "tcp:192.0.2.8:6642", tls: {} },
};

interface SelectionCase {
  readonly title: string;
  readonly file: string;
  readonly options?: DatabaseOptions;
  readonly variables?: Readonly<Record<string, string>>;
  /** The remotes of the selected zone's SB, or the code and the text of the error. DIR is the run directory. */
  readonly expected: string | RegExp;
}

function resolveSb({ file, options, variables }: SelectionCase): string {
  const directory = createTempDirectory();
  const config = join(directory, "config.toml");
  writeFileSync(config, file);
  const environment = { OVN_IC_CONFIG: config, OVN_RUNDIR: directory, ...variables };
  try {
    return new EndpointResolver({ environment, ...options })
      .resolveController()
      .remotes.sb.replace(directory, "DIR");
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    return [error.code, error.message, ...error.hints].join(": ").replaceAll(directory, "DIR");
  }
}

const CASES: readonly SelectionCase[] = [
  { title: "the only zone of the file", file: IC + AZ2, expected: "tcp:192.0.2.2:6642" },
  { title: "the zone of the local sockets", file: IC + AZ2 + AZ1, expected: "unix:DIR/ovnsb_db.sock" },
  {
    title: "a name takes precedence over OVN_NB_DB",
    file: IC + AZ2 + AZ3,
    options: { zone: "az3" },
    variables: OTHER,
    expected: "tcp:192.0.2.4:6642",
  },
  {
    title: "OVN_NB_DB has one server of a listed zone",
    file: IC + AZ3 + AZ2,
    variables: { OVN_NB_DB: "tcp:192.0.2.3:6641" },
    expected: "tcp:192.0.2.2:6642",
  },
  {
    title: "the variables describe an unlisted zone",
    file: IC + AZ2,
    variables: OTHER,
    expected: OTHER.OVN_SB_DB,
  },
  {
    title: "OVN_SB_DB completes a listed zone that has only an NB",
    file: `${IC}[zones.az7]\nnb = "${OTHER.OVN_NB_DB}"\n`,
    variables: OTHER,
    expected: OTHER.OVN_SB_DB,
  },
  {
    title: "a name selects the environment's zone if the file has no zones",
    file: IC,
    options: { zone: "az7", addedZones: [ADDED] },
    variables: OTHER,
    expected: OTHER.OVN_SB_DB,
  },
  {
    title: "an unlisted NB is not combined with the local SB",
    file: IC + AZ1,
    options: { remotes: { nb: OTHER.OVN_NB_DB } },
    expected: /^invalid-config: the SB of the zone at tcp:192.0.2.7:6641 is not configured/,
  },
  {
    title: "several remote zones are ambiguous",
    file: IC + AZ2 + AZ3,
    expected: /^invalid-argument: several zones .*: az2, az3: .*DIR\/config.toml/,
  },
  {
    title: "an added zone and another OVN_NB_DB are ambiguous",
    file: IC,
    options: { addedZones: [ADDED] },
    variables: OTHER,
    expected: /^invalid-argument: several zones .*az8, and the zone of \$OVN_NB_DB/,
  },
  {
    title: "a misspelled name",
    file: IC + AZ2,
    options: { zone: "az22" },
    expected: /unknown zone "az22".*az2/,
  },
  {
    title: "a missing zone names the file and the variables",
    file: IC,
    expected: /^invalid-config: no zone is configured.*DIR\/config.toml.*OVN_NB_DB and OVN_SB_DB/,
  },
  {
    title: "a missing IC database names the file and the variable",
    file: AZ2,
    expected: /^invalid-config: IC-NB is not configured.*DIR\/config.toml.*OVN_IC_NB_DB/,
  },
  {
    title: "four remotes need no valid file",
    file: "invalid",
    options: { remotes: { nb: "unix:/a", sb: "unix:/b", icNb: "unix:/c", icSb: "unix:/d" } },
    expected: "unix:/b",
  },
  {
    title: "four remotes and a name need a valid file",
    file: "invalid",
    options: { zone: "az1", remotes: { nb: "unix:/a", sb: "unix:/b", icNb: "unix:/c", icSb: "unix:/d" } },
    expected: /^invalid-config: DIR\/config.toml:1/,
  },
  {
    title: "a listed zone without an SB",
    file: `${IC}[zones.az7]\nnb = "${OTHER.OVN_NB_DB}"\n`,
    expected: /^invalid-config: the SB of zone az7 is not configured: add it to DIR\/config.toml$/,
  },
  { title: "a name without any zone", file: IC, options: { zone: "az1" }, expected: /no zone is configured/ },
  {
    title: "a name and an NB without a listed zone",
    file: IC,
    options: { zone: "az7", remotes: { nb: OTHER.OVN_NB_DB } },
    expected: "unix:DIR/ovnsb_db.sock",
  },
  {
    title: "an unlisted name does not select the environment's zone if the file has zones",
    file: IC + AZ2,
    options: { zone: "az7" },
    variables: OTHER,
    expected: /unknown zone "az7"/,
  },
  { title: "only OVN_SB_DB", file: IC, variables: { OVN_SB_DB: OTHER.OVN_SB_DB }, expected: OTHER.OVN_SB_DB },
  {
    title: "only OVN_NB_DB, without listed zones",
    file: IC,
    variables: { OVN_NB_DB: OTHER.OVN_NB_DB },
    expected: "unix:DIR/ovnsb_db.sock",
  },
  {
    title: "OVN_NB_DB is the local socket, which the file does not list",
    file: IC + AZ2,
    variables: { OVN_RUNDIR: "/run/x", OVN_NB_DB: "unix:/run/x/ovnnb_db.sock" },
    expected: "unix:/run/x/ovnsb_db.sock",
  },
  {
    title: "an empty OVN_SB_DB",
    file: IC,
    variables: { ...OTHER, OVN_SB_DB: "" },
    expected: /^invalid-config: \$OVN_SB_DB is empty/,
  },
  {
    title: "OVN_NB_DB is an added zone",
    file: IC,
    options: { addedZones: [ADDED] },
    variables: { OVN_NB_DB: ADDED.nb.remotes },
    expected: ADDED.sb.remotes,
  },
  {
    title: "a given NB takes precedence over an added zone",
    file: IC,
    options: { addedZones: [ADDED], remotes: { nb: OTHER.OVN_NB_DB } },
    variables: OTHER,
    expected: OTHER.OVN_SB_DB,
  },
  {
    title: "two added zones are ambiguous, and the file is not mentioned",
    file: IC,
    options: { addedZones: [ADDED, { ...ADDED, name: "az9" }] },
    expected: /none is selected: az8, az9$/,
  },
  {
    title: "a fallback replaces the local sockets",
    file: "",
    options: { findFallback: (database) => ({ remotes: `unix:/${database}`, tls: {} }) },
    expected: "unix:/sb",
  },
  {
    title: "an invalid remote",
    file: IC + AZ2,
    options: { remotes: { sb: "x:y" } },
    expected: /^invalid-config/,
  },
  {
    title: "invalid ciphers",
    file: IC + AZ2,
    options: { tls: { ciphers: "NO-SUCH" } },
    expected: /^invalid-config/,
  },
];

test.each(CASES)("zone selection: $title", (selection) => {
  const { expected } = selection;
  expect(resolveSb(selection)).toEqual(
    typeof expected === "string" ? expected : expect.stringMatching(expected),
  );
});

test.each<DatabaseOptions>([
  { remotes: { nb: "ssl:192.0.2.7:6641", sb: "ssl:192.0.2.7:6642" } },
  { addedZones: [{ ...ADDED, nb: { remotes: "ssl:192.0.2.8:6641", tls: {} } }] },
])("the [tls] table applies to remotes from the environment and from %j", (options) => {
  const config = join(createTempDirectory(), "config.toml");
  writeFileSync(config, '[tls]\nca-cert = "/ca.pem"\n');
  const environment = { OVN_IC_NB_DB: "ssl:192.0.2.9:6645", OVN_IC_SB_DB: "ssl:192.0.2.9:6646" };
  const resolver = new EndpointResolver({ config, environment, ...options });
  expect(resolver.resolveController().tls).toEqual(shareTls({ caCert: "/ca.pem" }));
});

test("[ic.tls] applies to overridden remotes, and an undefined TLS option overrides nothing", () => {
  const config = join(createTempDirectory(), "config.toml");
  writeFileSync(
    config,
    '[tls]\nca-cert = "/ca"\n[ic]\nnb = "ssl:192.0.2.9"\n[ic.tls]\ncertificate = "/cert"\n',
  );
  const { icNb, icSb, zones } = new EndpointResolver({
    config,
    remotes: { icNb: "ssl:192.0.2.8" },
    environment: { OVN_IC_SB_DB: "ssl:192.0.2.7" },
    addedZones: [ADDED],
    tls: { privateKey: "/key", caCert: undefined },
  }).resolveDeployment();
  const common = { caCert: "/ca", privateKey: "/key" };
  expect([icNb.tls, icSb.tls, zones[0]?.nb?.tls]).toEqual([
    { ...common, certificate: "/cert" },
    common,
    common,
  ]);
});

/** Creates a resolver on a host that has the socket of an NB if `hasSocket` is true. */
function createResolver(file: string, hasSocket: boolean, options: DatabaseOptions = {}) {
  const directory = createTempDirectory();
  const config = join(directory, "config.toml");
  writeFileSync(config, file);
  if (hasSocket) writeFileSync(join(directory, "ovnnb_db.sock"), "");
  return new EndpointResolver({ config, environment: { OVN_RUNDIR: directory }, ...options });
}

test.each<[string, boolean, string, boolean, DatabaseOptions?]>([
  ["one remote zone", true, AZ2, true],
  ["one remote zone and no socket", false, AZ2, false],
  ["one remote zone that is selected by name", false, AZ2, true, { zone: "az2" }],
  ["one added zone", false, "", true, { addedZones: [ADDED] }],
  ["the local zone", false, AZ1, true],
  ["no zone", false, "", true],
])("a configuration with %s can hide the local NB: %s", (_, isHidden, file, hasSocket, options = {}) => {
  expect(createResolver(file, hasSocket, options).findUnlistedLocalNb()).toEqual(
    isHidden ? expect.objectContaining({ remotes: expect.stringMatching(/ovnnb_db.sock$/) }) : null,
  );
});

test("a fallback that cannot be read leaves the local socket as the unlisted NB", () => {
  const findFallback = () => {
    throw new ProblemError("unreadable", { code: "invalid-config" });
  };
  expect(createResolver(AZ2, false, { findFallback }).findUnlistedLocalNb()?.remotes).toMatch(
    /ovnnb_db.sock$/,
  );
});

test.each([
  [AZ2, true, ["az2"]],
  ["", true, [null]],
  ["", false, []],
])("the file %j with a local socket (%s) results in the zones %j", (file, hasSocket, names) => {
  expect(
    createResolver(file, hasSocket)
      .resolveDeployment()
      .zones.map(({ name }) => name),
  ).toEqual(names);
});

test("a label is located in the file, or else in the list of zones", () => {
  const resolver = createResolver(IC + AZ2, false, { addedZones: [ADDED] });
  const { locateLabel } = resolver.resolveDeployment();
  expect(locateLabel?.("az2")).toMatch(/^the config file at .*config.toml:4$/);
  expect(locateLabel?.("az8")).toBe("the list of zones");
  expect(["az2", "az8", "az9"].map((label) => resolver.hasLabel(label))).toEqual([true, true, false]);
});
