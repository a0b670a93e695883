// Browser tests for the page that `ovn-icctl topology --format html` generates.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, test } from "vitest";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { useDemoDeployment } from "#test/harness/icctl/shared-demo-deployment";
import { OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { listAccessibilityViolations, startBrowser } from "#test/harness/web/browser";

const demoDeployment = useDemoDeployment();
const file = () => join(demoDeployment.directory, "topology.html");
let browser: Browser;

beforeAll(async () => {
  const env = { ...process.env, ...demoDeployment.sandbox.env };
  const { stdout, status } = await runProgram([...OVN_IC_COMMAND, "topology", "--format=html"], env);
  expect(status).toBe(0);
  writeFileSync(file(), stdout);
  browser = await startBrowser();
}, 2 * WAIT_TIMEOUT_MS);
afterAll(() => browser.close());

/** Opens a view. Page errors, console messages and network requests fail the test. */
async function openView(hash = "", options: BrowserContextOptions = {}, path = file()): Promise<Page> {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ...options });
  const page = await context.newPage();
  const complaints: string[] = [];
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("console", (message) => complaints.push(message.text()));
  page.on("request", (request) => {
    if (!request.url().startsWith("file:") && !/^(?:data|blob):/.test(request.url()))
      complaints.push(request.url());
  });
  onTestFinished(async () => {
    await context.close();
    expect(complaints).toEqual([]);
  });
  await page.goto(`${pathToFileURL(path)}${hash}`);
  await page.locator("h1").waitFor();
  return page;
}

/** Navigates to a view and waits until it is rendered. */
async function navigate(page: Page, hash: string): Promise<void> {
  await page.evaluate(async (to) => {
    if (location.hash === to) return;
    // The page registered its hashchange listener first, so the view is already rendered when the test's
    // listener runs.
    const heard = new Promise((resolve) => addEventListener("hashchange", resolve, { once: true }));
    location.hash = to;
    await heard;
  }, hash);
}

const title = (page: Page) => page.locator("h1").textContent();
const waitForTitle = (page: Page, text: string) => page.locator("h1", { hasText: text }).waitFor();

const VIEWS = [
  "",
  "#/zone/mad1",
  "#/switch/backbone",
  "#/router/sto1/edge",
  "#/route/10.6.16.0%2F24",
  "#/findings",
  "#/zone/nowhere",
];

test("shows all zones and transit switches without network requests", async () => {
  const page = await openView();
  // No controller is running in the demo deployment.
  expect(await title(page)).toBe("All 6 zones have failed; 28 paths are partly broken");
  expect(await page.locator(".facts").textContent()).toMatch(/^6 zones on 5 transit switches/);
  expect(await page.locator(".notice[data-state=exported] time").textContent()).toMatch(/ UTC$/);
  expect(await page.locator(".matrix a.port").count()).toBe(16);
  const policy = await page.locator("meta[http-equiv]").getAttribute("content");
  expect(policy).toContain("default-src 'none'");
  expect(policy).not.toMatch(/unsafe|http|\*/);
});

test("blocks remote images and HTML injection with its content security policy", async () => {
  const page = await openView();
  // From here on, console messages and requests do not fail the test, because the test violates the Content
  // Security Policy on purpose.
  for (const event of ["console", "request"] as const) page.removeAllListeners(event);
  const refused = await page.evaluate(
    () =>
      new Promise((resolve) => {
        const found: string[] = [];
        document.addEventListener("securitypolicyviolation", ({ effectiveDirective }) => {
          found.push(effectiveDirective);
          if (found.length === 2) resolve(found.sort());
        });
        const image = new Image();
        image.src = "http://127.0.0.1:9/";
        try {
          document.body.innerHTML = "<b>text</b>";
        } catch {
          // Trusted Types reject the assignment.
        }
      }),
  );
  expect(refused).toEqual(["img-src", "require-trusted-types-for"]);
});

