import type { DeploymentEndpoints } from "#core/connection/endpoints";
import type { Sandbox } from "#sandbox/index";

/** Returns the endpoints of all databases of a sandbox that does not use TLS. */
export function getEndpoints({ icNb, icSb, azs }: Sandbox): DeploymentEndpoints {
  const at = (remotes: string) => ({ remotes, tls: {} });
  const zones = [...azs].map(([name, { nb, sb }]) => ({ name, nb: at(nb), sb: at(sb) }));
  return { icNb: at(icNb), icSb: at(icSb), zones };
}
