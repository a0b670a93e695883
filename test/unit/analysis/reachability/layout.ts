/** Builds variants of the two-zone fixture with short calls. */
import type { DeploymentFixture, Row } from "#test/harness/analysis/deployment-fixture";
import { advertise, forgetRoutes, route } from "#test/harness/analysis/fixture-mutations";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

/** Adds routers, networks and routes to the two-zone fixture. Routers and switches are written as `ZONE/NAME`. */
export class Layout {
  readonly fixture: DeploymentFixture = createDeploymentWithVms();
  #count = 0;

  /** Connects a router to a switch, and creates both if necessary. */
  connect(router: string, ls: string, network: string): this {
    const name = `${getName(router)}-${ls}`;
    const mac = `0a:00:00:00:00:${10 + this.#count++}`;
    this.#append(router, "ports", "Logical_Router_Port", { name, mac, networks: [network] });
    const link = { type: "router", addresses: ["router"], options: { "router-port": name } };
    return this.#addSwitchPort(router, ls, { name: `${ls}-${getName(router)}`, ...link });
  }

  /** Connects a router to a switch that has a localnet port. */
  uplink(router: string, ls: string, network: string): this {
    const isNew = !this.fixture.has(getDatabase(router), "Logical_Switch", ls);
    if (isNew)
      this.#addSwitchPort(router, ls, { name: `${ls}-ln`, type: "localnet", addresses: ["unknown"] });
    return this.connect(router, ls, network);
  }

  route(router: string, ip_prefix: string, nexthop: string, columns: Row = {}): this {
    return this.#append(
      router,
      "static_routes",
      "Logical_Router_Static_Route",
      route(ip_prefix, nexthop, columns),
    );
  }

  /** Removes all routes of lr1, including the one to the network of lr2. */
  isolate(): this {
    forgetRoutes(this.fixture);
    return this;
  }

  advertise(ip_prefix: string): this {
    advertise(2, ip_prefix)(this.fixture);
    return this;
  }

  nat(router: string, type: string, external_ip: string, logical_ip: string): this {
    this.fixture.set(getDatabase(router), "Logical_Router", getName(router), {
      options: { chassis: `gw${router[2]}` },
    });
    return this.#append(router, "nat", "NAT", { type, external_ip, logical_ip });
  }

  policy(router: string, action: string, match: string, columns: object = {}): this {
    return this.#append(router, "policies", "Logical_Router_Policy", {
      priority: 1,
      action,
      match,
      ...columns,
    });
  }

  /** Adds a load balancer with one VIP. */
  vip(router: string, vip: string, backends: string, protocol = "tcp"): this {
    const row = { name: `lb${this.#count++}`, vips: { [vip]: backends }, protocol };
    return this.#append(router, "load_balancer", "Load_Balancer", row);
  }

  /** Adds a port without a binding to a switch. */
  port(ls: string, row: Row): this {
    return this.#append(ls, "ports", "Logical_Switch_Port", row);
  }

  #addSwitchPort(router: string, ls: string, port: Row): this {
    return this.#append(`${router.slice(0, 3)}/${ls}`, "ports", "Logical_Switch_Port", port);
  }

  #append(parent: string, column: string, table: string, row: Row): this {
    const database = getDatabase(parent);
    const name = getName(parent);
    const parentTable = table === "Logical_Switch_Port" ? "Logical_Switch" : "Logical_Router";
    if (!this.fixture.has(database, parentTable, name)) this.fixture.add(database, parentTable, { name });
    this.fixture.append(database, [parentTable, name, column], table, row);
    return this;
  }
}

const getDatabase = (text: string): "az1.nb" | "az2.nb" => (text.startsWith("az1") ? "az1.nb" : "az2.nb");
const getName = (text: string) => text.slice(4);