describe("search", () => {
  it("finds the longest prefix for an address and opens it at a shareable URL", async () => {
    const page = await openView();
    await page.keyboard.press("/");
    await page.keyboard.type("10.6.16.9");
    await expect(page.getByRole("option").first().textContent()).resolves.toContain("10.6.16.0/24");
    await page.keyboard.press("Enter");
    await waitForTitle(page, "10.6.16.0/24");
    const again = await openView(new URL(page.url()).hash);
    expect(await title(again)).toBe("10.6.16.0/24");
  });

  it("finds a gateway and opens its zone", async () => {
    const page = await openView();
    await page.getByRole("combobox").fill("mad1-gw2");
    expect(await page.getByRole("option").first().textContent()).toContain("gateway");
    await page.keyboard.press("Enter");
    await page
      .getByRole("table", { name: "Gateways" })
      .getByRole("rowheader", { name: "mad1-gw2" })
      .waitFor();
  });

  it("matches substrings, selects with the arrow keys and reports no match", async () => {
    const page = await openView();
    const box = page.getByRole("combobox");
    await box.fill("ack");
    expect(await page.getByRole("option").allTextContents()).toEqual(
      expect.arrayContaining([expect.stringContaining("backbone"), expect.stringContaining("backup")]),
    );
    const second = await page.getByRole("option").nth(1).locator(".name").textContent();
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Enter");
    await waitForTitle(page, second ?? "");
    await box.fill("atlantis");
    expect(await page.getByRole("option").count()).toBe(0);
    expect(await page.getByRole("search").textContent()).toMatch(/^No name matches/);
  });
});

test("navigates to a zone, a transit switch and a router, and back up with Escape", async () => {
  const page = await openView();
  await page.locator(".matrix").getByRole("link", { name: "lon1", exact: true }).click();
  await waitForTitle(page, "lon1");
  const picture = page.locator(".canvas");
  const { width = 0, height = 0 } = (await picture.boundingBox()) ?? {};
  // lon1 has three transit switches, so the middle switch is at the center of the diagram.
  await picture.click({ position: { x: width / 2, y: height / 2 } });
  await page.locator(".breadcrumbs").getByText("Transit switch", { exact: true }).waitFor();
  await page.getByRole("link", { name: "edge", exact: true }).first().click();
  await page.getByText("Router", { exact: true }).first().waitFor();
  await page.keyboard.press("Escape");
  await page.getByText("Availability zone", { exact: true }).waitFor();
  await page.keyboard.press("Escape");
  await waitForTitle(page, "6 zones");
});

test("shows which routers can reach a prefix and which rule rejects the route", async () => {
  const page = await openView("#/route/10.6.16.0%2F24");
  const rowOf = (name: string) => page.getByRole("row", { name }).first().textContent();
  expect(await rowOf("mad1 / edge")).toMatch(/blocked.*no route/);
  expect(await rowOf("fra1 / edge")).toContain("reachable");
  const stop = page.locator(".rule-evaluation .rejected").first();
  expect(await stop.locator(".command").textContent()).toMatch(/^Run in zone mad1:ovn-nbctl /);
  expect(await page.locator(".rule-evaluation .passed").first().textContent()).toMatch(
    /^Rules that do not reject the route: .*default-route/,
  );
  expect(await stop.textContent()).toContain("ic-route-denylist=10.6.0.0/16");
  expect(await stop.locator("code").last().textContent()).toMatch(
    /^ovn-nbctl --db=<REMOTE> remove NB_Global .* # in mad1$/,
  );
  // The diagram also marks the missing route.
  expect(await page.locator(".legend").textContent()).toContain("blocked or not connected");
});

test("the overview counts the verdicts for each pair of zones", async () => {
  const matrix = (await openView()).getByRole("table", { name: "Paths by zone" });
  const getCell = (from: string, to: string) =>
    matrix.getByRole("row", { name: from }).last().locator(`[data-title="To ${to}"]`).textContent();
  expect(await getCell("ams1", "fra1")).toBe("7 reachable");
  expect(await getCell("mad1", "sto1")).toBe("3 reachable4 blocked");
  // One of the two transit switches between these zones has no gateway in mad1.
  expect(await getCell("lon1", "mad1")).toBe("7 partly broken");
});

