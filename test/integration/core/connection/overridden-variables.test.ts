// Whether a variable and a config file are known to name the same database.
import { startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test } from "vitest";
import { findOverriddenVariables } from "#core/connection/overridden-variables";
import { SCHEMAS } from "#core/model/index";

async function startEmptyIcNb(): Promise<string> {
  const server = await startStandalone({ schema: SCHEMAS.icNb });
  onTestFinished(() => server.stop());
  return server.remote;
}

test("two databases without a global row do not count as the same", async () => {
  const [remotes, overriddenRemotes] = await Promise.all([startEmptyIcNb(), startEmptyIcNb()]);
  const endpoint = { remotes, overriddenRemotes, tls: {} };
  expect(await findOverriddenVariables({ icNb: endpoint }, { timeout: 30_000 })).toEqual([
    { database: "icNb", endpoint },
  ]);
});
