/** Deployments with many tenants that use the same addresses. `src/sandbox/layouts/tenants.ts` has the names. */
import { afterAll, expect } from "vitest";
import type { Sandbox, SandboxOptions } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import type { TenantCounts } from "#sandbox/tenants";
import { createTenants } from "#sandbox/tenants";
import { OVN_IC_COMMAND, runOvnIc } from "../programs/ic-daemon.ts";
import { WAIT_TIMEOUT_MS } from "../wait.ts";

/**
 * Returns a function that starts a healthy deployment on first use, with a controller process in each zone. The
 * zones default to az1 and az2. The sandbox stops after the file's last test.
 *
 * @example const getTenants = shareTenants({ tenants: 20, vms: 2, azs: ["az1", "az2", "az3"] });
 */
export function shareTenants(options: TenantCounts & SandboxOptions): () => Promise<Sandbox> {
  const { azs = ["az1", "az2"] } = options;
  let sandbox: Sandbox | undefined;
  let started: Promise<Sandbox> | undefined;
  afterAll(() => sandbox?.stop(), WAIT_TIMEOUT_MS);
  const start = async () => {
    const controllers = new Map(azs.map((zone) => [zone, "builtin" as const]));
    const ovnIc = [...OVN_IC_COMMAND, "daemon"];
    sandbox = await startSandbox({ azs, routes: true, controllers, ovnIc, ...options });
    const routes = await createTenants(sandbox, options);
    expect(await runOvnIc(sandbox, "wait", ...routes)).toMatchObject({ status: 0 });
    return sandbox;
  };
  return () => {
    started ??= start();
    return started;
  };
}