test.each(["", "#/switch/backbone", "#/route/10.6.16.0%2F24"])(
  "saves the diagram of %s as SVG without overlapping labels",
  async (hash) => {
    const page = await openView(hash);
    const saved = page.waitForEvent("download");
    await page.getByRole("button", { name: "Save diagram as SVG" }).click();
    const path = join(demoDeployment.directory, `${VIEWS.indexOf(hash)}.svg`);
    await (await saved).saveAs(path);
    await page.goto(pathToFileURL(path).href);
    const boxes = await page.evaluate(() =>
      [...document.querySelectorAll("text")].map((text) => {
        const { left, right, top, bottom } = text.getBoundingClientRect();
        return { text: text.textContent, left, right, top: top + 2, bottom: bottom - 2 };
      }),
    );
    expect(boxes.map(({ text }) => text)).toEqual(expect.arrayContaining(["ams1", "backbone (failed)"]));
    const overlaps = boxes.flatMap((box, i) =>
      boxes
        .slice(i + 1)
        .filter(
          (other) =>
            box.left < other.right &&
            other.left < box.right &&
            box.top < other.bottom &&
            other.top < box.bottom,
        )
        .map((other) => `${box.text} ${other.text}`),
    );
    expect(overlaps).toEqual([]);
  },
);

test("follows the system color scheme until the user toggles it", async () => {
  const colors = (page: Page) => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const [light, dark] = [
    await openView("", { colorScheme: "light" }),
    await openView("", { colorScheme: "dark" }),
  ];
  const [bright, dim] = [await colors(light), await colors(dark)];
  expect(bright).not.toBe(dim);
  await light.getByRole("button", { name: "Toggle dark mode" }).click();
  expect(await colors(light)).toBe(dim);
  await light.reload();
  expect(await colors(light)).toBe(dim);
});

describe.each([360, 1280, 3840])("%i pixels wide", (width) => {
  it("no view is wider than the window", async () => {
    const page = await openView("", { viewport: { width, height: 900 } });
    for (const hash of VIEWS) {
      await navigate(page, hash);
      const wide = await page.evaluate(() => document.documentElement.scrollWidth);
      expect(wide, hash).toBeLessThanOrEqual(width);
    }
  });
});

/** Returns the labels of the current view's diagram. */
function listDiagramLabels(page: Page): Promise<string[]> {
  return page.evaluate(() => {
    dispatchEvent(new Event("beforeprint"));
    const labels = [...document.querySelectorAll(".print text")].map((text) => text.textContent ?? "");
    dispatchEvent(new Event("afterprint"));
    return labels;
  });
}

test("clips no text, table or diagram in any view at 390 pixels wide", async () => {
  const page = await openView("", { viewport: { width: 390, height: 844 } });
  for (const hash of VIEWS) {
    await navigate(page, hash);
    const clipped = await page.evaluate(() => {
      for (const details of document.querySelectorAll("details")) details.open = true;
      return [...document.querySelectorAll("header *, main *, footer *")]
        .filter((element) => {
          const { left, right, width } = element.getBoundingClientRect();
          const overflows =
            element.scrollWidth > element.clientWidth + 1 || element.scrollHeight > element.clientHeight + 1;
          const clips = getComputedStyle(element).overflow !== "visible";
          return width > 0 && (left < 0 || right > innerWidth || (overflows && clips));
        })
        .map((element) => element.outerHTML.slice(0, 100));
    });
    expect(clipped, hash).toEqual([]);
    expect(
      (await listDiagramLabels(page)).filter((label) => label.endsWith("…")),
      hash,
    ).toEqual([]);
  }
});

