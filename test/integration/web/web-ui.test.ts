// The page of `ovn-ic topology --format html`, in a browser.
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, test } from "vitest";
import { startBrowser } from "#test/harness/programs/browser";
import { OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { useDemoFleet } from "#test/harness/zones/shared-demo-fleet";

const demoFleet = useDemoFleet();
const file = () => join(demoFleet.directory, "topology.html");
let browser: Browser;

beforeAll(async () => {
  const compare = ["--compare", demoFleet.snapshot];
  for (const [path, args] of [
    [file(), []],
    [join(demoFleet.directory, "changes.html"), compare],
  ] as const) {
    // Something has changed since the snapshot, for the second of them.
    if (args.length > 0) await demoFleet.sandbox.run("ovn-ic-nbctl", ["ts-add", "mgmt"]);
    const env = { ...process.env, ...demoFleet.sandbox.env };
    const { stdout, status } = await runProgram(
      [...OVN_IC_COMMAND, "topology", "--format=html", ...args],
      env,
    );
    expect(status).toBe(0);
    writeFileSync(path, stdout);
  }
  browser = await startBrowser();
}, 2 * WAIT_TIMEOUT_MS);
afterAll(() => browser.close());

/** Opens a view; whatever the page complains of fails the test. */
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

/** Resolves once the view is there. */
async function navigate(page: Page, hash: string): Promise<void> {
  await page.evaluate(async (to) => {
    if (location.hash === to) return;
    // The page heard of it first.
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

test("it opens with all zones and transit switches, and asks nobody for anything", async () => {
  const page = await openView();
  expect(await title(page)).toBe("6 zones on 5 transit switches");
  expect(await page.locator(".matrix a.port").count()).toBe(16);
  const policy = await page.locator("meta[http-equiv]").getAttribute("content");
  expect(policy).toContain("default-src 'none'");
  expect(policy).not.toMatch(/unsafe|http|\*/);
});

test("nothing else runs in it, and nothing gets out", async () => {
  const page = await openView();
  // What is tried here is no complaint of the page's own.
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
          // A text never becomes an element.
        }
      }),
  );
  expect(refused).toEqual(["img-src", "require-trusted-types-for"]);
});

describe("what somebody types is found", () => {
  it("an address by the longest prefix; the address of the page leads others there", async () => {
    const page = await openView();
    await page.keyboard.press("/");
    await page.keyboard.type("10.6.16.9");
    await expect(page.getByRole("option").first().textContent()).resolves.toContain("10.6.16.0/24");
    await page.keyboard.press("Enter");
    await waitForTitle(page, "10.6.16.0/24");
    const again = await openView(new URL(page.url()).hash);
    expect(await title(again)).toBe("10.6.16.0/24");
  });

  it("a name by a part of it; with arrow keys the next one; or nothing", async () => {
    const page = await openView();
    const box = page.getByRole("combobox");
    await box.fill("ack");
    expect(await page.getByRole("option").allTextContents()).toEqual(
      expect.arrayContaining([expect.stringContaining("backbone"), expect.stringContaining("backup")]),
    );
    const second = await page.getByRole("option").nth(1).locator("span").textContent();
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Enter");
    await waitForTitle(page, second ?? "");
    await box.fill("atlantis");
    await expect(page.getByRole("option").allTextContents()).resolves.toEqual([
      expect.stringMatching(/^Nothing of that name/),
    ]);
  });
});

test("from all zones into one, a transit switch and a router; Escape leads back up", async () => {
  const page = await openView();
  await page.getByRole("link", { name: "lon1", exact: true }).click();
  await waitForTitle(page, "lon1");
  const picture = page.locator(".canvas");
  const { width = 0, height = 0 } = (await picture.boundingBox()) ?? {};
  // The transit switches are in the middle: lon1 is on three.
  await picture.click({ position: { x: width / 2, y: height / 2 } });
  await page.getByText("Transit switch", { exact: true }).waitFor();
  await page.getByRole("link", { name: "edge", exact: true }).first().click();
  await page.getByText("Router", { exact: true }).first().waitFor();
  await page.keyboard.press("Escape");
  await page.getByText("Availability zone", { exact: true }).waitFor();
  await page.keyboard.press("Escape");
  await waitForTitle(page, "6 zones");
});

test("a prefix shows who gets there and who doesn't, and the rule that is to blame", async () => {
  const page = await openView("#/route/10.6.16.0%2F24");
  const rowOf = (name: string) => page.getByRole("row", { name }).first().textContent();
  expect(await rowOf("mad1 / edge")).toContain("no route");
  expect(await rowOf("fra1 / edge")).toContain("has a route");
  const stop = page.locator(".rule-evaluation .rejected").first();
  expect(await stop.textContent()).toContain("ic-route-denylist=10.6.0.0/16");
  expect(await stop.locator("code").last().textContent()).toMatch(/^ovn-nbctl remove NB_Global /);
  // The picture says the same by its lines.
  expect(await page.locator(".legend").textContent()).toContain("has no route");
});

