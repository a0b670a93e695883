// `ovn-ic topology` on real servers, in all formats: live and from a file.
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { parseJsonOutput } from "#test/harness/json-output";
import type { ProgramResult } from "#test/harness/programs/ic-daemon";
import { OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { DEMO_ZONES } from "#test/harness/zones/demo-fleet";
import { useDemoFleet } from "#test/harness/zones/shared-demo-fleet";

const demoFleet = useDemoFleet();

const runTopology = (...args: string[]): Promise<ProgramResult> =>
  runProgram([...OVN_IC_COMMAND, "topology", ...args], { ...process.env, ...demoFleet.sandbox.env });
const runTopologyFromSnapshot = (...args: string[]): Promise<ProgramResult> =>
  runProgram([...OVN_IC_COMMAND, "topology", "--from", demoFleet.snapshot, ...args], {
    PATH: process.env["PATH"],
  });

describe("six zones on five transit switches", () => {
  it.each(["tree", "dot", "mermaid", "svg", "html"])(
    "%s: live and from a file it is the same",
    async (format) => {
      const live = await runTopology("--format", format);
      expect(live).toMatchObject({ status: 0, stderr: "" });
      // The page says when it was read.
      const withoutData = (text: string) => text.replace(/(octet-stream">)[^<]*/, "$1");
      expect(withoutData((await runTopologyFromSnapshot("--format", format)).stdout)).toBe(
        withoutData(live.stdout),
      );
    },
  );

  it("json is what its schema says, compared with an earlier snapshot as well", async () => {
    const { stdout } = await runTopologyFromSnapshot("--format=json");
    expect(parseJsonOutput(stdout)).toMatchObject({ command: "topology", unavailable: [] });
    const compared = parseJsonOutput(
      (await runTopologyFromSnapshot("--format=json", "--compare", demoFleet.snapshot)).stdout,
    );
    expect(compared).toMatchObject({ changes: { differences: [], unknown: [] } });
  });

  it("the tree names each port once, and what is wrong with it", async () => {
    const { stdout } = await runTopologyFromSnapshot();
    expect(stdout).toMatch(/^6 zones, 5 transit switches, 16 ports, 64 advertised routes\.$/m);
    expect(stdout).toMatch(/^├─ mad1 {2}edge {2}169\.254\.103\.4\/24 .* NO GATEWAY .* IC0403$/m);
    expect(stdout.match(/^[├└]─ /gm)).toHaveLength(16);
    expect(stdout).toContain("Next: ovn-ic doctor\n");
  });

  it("a part of it: by zone, by transit switch; what there isn't is a mistake", async () => {
    const { stdout } = await runTopologyFromSnapshot("--zone", "fra1", "--switch", "payments,voice");
    expect(stdout.match(/^\w+ {2}key \d+$/gm)).toEqual([expect.stringMatching(/^payments /)]);
    expect(await runTopologyFromSnapshot("--zone", "rom1")).toMatchObject({
      status: 1,
      stdout: "",
      stderr: expect.stringMatching(/^ovn-icctl topology: unknown zone "rom1"\nhint: expected one of ams1, /),
    });
    expect((await runTopologyFromSnapshot("--compare", demoFleet.snapshot)).stderr).toMatch(
      /--compare requires --format html or json/,
    );
  });

  it("the picture has all zones and transit switches as texts", async () => {
    const { stdout } = await runTopologyFromSnapshot("--format=svg");
    const texts = [...stdout.matchAll(/<text [^>]*>([^<]*)</g)].map(([, text]) => text);
    expect(texts).toEqual(
      expect.arrayContaining([...DEMO_ZONES.map((city) => `${city} / edge`), "backbone"]),
    );
  });
});

describe("names that were made to do harm", () => {
  const name = `"];x[label="<script>alert(1)</script>\\`;
  const file = () => join(demoFleet.directory, "hostile.snap");

  beforeAll(async () => {
    await demoFleet.sandbox.run("ovn-ic-nbctl", ["ts-add", name]);
    const { status } = await runProgram([...OVN_IC_COMMAND, "snapshot", "save", file()], {
      ...process.env,
      ...demoFleet.sandbox.env,
    });
    expect(status).toBe(0);
    await demoFleet.sandbox.run("ovn-ic-nbctl", ["ts-del", name]);
  });

  it("stay names in each format", async () => {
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
    // Graphviz reads the graph, and has one node more, not two.
    const nodes = (svg: string) => svg.match(/class="node"/g)?.length;
    expect(nodes(await show("svg"))).toBe(
      (nodes((await runTopologyFromSnapshot("--format=svg")).stdout) ?? 0) + 1,
    );
    expect(await show("svg")).not.toContain("<script");
    expect(await show("mermaid")).not.toContain("<script");
    expect((await show("html")).match(/<script/g)).toHaveLength(2);
  });
});

it("without the global databases it tells so, and ends with 1", async () => {
  const nowhere = "unix:/nonexistent.sock";
  const ended = await runProgram(
    [...OVN_IC_COMMAND, "topology", "--ic-nb-db", nowhere, "--ic-sb-db", nowhere],
    {
      PATH: process.env["PATH"],
    },
  );
  expect(ended.status).toBe(1);
  expect(ended.stdout).toMatch(/^Not all of the global databases could be read\.$/m);
  expect(ended.stderr).toMatch(/^ovn-icctl topology: cannot read the IC databases: .*nonexistent\.sock/m);
});
