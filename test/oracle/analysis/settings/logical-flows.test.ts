/** Sets each irrelevant setting on a real ovn-northd, and requires evidence if the logical flows change. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { beforeAll, describe, expect, test } from "vitest";
import {
  COLUMN_CLASSES,
  classifySetting,
  OPTION_CLASSES,
  splitNames,
} from "#core/schema/forwarding-settings";
import { sampleCases } from "#test/harness/combinations";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import { getSandboxRemotes } from "#test/harness/databases/names";
import type { Lab } from "#test/harness/lab/lab";
import { startLab } from "#test/harness/lab/releases";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { excludesZoneTraffic } from "./flow-matches.ts";
import { SETTINGS_DEPLOYMENT } from "./layout.ts";
import { parseSetting, SampleWriter } from "./sample-writer.ts";
import { SAMPLES } from "./samples.ts";

/** Zone az1, with the rows that the controller and the chassis would add. */
const ZONE_COMMANDS = [
  "az1 ls-add ts1",
  "az1 set Logical_Switch ts1 other_config:interconn-ts=ts1",
  "az1 lsp-add ts1 ts1-lr2",
  `az1 set Logical_Switch_Port ts1-lr2 type=remote 'addresses="02:00:01:02:01:01 169.254.1.2/24 fd99:1::2/64"'`,
  ...SETTINGS_DEPLOYMENT.steps.flat().filter((command) => command.startsWith("az1 ")),
  "az1 static-mac-binding-add lr1-ts1 169.254.1.9 02:00:09:09:09:09",
  "az1.sb chassis-add az1-gw1 geneve 192.0.2.1",
  // Otherwise, northd omits the flows that need a feature of ovn-controller.
  "az1.sb set Chassis az1-gw1 other_config:ct-no-masked-label=true other_config:ovn-ct-lb-related=true",
];
const MAC_BINDING_COMMAND = `az1.sb create MAC_Binding logical_port=lr1-ts1 ip=169.254.1.8 'mac="02:00:09:09:09:08"'
  datapath={az1.sb Datapath_Binding external_ids:name=lr1}`;
const LEARNED_ROUTE_COMMANDS = [
  "az1 set Logical_Router edge options:dynamic-routing=true",
  `az1.sb create Learned_Route ip_prefix=198.51.100.0/24 nexthop=10.1.4.10
    datapath={az1.sb Datapath_Binding external_ids:name=edge} logical_port={az1.sb Port_Binding logical_port=edge-inner}`,
];

function formatOption(table: string, key: string): string {
  return `nb.${table}.${table === "Logical_Switch" ? "other_config" : "options"}:${key}`;
}

function hasSample(name: string): boolean {
  return name.endsWith("*")
    ? Object.keys(SAMPLES).some((setting) => setting.startsWith(name.slice(0, -1)))
    : name in SAMPLES;
}

/** Lists the options that ovn-nb(5) of an unpacked release describes. */
function listDocumentedOptions(root: string): { table: string; key: string }[] {
  const page = gunzipSync(readFileSync(join(root, "usr/share/man/man5/ovn-nb.5.gz"))).toString();
  return page.split(/^\.SH "/m).flatMap((section) => {
    const table = /^(\w+) TABLE/.exec(section)?.[1] ?? "";
    const entries = section
      .replace(/\\f[BR]|\\/g, "")
      .matchAll(/^\.IP "(?:options|other_config) : ([^:]+):/gm);
    return [...entries].map(([, key = ""]) => ({ table, key }));
  });
}

/**
 * Lists the number and the action of an ECMP member separately, because ovn-northd can swap the numbers in an unchanged
 * group (test/ovn-behavior/ecmp-members-renumbered.sh). A lost number and a changed next hop remain differences.
 */
function splitEcmpMember(flow: string): string[] {
  const unnumbered = flow.replace(/(lr_in_ip_routing_ecmp.*reg8\[16\.\.31\] ==) \d+/, "$1 MEMBER");
  return unnumbered === flow ? [flow] : [unnumbered, flow.replace(/action=.*/, "action=MEMBER")];
}

/** Replaces the tunnel key of a flow's own output port, which ovn-northd allocates for each new binding. */
function replaceOutportKey(flow: string, tunnelKeys: ReadonlyMap<string, string>): string {
  const key = tunnelKeys.get(/outport == "(.*?)"/.exec(flow)?.[1] ?? "");
  return key === undefined ? flow : flow.replace(`ecmp_reply_port = ${key};`, "ecmp_reply_port = OUTPORT;");
}

