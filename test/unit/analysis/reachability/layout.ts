/** Builds variants of the two-zone fixture with short calls. */
import type { DeploymentFixture } from "../doctor/deployment-fixture.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

/** Adds routers, networks and routes to the two-zone fixture. Routers and switches are written as `ZONE/NAME`. */
export class Layout {
  readonly fixture: DeploymentFixture = createDeploymentWithVms();
  readonly #members = new Map<string, string[]>([
    ...[1, 2].flatMap((n): [string, string[]][] => [
      [`az${n}/lr${n} ports`, [`lr${n}-ts1`, `lr${n}-ls1`]],
      [`az${n}/lr${n} static_routes`, [`10.0.${3 - n}.1/24`]],
      [`az${n}/ts1 ports`, ["ts1-az1", "ts1-az2"]],
      [`az${n}/ls${n} ports`, [`ls${n}-lr${n}`, `vm${n}`]],
    ]),
  ]);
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

  route(router: string, ip_prefix: string, nexthop: string, columns: object = {}): this {
    return this.#append(router, "static_routes", "Logical_Router_Static_Route", {
      ip_prefix,
      nexthop,
      ...columns,
    });
  }

  /** Removes all routes of lr1, including the one to the network of lr2. */
  isolate(): this {
    this.#members.set("az1/lr1 static_routes", []);
    this.fixture
      .drop("az1.nb", "Logical_Router_Static_Route")
      .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] });
    return this;
  }

  advertise(ip_prefix: string): this {
    const route = { transit_switch: "ts1", availability_zone: "az2", nexthop: "169.254.100.2" };
    this.fixture.add("ic.sb", "Route", { _uuid: ip_prefix, ip_prefix, origin: "static", ...route });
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
  port(ls: string, row: Readonly<Record<string, unknown>>): this {
    return this.#append(ls, "ports", "Logical_Switch_Port", row);
  }

  #addSwitchPort(router: string, ls: string, port: Readonly<Record<string, unknown>>): this {
    return this.#append(`${router.slice(0, 3)}/${ls}`, "ports", "Logical_Switch_Port", port);
  }

  #append(parent: string, column: string, table: string, row: Readonly<Record<string, unknown>>): this {
    const database = getDatabase(parent);
    const name = getName(parent);
    const parentTable = table === "Logical_Switch_Port" ? "Logical_Switch" : "Logical_Router";
    const id = String(row.name ?? `row${this.#count++}`);
    const members = [...(this.#members.get(`${parent} ${column}`) ?? []), id];
    this.#members.set(`${parent} ${column}`, members);
    if (!this.fixture.has(database, parentTable, name)) this.fixture.add(database, parentTable, { name });
    this.fixture
      .add(database, table, { _uuid: id, ...row })
      .set(database, parentTable, name, { [column]: members });
    return this;
  }
}

const getDatabase = (text: string): "az1.nb" | "az2.nb" => (text.startsWith("az1") ? "az1.nb" : "az2.nb");
const getName = (text: string) => text.slice(4);