test("fills the width of a 1440-pixel window with the matrix", async () => {
  const page = await openView("", { viewport: { width: 1440, height: 900 } });
  const getWidth = async (selector: string) => (await page.locator(selector).boundingBox())?.width;
  expect(await getWidth(".matrix")).toBeCloseTo((await getWidth(".title")) ?? 0, 0);
});

test("labels a zone's diagram with addresses, gateways and the number of findings", async () => {
  const labels = await listDiagramLabels(await openView("#/zone/mad1"));
  expect(labels).toEqual(
    expect.arrayContaining([
      "169.254.100.4/24",
      "fd00:100::4/64",
      "active mad1-gw1",
      "standby mad1-gw2",
      "no active gateway",
      "1",
    ]),
  );
});

describe.each(["light", "dark"] as const)("%s", (colorScheme) => {
  const widths = RUNS_ALL_COMBINATIONS ? [1280, 360] : [colorScheme === "light" ? 1280 : 360];
  it.each(widths)("has no axe violations in any view at %i pixels wide", async (width) => {
    const options = { colorScheme, viewport: { width, height: 900 } };
    // Bypass the CSP so that axe can be injected.
    const page = await openView("", { ...options, bypassCSP: true });
    for (const hash of VIEWS) {
      await navigate(page, hash);
      expect(await listAccessibilityViolations(page), hash).toEqual([]);
    }
  });
});

test("uses the canvas matrix on a phone, with keyboard navigation", async () => {
  const page = await openView("", { viewport: { width: 360, height: 740 } });
  const map = page.getByRole("group", { name: /^Zones and their transit switches/ });
  await map.focus();
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("ArrowRight");
  await expect(page.getByRole("status").textContent()).resolves.toMatch(/^\w+ (?:on|is not on) \w+/);
  for (let i = 0; i < 5; i++) await page.keyboard.press("ArrowDown");
  for (let i = 0; i < 5; i++) await page.keyboard.press("ArrowRight");
  // Only the first switch has a port in every zone.
  for (let i = 0; i < 4; i++) await page.keyboard.press("ArrowUp");
  await page.keyboard.press("Enter");
  await page.getByText("Router", { exact: true }).first().waitFor();
});

test("resizes the diagram with the window", async () => {
  // This view has no summary, which would move next to the diagram in a wide window.
  const page = await openView("#/router/sto1/edge", { viewport: { width: 1000, height: 800 } });
  const widthOf = () => page.locator(".canvas canvas").first().getAttribute("width");
  const before = Number(await widthOf());
  await page.setViewportSize({ width: 1600, height: 800 });
  await expect
    .poll(async () => Number(await widthOf()), { timeout: WAIT_TIMEOUT_MS })
    .toBeGreaterThan(before + 500);
});

test("reports unreachable IC databases instead of suggesting ts-add", async () => {
  const path = join(demoDeployment.directory, "nothing.html");
  const { stdout, status } = await runProgram(
    [...OVN_IC_COMMAND, "topology", "--format=html", "--ic-nb-db=unix:/none", "--ic-sb-db=unix:/none"],
    { PATH: process.env["PATH"] },
  );
  expect(status).toBe(1);
  writeFileSync(path, stdout);
  const page = await openView("", {}, path);
  const text = await page.locator("main").textContent();
  expect(await title(page)).toBe("Status unknown: cannot read the IC databases");
  expect(await page.locator(".cause p").allTextContents()).toEqual([
    "IC-NB: unix:/none: No such file or directory",
    "IC-SB: unix:/none: No such file or directory",
  ]);
  expect(text).not.toContain("ts-add");
});

test("renders the diagram as SVG for printing", async () => {
  const page = await openView("#/switch/backbone");
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  expect(await page.locator(".print svg text").count()).toBeGreaterThan(10);
  await page.evaluate(() => dispatchEvent(new Event("afterprint")));
  expect(await page.locator(".print").count()).toBe(0);
});