test.each(["", "#/switch/backbone", "#/route/10.6.16.0%2F24"])(
  "the picture of %s can be saved, and no text in it lies on another one",
  async (hash) => {
    const page = await openView(hash);
    const saved = page.waitForEvent("download");
    await page.getByRole("button", { name: "Save the picture as SVG" }).click();
    const path = join(demoFleet.directory, `${VIEWS.indexOf(hash)}.svg`);
    await (await saved).saveAs(path);
    await page.goto(pathToFileURL(path).href);
    const boxes = await page.evaluate(() =>
      [...document.querySelectorAll("text")].map((text) => {
        const { left, right, top, bottom } = text.getBoundingClientRect();
        return { text: text.textContent, left, right, top: top + 2, bottom: bottom - 2 };
      }),
    );
    expect(boxes.map(({ text }) => text)).toEqual(expect.arrayContaining(["ams1", "backbone"]));
    const overlaps = boxes.flatMap((one, i) =>
      boxes
        .slice(i + 1)
        .filter(
          (other) =>
            one.left < other.right &&
            other.left < one.right &&
            one.top < other.bottom &&
            other.top < one.bottom,
        )
        .map((other) => `${one.text} ${other.text}`),
    );
    expect(overlaps).toEqual([]);
  },
);

test("light or dark as the system has it, until somebody chooses", async () => {
  const colours = (page: Page) => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const [light, dark] = [
    await openView("", { colorScheme: "light" }),
    await openView("", { colorScheme: "dark" }),
  ];
  const [bright, dim] = [await colours(light), await colours(dark)];
  expect(bright).not.toBe(dim);
  await light.getByRole("button", { name: "Light or dark" }).click();
  expect(await colours(light)).toBe(dim);
  await light.reload();
  expect(await colours(light)).toBe(dim);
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

describe.each(["light", "dark"] as const)("%s", (colorScheme) => {
  it.each([1280, 360])("axe finds nothing in any view, %i pixels wide", async (width) => {
    const options = { colorScheme, viewport: { width, height: 900 } };
    // It is let in for this only.
    const page = await openView("", { ...options, bypassCSP: true });
    await page.addScriptTag({ path: createRequire(import.meta.url).resolve("axe-core") });
    for (const hash of VIEWS) {
      await navigate(page, hash);
      const violations = await page.evaluate(async () => {
        const { axe } = globalThis as unknown as { axe: typeof import("axe-core") };
        const results = await axe.run();
        return results.violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
      });
      expect(violations, hash).toEqual([]);
    }
  });
});

test("on a phone the matrix is a picture, and can be walked through with keys", async () => {
  const page = await openView("", { viewport: { width: 360, height: 740 } });
  const map = page.getByRole("group", { name: /^Zones and the transit switches/ });
  await map.focus();
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("ArrowRight");
  await expect(page.getByRole("status").textContent()).resolves.toMatch(/^\w+ (?:on|is not on) \w+/);
  for (let i = 0; i < 5; i++) await page.keyboard.press("ArrowDown");
  for (let i = 0; i < 5; i++) await page.keyboard.press("ArrowRight");
  await page.keyboard.press("Enter");
  await page.getByText("Router", { exact: true }).first().waitFor();
});

test("a picture takes the room that a window gives it", async () => {
  const page = await openView("#/switch/backbone", { viewport: { width: 1000, height: 800 } });
  const widthOf = () => page.locator(".canvas canvas").first().getAttribute("width");
  const before = Number(await widthOf());
  await page.setViewportSize({ width: 1600, height: 800 });
  await expect
    .poll(async () => Number(await widthOf()), { timeout: WAIT_TIMEOUT_MS })
    .toBeGreaterThan(before + 500);
});

test("laid over an earlier snapshot it tells what has come", async () => {
  const page = await openView("", {}, join(demoFleet.directory, "changes.html"));
  expect(await page.getByRole("row", { name: /^mgmt/ }).textContent()).toContain("new");
  await page.getByRole("link", { name: "What has changed" }).first().click();
  await waitForTitle(page, "1 change");
  expect(await page.getByRole("row", { name: /^mgmt/ }).textContent()).toContain("new");
});

test("what could not be read is told, and nobody is sent to add what may be there", async () => {
  const path = join(demoFleet.directory, "nothing.html");
  const { stdout, status } = await runProgram(
    [...OVN_IC_COMMAND, "topology", "--format=html", "--ic-nb-db=unix:/none", "--ic-sb-db=unix:/none"],
    { PATH: process.env["PATH"] },
  );
  expect(status).toBe(1);
  writeFileSync(path, stdout);
  const page = await openView("", {}, path);
  const text = await page.locator("main").textContent();
  expect(text).toContain("A database of all zones could not be read");
  expect(text).not.toContain("ts-add");
});

test("on paper a picture is made of lines, not of pixels", async () => {
  const page = await openView("#/switch/backbone");
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  expect(await page.locator(".print svg text").count()).toBeGreaterThan(10);
  await page.evaluate(() => dispatchEvent(new Event("afterprint")));
  expect(await page.locator(".print").count()).toBe(0);
});
