/** Recognizes the conventional names of router ports on transit switches. */

/**
 * Lists the transit switch names that a router port's name can refer to. `attach` names a port `lrp-ROUTER-SWITCH`
 * or `ic-ROUTER-SWITCH`, kube-ovn uses `ZONE-SWITCH`, and Incus uses `SWITCH`.
 *
 * @param owners the names of the port's router and zone
 */
export function listImpliedSwitchNames(port: string, owners: readonly string[]): string[] {
  const prefixes = ["", ...["", "lrp-", "ic-"].flatMap((kind) => owners.map((owner) => `${kind}${owner}-`))];
  return prefixes.flatMap((prefix) => (port.startsWith(prefix) ? port.slice(prefix.length) : []));
}
