/** Extends the healthy deployment with further tenants, each with a transit switch and a router in both zones. */

import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addChassis } from "#test/unit/deployment/gateway-mutations";

const TRANSIT_KEY_BASE = 16711681;

/** Returns the names of a tenant's rows in the zone with the number `n`. Tenant 1 is that of `DeploymentFixture`. */
export function getTenantNames(tenant: number, n: 1 | 2) {
  const [transit, router] = [`ts${tenant}`, tenant === 1 ? `lr${n}` : `t${tenant}-lr${n}`];
  const port = `${router}-${transit}`;
  return { transit, router, port, redirect: `cr-${port}`, switchPort: `${transit}-az${n}` };
}

/**
 * Builds `count` healthy tenants. The ports of az2 are on gw2, and those of az1 are on gw1, except that the tenants in
 * `onSecondGateway` use gw3.
 */
export function buildTenantFixture(
  count: number,
  onSecondGateway: readonly number[] = [],
): DeploymentFixture {
  const fixture = new DeploymentFixture();
  if (onSecondGateway.length > 0) addChassis("gw3", "registered")(fixture);
  for (let tenant = 1; tenant <= count; tenant++) {
    const gateways = { 1: onSecondGateway.includes(tenant) ? "gw3" : "gw1", 2: "gw2" };
    if (tenant > 1) addTenant(fixture, tenant, gateways);
    for (const n of [1, 2] as const) {
      const { port, router } = getTenantNames(tenant, n);
      addNetwork(fixture, n, router, tenant);
      fixture
        .add(`az${n}.nb`, "Gateway_Chassis", { name: port, chassis_name: gateways[n], priority: 1 })
        .set(`az${n}.nb`, "Logical_Router_Port", port, { gateway_chassis: [port] });
    }
  }
  return fixture;
}

/** Connects the inner port of a router to a switch, so that paths end there. */
export function addNetwork(fixture: DeploymentFixture, n: 1 | 2, router: string, tenant: number): void {
  const [name, routerPort] = [`${router}-net`, `${router}-ls1`];
  const peer = { name, type: "router", addresses: ["router"], options: { "router-port": routerPort } };
  const datapath = {
    _uuid: name,
    tunnel_key: 10_000 + tenant,
    nb_uuid: labelToUuid("nb", "Logical_Switch", name),
  };
  fixture
    .add(`az${n}.nb`, "Logical_Switch", { name, ports: [name] })
    .add(`az${n}.nb`, "Logical_Switch_Port", peer)
    .add(`az${n}.sb`, "Datapath_Binding", datapath)
    .add(`az${n}.sb`, "Port_Binding", { logical_port: name, type: "patch", datapath: name, tunnel_key: 1 });
}

/** Adds a healthy tenant whose ports have the same keys and addresses as those of ts1. */
export function addTenant(fixture: DeploymentFixture, tenant: number, gateways: Record<1 | 2, string>): void {
  const { transit } = getTenantNames(tenant, 1);
  const key = TRANSIT_KEY_BASE + tenant;
  const owner = { transit_switch: transit, nb_ic_uuid: labelToUuid("icNb", "Transit_Switch", transit) };
  const getAddress = (n: number) => `aa:aa:aa:aa:aa:0${n} 169.254.100.${n}/24`;
  fixture
    .add("ic.nb", "Transit_Switch", { name: transit })
    .add("ic.sb", "Datapath_Binding", { ...owner, _uuid: transit, type: "transit-switch", tunnel_key: key });
  for (const [n, other] of [
    [1, 2],
    [2, 1],
  ] as const) {
    const [nb, sb] = [`az${n}.nb`, `az${n}.sb`] as const;
    const { router, port, redirect, switchPort } = getTenantNames(tenant, n);
    const remote = getTenantNames(tenant, other);
    const [inner, routerId] = [`${router}-ls1`, labelToUuid("nb", "Logical_Router", router)];
    const bind = (name: string, type: string, datapath: string, portKey: number, more: object) =>
      fixture.add(sb, "Port_Binding", { logical_port: name, type, datapath, tunnel_key: portKey, ...more });
    fixture
      .add(nb, "Logical_Switch", {
        name: transit,
        ports: [switchPort, remote.switchPort],
        other_config: { "interconn-ts": transit, "requested-tnl-key": String(key) },
      })
      .add(
        nb,
        "Logical_Switch_Port",
        {
          name: switchPort,
          type: "router",
          addresses: ["router"],
          options: { "router-port": port, "requested-tnl-key": String(n) },
        },
        {
          name: remote.switchPort,
          type: "remote",
          up: true,
          addresses: [getAddress(other)],
          options: { "requested-tnl-key": String(other) },
        },
      )
      .add(nb, "Logical_Router", { name: router, ports: [port, inner], static_routes: [router] })
      .add(
        nb,
        "Logical_Router_Port",
        { name: port, mac: `aa:aa:aa:aa:aa:0${n}`, networks: [`169.254.100.${n}/24`] },
        { name: inner, mac: `aa:aa:aa:aa:0${n}:01`, networks: [`10.0.${n}.1/24`] },
      )
      .add(nb, "Logical_Router_Static_Route", {
        _uuid: router,
        ip_prefix: `10.0.${other}.1/24`,
        nexthop: `169.254.100.${other}`,
        external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", remote.router) },
        options: { origin: "connected" },
      })
      .add(
        sb,
        "Datapath_Binding",
        { _uuid: transit, tunnel_key: key, nb_uuid: labelToUuid("nb", "Logical_Switch", transit) },
        { _uuid: router, tunnel_key: tenant, nb_uuid: routerId },
      )
      .add("ic.sb", "Port_Binding", {
        ...owner,
        logical_port: switchPort,
        availability_zone: `az${n}`,
        tunnel_key: n,
        address: getAddress(n),
        gateway: gateways[n],
        type: "transit-switch-port",
        external_ids: { "router-id": routerId },
      })
      .add("ic.sb", "Route", {
        _uuid: router,
        transit_switch: transit,
        availability_zone: `az${n}`,
        ip_prefix: `10.0.${n}.1/24`,
        nexthop: `169.254.100.${n}`,
        origin: "connected",
        external_ids: { "lr-id": routerId, "nb-id": labelToUuid("nb", "Logical_Router_Port", inner) },
      });
    bind(switchPort, "patch", transit, n, { options: { peer: port } });
    bind(port, "patch", router, 1, { mac: [getAddress(n)] });
    bind(redirect, "chassisredirect", router, 2, { chassis: gateways[n] });
    bind(remote.switchPort, "remote", transit, other, { chassis: gateways[other] });
  }
}

/** Removes the claim of a tenant's port in az1, and propagates that as the controllers would. */
export function releasePort(fixture: DeploymentFixture, tenant: number): DeploymentFixture {
  const { redirect, switchPort } = getTenantNames(tenant, 1);
  return fixture
    .set("az1.sb", "Port_Binding", redirect, { chassis: null })
    .set("ic.sb", "Port_Binding", switchPort, { gateway: "" })
    .set("az2.sb", "Port_Binding", switchPort, { chassis: null })
    .set("az2.nb", "Logical_Switch_Port", switchPort, { up: false });
}
