import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import type { ZonePairPaths } from "#analysis/paths/summary";
import { DEMO_ZONES } from "#test/harness/icctl/demo-deployment";
import { useDemoDeployment } from "#test/harness/icctl/shared-demo-deployment";
import { parseJsonOutput } from "#test/harness/json-output";
import type { ProgramResult } from "#test/harness/programs/ic-daemon";
import { OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { omitSourceOption } from "#test/harness/programs/source-option";

const demoDeployment = useDemoDeployment();

const runTopology = (...args: string[]): Promise<ProgramResult> =>
  runProgram([...OVN_IC_COMMAND, "topology", ...args], { ...process.env, ...demoDeployment.sandbox.env });
const runTopologyFromSnapshot = (...args: string[]): Promise<ProgramResult> =>
  runProgram([...OVN_IC_COMMAND, "topology", "--from", demoDeployment.snapshot, ...args], {
    PATH: process.env["PATH"],
  });

describe("six zones on five transit switches", () => {
  it.each(["tree", "dot", "mermaid", "svg", "html"])(
    "%s: output is the same for live databases and a snapshot",
    async (format) => {
      const live = await runTopology("--format", format);
      expect(live).toMatchObject({ status: 0, stderr: "" });
      // The HTML output includes the time at which the databases were read.
      const withoutData = (text: string) => omitSourceOption(text).replace(/(octet-stream">)[^<]*/, "$1");
      expect(withoutData((await runTopologyFromSnapshot("--format", format)).stdout)).toBe(
        withoutData(live.stdout),
      );
    },
  );

  it("JSON output matches its schema", async () => {
    const { stdout } = await runTopologyFromSnapshot("--json");
    expect(parseJsonOutput(stdout)).toMatchObject({ command: "topology", unavailable: [] });
  });

  it("the tree lists each port once with its findings", async () => {
    const { stdout } = await runTopologyFromSnapshot();
    expect(stdout).toMatch(/^6 zones, 5 transit switches, 16 ports, 64 advertised routes\.$/m);
    expect(stdout).toMatch(
      /^├─ mad1 {2}edge {2}169\.254\.103\.4\/24 fd00:103::4\/64 +no active gateway +no standby .* IC0403$/m,
    );
    expect(stdout).toMatch(/^├─ ams1 {2}edge {2}169\.254\.101\.1\/24 .* active ams1-gw2 +standby ams1-gw1 /m);
    expect(stdout.match(/^[├└]─ /gm)).toHaveLength(16);
    expect(stdout).toContain(`Next: ovn-icctl doctor --from=${demoDeployment.snapshot}\n`);
  });

  it.each(["dot", "mermaid", "svg"])(
    "%s: shows both address families and the gateways, but no tunnel keys",
    async (format) => {
      const text = (await runTopologyFromSnapshot("--format", format)).stdout.replaceAll("&#45;", "-");
      for (const label of [
        "169.254.101.1/24",
        "fd00:101::1/64",
        "active ams1-gw2",
        "standby ams1-gw1",
        "no active gateway",
      ])
        expect(text).toContain(label);
      expect(text).not.toMatch(/key \d/);
    },
  );

  it("reachability --zone keeps exactly the paths that start or end in the zone", async () => {
    const listPairs = async (...args: string[]): Promise<ZonePairPaths[]> => {
      const words = ["reachability", "--json", "--from", demoDeployment.snapshot, ...args];
      return JSON.parse((await runProgram([...OVN_IC_COMMAND, ...words], process.env)).stdout).zonePairs;
    };
    const expected = (await listPairs()).filter(({ from, to }) => from === "fra1" || to === "fra1");
    expect(expected).not.toEqual([]);
    expect(await listPairs("--zone=fra1")).toEqual(expected);
  });

  it("filters by zone or routing domain and rejects unknown names", async () => {
    const { stdout } = await runTopologyFromSnapshot("--zone", "fra1", "--switch", "payments,voice");
    // The routers connect all five switches to one routing domain, and fra1 is attached to three of them.
    expect(stdout.match(/^\w+ {2}\w+$/gm)).toEqual([
      "backbone  FAILED",
      "payments  unknown",
      "storage  unknown",
    ]);
    expect(await runTopologyFromSnapshot("--zone", "rom1")).toMatchObject({
      status: 1,
      stdout: "",
      stderr: expect.stringMatching(/^ovn-icctl topology: unknown zone "rom1"\nhint: expected one of ams1, /),
    });
  });

  it("the image has a label for every zone and transit switch", async () => {
    const { stdout } = await runTopologyFromSnapshot("--format=svg");
    const texts = [...stdout.matchAll(/<text [^>]*>([^<]*)</g)].map(([, text]) => text);
    expect(texts).toEqual(
      expect.arrayContaining([...DEMO_ZONES.map((city) => `${city} / edge`), "backbone (failed)"]),
    );
  });
});

describe("malicious names", () => {
  const name = `"];x[label="<script>alert(1)</script>\\`;
  const file = () => join(demoDeployment.directory, "hostile.snap");

  beforeAll(async () => {
    await demoDeployment.sandbox.run("ovn-ic-nbctl", ["ts-add", name]);
    const { status } = await runProgram([...OVN_IC_COMMAND, "snapshot", "save", file()], {
      ...process.env,
      ...demoDeployment.sandbox.env,
    });
    expect(status).toBe(0);
    await demoDeployment.sandbox.run("ovn-ic-nbctl", ["ts-del", name]);
  });

  it("are escaped in every format", async () => {
    const show = async (format: string) => {
      const { stdout, status } = await runProgram([
        ...OVN_IC_COMMAND,
        "topology",
        "--from",
        file(),
        "--format",
        format,
      ]);
      expect(status).toBe(0);
      return stdout;
    };
    // Graphviz must parse the name as a single node.
    const nodes = (svg: string) => svg.match(/class="node"/g)?.length;
    expect(nodes(await show("svg"))).toBe(
      (nodes((await runTopologyFromSnapshot("--format=svg")).stdout) ?? 0) + 1,
    );
    expect(await show("svg")).not.toContain("<script");
    expect(await show("mermaid")).not.toContain("<script");
    expect((await show("html")).match(/<script/g)).toHaveLength(2);
  });
});

it("exits 1 with an error if the IC databases are unreachable", async () => {
  const nowhere = "unix:/nonexistent.sock";
  const ended = await runProgram(
    [...OVN_IC_COMMAND, "topology", "--ic-nb-db", nowhere, "--ic-sb-db", nowhere],
    {
      PATH: process.env["PATH"],
    },
  );
  expect(ended.status).toBe(1);
  expect(ended.stdout).toMatch(/^Topology incomplete: cannot read the IC databases\.$/m);
  expect(ended.stderr).toMatch(/^ovn-icctl topology: cannot read IC-[NS]B.*nonexistent\.sock/m);
});