/** Returns each logical flow with the name of its datapath, and the multicast groups, which ARP requests use. */
async function readFlows(lab: Lab): Promise<Set<string>> {
  await lab.waitForNorthd();
  const listRows = async (table: string, columns: string) =>
    (await lab.query(`az1.sb --format=csv --data=bare --no-headings --columns=${columns} list ${table}`))
      .trim()
      .split("\n")
      .map((line) => line.split(","));
  // A binding can be recreated with another UUID and tunnel key.
  const bindings = await listRows("Port_Binding", "_uuid,logical_port,tunnel_key");
  const names = new Map(bindings.map(([id, name]) => [id, name]));
  const tunnelKeys = new Map(bindings.map(([, name = "", key = ""]) => [name, key]));
  const sections = (await lab.query("az1.sb lflow-list")).split(/^Datapath: /m);
  const flows = sections.flatMap((section) => {
    const [header = "", ...lines] = section.trim().split("\n");
    return lines
      .map((line) => `${header.split(" ")[0]} ${replaceOutportKey(line.trim(), tunnelKeys)}`)
      .flatMap(splitEcmpMember);
  });
  const members = (await listRows("Multicast_Group", "name,ports")).flatMap(([group, ports = ""]) =>
    (ports.match(/\S+/g) ?? []).map((id) => `${group} contains ${names.get(id)}`),
  );
  return new Set([...flows, ...members]);
}

test("each irrelevant setting has a sample", () => {
  const names = [
    ...Object.entries(COLUMN_CLASSES).flatMap(([table, { irrelevant }]) =>
      splitNames(irrelevant).map((column) => `${table}.${column}`),
    ),
    ...Object.entries(OPTION_CLASSES).flatMap(([table, { irrelevant }]) =>
      splitNames(irrelevant).map((key) => formatOption(table, key)),
    ),
  ];
  expect(names.filter((name) => !hasSample(name))).toEqual([]);
});

test("each sample is for an irrelevant setting", () => {
  const others = Object.keys(SAMPLES).filter((name) => {
    const { database, table, column, key } = parseSetting(name);
    const classes = key === undefined ? COLUMN_CLASSES[`${database}.${table}`] : OPTION_CLASSES[table];
    return classifySetting(classes, key ?? column) !== "irrelevant";
  });
  expect(others).toEqual([]);
});

test.each([
  ['inport == "a" && (igmp || mldv1)', true],
  ["(ip4.mcast && udp) || nd_rs", true],
  ["ip4.mcast || ip6.mcast", false],
  ["ip4 && !ip4.mcast", false],
  ["ip4 && !(udp && ip4.mcast)", false],
  ["1", false],
])("match %s excludes traffic between zones: %s", (match, expected) => {
  expect(excludesZoneTraffic(match)).toBe(expected);
});

describe.each(selectReleases("23.03.1", "sid"))("OVN %s", (release) => {
  let lab: Lab;
  let writer: SampleWriter;
  let original: Set<string>;

  beforeAll(async () => {
    lab = await startLab(release, ["az1"]);
    const databases = new DatabaseClients(getSandboxRemotes(lab.sandbox));
    await lab.run(ZONE_COMMANDS);
    await lab.waitForNorthd();
    await lab.run([MAC_BINDING_COMMAND]);
    if (isAtLeast(release, "25.03")) await lab.run(LEARNED_ROUTE_COMMANDS);
    original = await readFlows(lab);
    writer = await SampleWriter.open(databases, "az1");
    return async () => {
      await databases.close();
      await lab.stop();
    };
  }, INSTALL_TIMEOUT_MS);

  // A system installation may have no manual pages.
  if (release !== "23.03.1")
    test("each documented option is classified, and has its own sample if it is irrelevant", () => {
      const options = listDocumentedOptions(ensureOvnRoot(release)).filter(
        ({ table }) => table in OPTION_CLASSES,
      );
      const missing = options.filter(({ table, key }) => {
        const kind = classifySetting(OPTION_CLASSES[table], key);
        return kind === undefined || (kind === "irrelevant" && !hasSample(formatOption(table, key)));
      });
      expect(options).toContainEqual({ table: "NB_Global", key: "ignore_lsp_down" });
      expect(missing).toEqual([]);
    });

  test("the layout has flows for NAT and for a load balancer", () => {
    expect([...original].join("\n")).toMatch(/ct_lb_mark\(backends=.*ct_snat/s);
  });

  test("the original flows have two unnumbered ECMP members and no tunnel key", () => {
    const flows = [...original];
    expect(flows.filter((flow) => flow.includes("== MEMBER"))).toHaveLength(2);
    expect(flows.filter((flow) => /ecmp_reply_port = \d/.test(flow))).toEqual([]);
  });

  test.each(sampleCases(Object.entries(SAMPLES)))(
    "%s changes no flow without evidence",
    async (name, { evidence }) => {
      if (!writer.supports(name)) return;
      expect(await writer.write(name), "the number of rows").toBeGreaterThan(0);
      const flows = await readFlows(lab);
      const changes = [
        ...[...original].filter((flow) => !flows.has(flow)).map((flow) => `- ${flow}`),
        ...[...flows].filter((flow) => !original.has(flow)).map((flow) => `+ ${flow}`),
      ];
      const isExcluded = (flow: string) =>
        excludesZoneTraffic(/match=\((.*?)\), action=/.exec(flow)?.[1] ?? "");
      if (evidence === "packets") return;
      expect(changes.filter((flow) => evidence !== "matches" || !isExcluded(flow))).toEqual([]);
    },
  );
});
