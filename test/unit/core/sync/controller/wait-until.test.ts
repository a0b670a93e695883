import { expect, onTestFinished, test } from "vitest";
import { Controller } from "#core/sync/controller/controller";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/registry";

test("100 waits on one signal all abort without a listener leak warning", async () => {
  const warnings: Error[] = [];
  const onWarning = (warning: Error) => void warnings.push(warning);
  process.on("warning", onWarning);
  onTestFinished(() => void process.off("warning", onWarning));
  const none = "unix:/none/none";
  const controller = new Controller({
    remotes: { nb: none, sb: none, icNb: none, icSb: none },
    rules: CONTROLLER_RULES,
  });
  onTestFinished(() => controller.close());
  const abort = new AbortController();
  const waits = Array.from({ length: 100 }, () => controller.waitUntil(() => false, abort.signal));
  const settled = Promise.allSettled(waits);
  await new Promise((resolve) => setImmediate(resolve));
  abort.abort(new Error("enough"));
  const reasons = (await settled).map((end) => end.status === "rejected" && String(end.reason));
  expect(new Set(reasons)).toEqual(new Set(["Error: enough"]));
  expect(warnings).toEqual([]);
});
