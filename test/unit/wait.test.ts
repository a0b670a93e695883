import { expect, test } from "vitest";
import { waitUntil, withDeadline } from "#test/harness/wait";

test("withDeadline passes on the result or the error of a promise", async () => {
  expect(await withDeadline(Promise.resolve(1), "unused")).toBe(1);
  await expect(withDeadline(Promise.reject(new Error("refused")), "unused")).rejects.toThrow("refused");
});

test("withDeadline fails with its description if a promise never settles", async () => {
  await expect(withDeadline(new Promise(() => {}), "the server replies", 1)).rejects.toThrow(
    "waiting until: the server replies",
  );
});

test("waitUntil describes the state at the time of the timeout", async () => {
  let state = "starting";
  const isActive = () => {
    state = "standby";
    return false;
  };
  await expect(waitUntil(isActive, () => `active (${state})`, 1)).rejects.toThrow("active (standby)");
});
