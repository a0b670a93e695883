// Commits, repeats and reverts the steps of a change on IC databases without zones.
import { startStandalone } from "ovsdb-client-ts/testing";
import { assert, expect, onTestFinished, test } from "vitest";
import { startCancelingProxy } from "#client/test/fixtures/index";
import { SCHEMAS } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { openSession } from "#operations/index";
import { commitEdit } from "#operations/pipeline/commit/commit-edit";
import { commitStep, rollBackStep } from "#operations/pipeline/commit/commit-steps";
import { planChange } from "#operations/pipeline/plan/plan-change";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";

type Edit = DatabaseEdit<"icNb">;

const addSwitch =
  (name: string): Edit["fill"] =>
  (txn) => {
    if ([...txn.find("Transit_Switch", "name", name)].length === 0) txn.insert("Transit_Switch", { name });
  };
const referToMissingPort: Edit["fill"] = (txn) => {
  // The fixed UUIDs make the error message the same in each attempt.
  const [uuid, port] = ["00000000-0000-4000-8000-000000000001", "00000000-0000-4000-8000-000000000002"];
  txn.insert("Transit_Switch", { name: "invalid", ports: [port] }, { uuid });
};
const deleteSwitches: Edit["fill"] = (txn) => {
  for (const { _uuid } of [...txn.rows("Transit_Switch")]) txn.delete("Transit_Switch", _uuid);
};

/** @param route returns the remote through which the session connects to IC-NB */
async function startSession(route = async (remote: string) => remote) {
  const [icNb, icSb] = [
    await startStandalone({ schema: SCHEMAS.icNb }),
    await startStandalone({ schema: SCHEMAS.icSb }),
  ];
  for (const server of [icNb, icSb]) onTestFinished(() => server.stop());
  const session = await openSession({ icNb: await route(icNb.remote), icSb: icSb.remote });
  onTestFinished(() => session.close());
  return {
    session,
    write: (fill: Edit["fill"]) => commitEdit({ fill }, session.icNb.replica, WAIT_TIMEOUT_MS),
    listSwitches: () => [...session.icNb.replica.table("Transit_Switch")].map(({ name }) => name).sort(),
    async plan(fill: Edit["fill"], more: Partial<Edit> = {}) {
      const edit: Edit = { database: "icNb", zone: null, fill, ...more };
      const [step] = (await planChange(await session.refresh(), { edits: [edit] })).steps;
      assert(step !== undefined);
      return {
        commit: (confirmLock = async () => {}, timeout = WAIT_TIMEOUT_MS) =>
          commitStep(session, step, timeout, confirmLock),
        rollBack: () => rollBackStep(session, step, WAIT_TIMEOUT_MS),
      };
    },
  };
}

test("a step is written only under the lock, and can be repeated and rolled back", async () => {
  const { plan, listSwitches } = await startSession();
  const step = await plan(addSwitch("ts1"), { rollback: deleteSwitches });
  await expect(step.commit(() => Promise.reject(new Error("lock lost")))).rejects.toThrow("lock lost");
  expect(listSwitches()).toEqual([]);
  await step.commit();
  await step.commit();
  expect(listSwitches()).toEqual(["ts1"]);
  expect([await step.rollBack(), listSwitches()]).toEqual([true, []]);
  expect(await (await plan(addSwitch("ts1"))).rollBack()).toBe(false);
  expect(await (await plan(addSwitch("ts1"), { rollback: referToMissingPort })).rollBack()).toBe(false);
});

test.each([true, false])(
  "a canceled edit is repeated only if it was lost (committed: %s)",
  async (commits) => {
    const { write, listSwitches } = await startSession(async (target) => {
      const proxy = await startCancelingProxy({ target, containing: '"insert"', commits });
      onTestFinished(() => proxy.stop());
      return proxy.remote;
    });
    let attempts = 0;
    await write((txn) => {
      attempts++;
      txn.insert("Transit_Switch", { name: "ts1" });
    });
    expect([attempts, listSwitches()]).toEqual([commits ? 1 : 2, ["ts1"]]);
  },
);

test("a step that would change other rows than planned is a conflict", async () => {
  const { plan, write, listSwitches } = await startSession();
  await write(addSwitch("ts1"));
  const step = await plan(deleteSwitches);
  await write(addSwitch("ts2"));
  await expect(step.commit()).rejects.toMatchObject({ name: "ConflictError" });
  expect(listSwitches()).toEqual(["ts1", "ts2"]);
});

test("a step creates an optional prerequisite, but fails without a mandatory one", async () => {
  const { plan, listSwitches } = await startSession();
  const prerequisite = addSwitch("first");
  const mandatory = await plan(addSwitch("second"), { prerequisite, prerequisiteError: "no controller" });
  await expect(mandatory.commit(undefined, 1)).rejects.toMatchObject({
    message: "no controller",
    code: "timeout",
  });
  await (await plan(addSwitch("second"), { prerequisite })).commit();
  expect(listSwitches()).toEqual(["first", "second"]);
});

test("a transaction that the server rejects twice in the same way fails", async () => {
  const { write } = await startSession();
  let attempts = 0;
  const writing = write((txn) => {
    attempts++;
    referToMissingPort(txn);
  });
  await expect(writing).rejects.toThrow("the server rejected the transaction");
  expect(attempts).toBe(2);
});

test("a step continues as soon as another client creates its mandatory prerequisite", async () => {
  const { plan, write, listSwitches } = await startSession();
  let checks = 0;
  const prerequisite: Edit["fill"] = (txn) => {
    checks++;
    addSwitch("first")(txn);
  };
  const step = await plan(addSwitch("second"), { prerequisite, prerequisiteError: "no controller" });
  checks = 0;
  const committing = step.commit();
  await waitUntil(() => checks > 0, "the step has checked its prerequisite");
  await write(addSwitch("first"));
  await committing;
  expect(listSwitches()).toEqual(["first", "second"]);
});

test("a rollback throws an unexpected error", async () => {
  const { plan } = await startSession();
  const step = await plan(addSwitch("ts1"), { rollback: () => expect.unreachable("bug") });
  await expect(step.rollBack()).rejects.toThrow("bug");
});
