// Follows the links of exported pages, and checks how the pages show awkward names and faults.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Core } from "cytoscape";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { Topology } from "#analysis/topology/model";
import type { PlatformName } from "#sandbox/layouts/index";
import { PLATFORM_LAYOUTS } from "#sandbox/layouts/index";
import { sampleCases } from "#test/harness/combinations";
import { joinCtlCommands } from "#test/harness/command-line";
import { startExampleSandbox } from "#test/harness/icctl/example-sandbox";
import { shareTenants } from "#test/harness/icctl/tenants";
import { createTempDirectory, OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { openTopology, startBrowser } from "#test/harness/web/browser";

const LAPTOP = { width: 1280, height: 720 };
const PHONE = { width: 390, height: 844 };

let browser: Browser;
beforeAll(async () => {
  browser = await startBrowser();
});
afterAll(() => browser.close());

async function runTopology(env: NodeJS.ProcessEnv, ...args: string[]): Promise<string> {
  const { stdout, status } = await runProgram([...OVN_IC_COMMAND, "topology", ...args], env);
  expect(status).toBe(0);
  return stdout;
}

/** Opens an exported page. An error in its script fails the test. */
async function openPage(html: string, hash = "", viewport = LAPTOP): Promise<Page> {
  const file = join(createTempDirectory(), "topology.html");
  writeFileSync(file, html);
  const page = await browser.newPage({ viewport, permissions: ["clipboard-read", "clipboard-write"] });
  const errors: Error[] = [];
  page.on("pageerror", (error) => errors.push(error));
  onTestFinished(async () => {
    await page.close();
    expect(errors).toEqual([]);
  });
  await openTopology(page, file, hash);
  return page;
}

/** Follows each link of each view, including those in diagrams. Returns the URL fragments of the views. */
async function followAllLinks(html: string): Promise<string[]> {
  const page = await openPage(html, "#/");
  const { visited, deadEnds } = await page.evaluate(async () => {
    const origins = new Map([["#/", ""]]);
    const deadEnds: string[] = [];
    for (const [hash, origin] of origins) {
      if (hash !== location.hash)
        await new Promise((resolve) => {
          addEventListener("hashchange", resolve, { once: true });
          location.hash = hash;
        });
      const kind = document.querySelector(".breadcrumbs > span")?.textContent;
      // An invalid fragment opens the overview, which has no link in its breadcrumbs.
      if (kind === "Not found" || (hash !== "#/" && document.querySelector(".breadcrumbs a") === null))
        deadEnds.push(`${origin} -> ${hash}`);
      for (const more of document.querySelectorAll<HTMLElement>("button.more")) more.click();
      const diagram = document.querySelector<Element & { _cyreg: { cy: Core } }>(".canvas")?._cyreg.cy;
      const targets = [
        ...[...document.querySelectorAll<HTMLAnchorElement>('a[href^="#/"]')].map((link) => link.hash),
        ...(diagram?.nodes().map((node) => String(node.data("hash"))) ?? []),
      ];
      for (const target of targets) if (!origins.has(target)) origins.set(target, hash);
    }
    return { visited: [...origins.keys()], deadEnds };
  });
  expect(deadEnds).toEqual([]);
  return visited;
}

/** Returns the texts of the SVG form of the view's diagram. */
function listDiagramLabels(page: Page): Promise<string[]> {
  return page.evaluate(() => {
    dispatchEvent(new Event("beforeprint"));
    const labels = [...document.querySelectorAll(".print text")].map((text) => text.textContent ?? "");
    dispatchEvent(new Event("afterprint"));
    return labels;
  });
}

test.each(sampleCases([undefined, ...(Object.keys(PLATFORM_LAYOUTS) as PlatformName[])]))(
  "every link of the example layout %s opens a view",
  async (platform) => {
    const visited = await followAllLinks(
      await runTopology(await startExampleSandbox(platform), "--format=html"),
    );
    const views = new Set(visited.map((hash) => hash.split("/")[1]));
    expect([...views]).toEqual(expect.arrayContaining(["zone", "switch", "router", "route", "findings"]));
  },
);

describe("tenants with a transit router, an inner router, awkward names and a fault", () => {
  const LONG_SWITCH = "customer-production-europe-west-payments-backend-database-replica-01";
  const LONG_GATEWAY = "az1-gateway-in-the-second-rack-of-the-northern-hall-07";
  const SPACED_PORT = "two  spaces";
  const ESCAPE_SWITCH = String.raw`a\Nb\\c`;

  const getTenants = shareTenants({ tenants: 3, ovnRoot: ensureOvnRoot("sid") });
  let env: NodeJS.ProcessEnv;
  let html: string;

  beforeAll(async () => {
    const sandbox = await getTenants();
    env = { ...process.env, ...sandbox.env };
    const connect = (ls: string, port: string) =>
      `lsp-add ${ls} to-${port} -- set Logical_Switch_Port to-${port} type=router addresses=router options:router-port=${port}`;
    await sandbox.run("ovn-ic-nbctl", [
      ...joinCtlCommands(
        "tr-add tr1",
        ...[1, 2].map(
          (n) => `trp-add tr1 tr1-az${n} 0a:00:00:00:7${n}:01 10.7${n}.0.1/24 chassis=az${n}-gw1`,
        ),
        `ts-add ${LONG_SWITCH}`,
      ),
      ...["--", "ts-add", ESCAPE_SWITCH],
    ]);
    for (const n of [1, 2]) {
      const run = (...commands: string[]) => sandbox.run("ovn-nbctl", joinCtlCommands(...commands), `az${n}`);
      await run(`wait-until Logical_Router_Port tr1-az${n}`, `wait-until Logical_Switch ${LONG_SWITCH}`);
      await run(
        "ls-add behind-tr1",
        connect("behind-tr1", `tr1-az${n}`),
        // The router "inner" reaches the other zone through vpc-t1.
        "lr-add inner",
        `lrp-add inner inner-up 0a:00:00:00:8${n}:01 10.${n}.0.254/24`,
        connect("net-t1", "inner-up"),
        `lrp-add inner inner-down 0a:00:00:00:8${n}:02 10.8${n}.0.1/24`,
        "ls-add behind-inner",
        connect("behind-inner", "inner-down"),
        `lr-route-add inner 0.0.0.0/0 10.${n}.0.1`,
        `lr-route-add vpc-t1 10.8${n}.0.0/24 10.${n}.0.254`,
        // A standby that is not an IC gateway gives each port a warning.
        ...[1, 2, 3].map((t) => `lrp-set-gateway-chassis lrp-vpc-t${t}-ts-t${t} az${n}-hv 0`),
        "lr-add long",
        // vpc-t3 gets the name of another tenant's router, which has the same network.
        ...(n === 1 ? ["set Logical_Router vpc-t3 name=vpc-t2"] : []),
        `lrp-add long long-up 0a:00:00:00:9${n}:01 169.254.9.${n}/24`,
        `lrp-set-gateway-chassis long-up ${n === 1 ? LONG_GATEWAY : "az2-gw1"}`,
        `lsp-add ${LONG_SWITCH} long-az${n}`,
        `set Logical_Switch_Port long-az${n} type=router addresses=router options:router-port=long-up`,
      );
    }
    await sandbox.run(
      "ovn-sbctl",
      joinCtlCommands("wait-until Port_Binding cr-long-up", `chassis-add ${LONG_GATEWAY} geneve 192.0.2.77`),
      "az1",
    );
    await sandbox.run("ovn-sbctl", ["lsp-bind", "cr-long-up", LONG_GATEWAY], "az1");
    await sandbox.run("ovn-nbctl", ["lrp-set-enabled", "lrp-vpc-t2-ts-t2", "disabled"], "az2");
    await sandbox.run(
      "ovn-nbctl",
      [
        ...["lrp-add", "long", SPACED_PORT, "0a:00:00:00:92:02", "169.254.8.2/24"],
        ...["--", "lrp-set-enabled", SPACED_PORT, "disabled"],
        ...["--", "lrp-set-gateway-chassis", SPACED_PORT, "az2-gw1"],
        ...["--", "lsp-add", ESCAPE_SWITCH, "spaced", "--", "lsp-set-type", "spaced", "router"],
        ...["--", "lsp-set-addresses", "spaced", "router"],
        ...["--", "lsp-set-options", "spaced", `router-port=${SPACED_PORT}`],
      ],
      "az2",
    );
    await waitUntil(async () => {
      const { transits }: Topology = JSON.parse(await runTopology(env, "--json"));
      const ports = transits.flatMap((transit) => transit.ports);
      return ports.length === 11 && ports.some(({ gateway }) => gateway === LONG_GATEWAY);
    }, "IC-SB has the new ports");
    for (const zone of sandbox.azs.keys()) await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], zone);
    html = await runTopology(env, "--format=html");
  }, 2 * WAIT_TIMEOUT_MS);

  test("every link opens a view", async () => {
    expect(await followAllLinks(html)).toEqual(
      expect.arrayContaining(["#/router/az1/inner", "#/router/az1/tr1", "#/transit-router/tr1"]),
    );
  });

  test.each(["--switch=ts-t1", "--zone=az2"])(
    "every link of an export with %s opens a view",
    async (option) => {
      expect(await followAllLinks(await runTopology(env, "--format=html", option))).toContain(
        "#/switch/ts-t1",
      );
    },
  );

  test.each([
    ["inner", "ts-t1", "10.81.0.0/24"],
    ["tr1", "tr1", "10.71.0.0/24"],
  ])("the view of router %s links to %s and lists its paths", async (router, transit, network) => {
    const page = await openPage(html, `#/router/az1/${router}`);
    expect(await page.locator(".facts a").allTextContents()).toEqual([transit]);
    expect(await page.getByRole("table", { name: "Paths" }).textContent()).toContain(network);
  });

  test("two routers with the same name have their own views, to which the name leads", async () => {
    const page = await openPage(html, "#/router/az1/vpc-t2");
    const links = page.getByRole("table", { name: "Routers" }).getByRole("link");
    const hashes = await links.evaluateAll((all) => all.map((link) => link.getAttribute("href") ?? ""));
    const views = await Promise.all(
      hashes.map(async (hash) => {
        const view = await openPage(html, hash);
        const list = (column: string) => view.locator(`[data-title="${column}"]`).allTextContents();
        const transits = await view.locator('main a[href^="#/switch/"]').allTextContents();
        const ownLinks = await view
          .getByRole("table", { name: "Paths" })
          .locator(`a[href="${hash}"]`)
          .count();
        return [...new Set(transits), ...(await list("Verdict")), ownLinks].join(" ");
      }),
    );
    expect(views.sort()).toEqual(["ts-t2 broken broken 2", "ts-t3 reachable reachable 2"]);
    await page.getByRole("combobox").fill("az1/vpc-t2");
    await expect
      .poll(() => page.getByRole("option", { name: /vpc-t2 \(\w{8}\)/ }).count(), {
        timeout: WAIT_TIMEOUT_MS,
      })
      .toBe(2);
    const mermaid = await runTopology(env, "--format=mermaid");
    expect(mermaid.match(/\["vpc-t2/g)).toHaveLength(3);
  });

  test("copied commands and names keep consecutive spaces", async () => {
    const page = await openPage(html, "#/router/az2/long");
    const copy = async () => {
      await page.keyboard.press("Control+C");
      return page.evaluate(() => navigator.clipboard.readText());
    };
    await page.locator(".command code", { hasText: "lrp-set-enabled" }).first().click();
    expect(await copy()).toBe(`ovn-nbctl --db=<REMOTE> lrp-set-enabled '${SPACED_PORT}' enabled  # in az2`);
    await page.keyboard.press("Control+A");
    expect(await copy()).not.toContain("two spaces");
  });

  test.each([LAPTOP, PHONE])(
    "diagrams shorten the middle of a name and keep the state at $width pixels",
    async (size) => {
      for (const hash of ["#/", `#/switch/${LONG_SWITCH}`]) {
        const labels = await listDiagramLabels(await openPage(html, hash, size));
        expect(labels).toContainEqual(expect.stringMatching(/^cus.*….*-01 \((failed|degraded|unknown)\)$/));
        if (hash !== "#/") expect(labels).toContainEqual(expect.stringMatching(/^active az1.*….*-07$/));
      }
    },
  );

  test("the matrix shortens the middle of a name, and clips no label", async () => {
    const page = await openPage(html);
    const row = page.locator(".matrix tbody tr", { has: page.getByTitle(LONG_SWITCH, { exact: true }) });
    expect(await row.locator("th a").textContent()).toMatch(/^cus.*….*-01$/);
    expect(await row.locator(".active").textContent()).toMatch(/^active a.*….*7$/);
    const clipped = await page
      .locator(".matrix *")
      .evaluateAll((all) =>
        all
          .filter((element) => element.matches("span") && element.scrollWidth > element.clientWidth)
          .map((element) => element.textContent),
      );
    expect(clipped).toEqual([]);
  });

  test("a table hides the middle of a long name, but the user copies all of it", async () => {
    const page = await openPage(html, "#/zone/az1");
    const getWidth = async (name: string) =>
      (await page.getByRole("table", { name: "Ports" }).locator(`a[href$="${name}"]`).boundingBox())?.width ??
      NaN;
    expect((await getWidth(LONG_SWITCH)) / (await getWidth("ts-t1"))).toBeLessThan(LONG_SWITCH.length / 7);
    await page.getByRole("table", { name: "Ports" }).getByTitle(LONG_SWITCH, { exact: true }).selectText();
    await page.keyboard.press("Control+C");
    expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(LONG_SWITCH);
  });

  test("only the broken cell of the tenants is red, although each cell has a warning", async () => {
    const page = await openPage(html);
    const danger = await page
      .locator(".matrix .state .failed")
      .first()
      .evaluate((icon) => getComputedStyle(icon).color);
    const cells = page.locator(".matrix tr", { hasText: /ts-t\d/ }).locator(".port");
    expect(await cells.filter({ has: page.locator(".badge") }).count()).toBe(6);
    const red = cells.filter({ has: page.locator(`.mark [stroke="${danger}"]`) });
    expect(await red.evaluateAll((all) => all.map((cell) => cell.getAttribute("href")))).toEqual([
      expect.stringMatching(/^#\/router\/az2\//),
    ]);
  });

  test("--format=svg colors and labels a failed switch, and keeps backslashes", async () => {
    const nodes = (await runTopology(env, "--format=svg")).replaceAll("&#45;", "-").split('class="node"');
    const getFill = (label: string) =>
      nodes.find((node) => node.includes(`>${label}`))?.match(/fill="(#\w+)"/)?.[1];
    const fills = [getFill("ts-t2 (failed)<"), getFill("ts-t3")];
    expect(fills).not.toContain(undefined);
    expect(fills[0]).not.toBe(fills[1]);
    expect(nodes.join()).toContain(`>${ESCAPE_SWITCH}`);
  });

  test.each(["dot", "mermaid"])(
    "--format=%s marks a failed switch and shortens the middle of a name",
    async (format) => {
      const text = (await runTopology(env, `--format=${format}`)).replace(/#(\d+);/g, (_, code) =>
        String.fromCodePoint(Number(code)),
      );
      const id = /(t\d+)\W+(?:label=<)?ts-t2 \(failed\)/.exec(text)?.[1];
      expect(text).toMatch(new RegExp(` ${id} .*#b3321f`));
      expect(text).toMatch(/customer-[\w-]+…[\w-]+-01 \(\w+\)/);
    },
  );

  // This test comes last, because it leaves the server stopped.
  test("every link opens a view while a zone's NB is down", async () => {
    await (await getTenants()).processes.get("az2/nb")?.stop();
    const { stdout, status } = await runProgram([...OVN_IC_COMMAND, "topology", "--format=html"], env);
    expect(status).toBe(1);
    expect(await followAllLinks(stdout)).toContainEqual(
      expect.stringMatching(/^#\/router\/az2\/[\da-f-]{36}$/),
    );
  });
});
