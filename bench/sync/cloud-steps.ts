/** The ordinary changes of a cloud. The steps also write the SB rows that ovn-northd and ovn-controller would write. */
import type { OvsdbClient, Transaction } from "ovsdb-client-ts";
import { commit } from "./databases.ts";
import { countAdvertisableRoutes, makeUuid, OWN_NEXTHOP, switchName } from "./dataset.ts";
import {
  getRepeatCount,
  measureRepeatedly,
  measureUnrelated,
  timeChange,
  withRowCounter,
} from "./measure-change.ts";
import type { RowCounter } from "./row-counter.ts";
import type { BenchSession, BenchStep } from "./session.ts";

/** A tunnel key that no port or datapath of the dataset has. */
const FREE_TUNNEL_KEY = 5000;

function write(client: OvsdbClient, build: (transaction: Transaction) => unknown): Promise<void> {
  const transaction = client.transaction();
  build(transaction);
  return commit(transaction);
}

/** Measures changes that each make the controller add one row to `counter`. */
function measureAdditions(
  session: BenchSession,
  metric: string,
  counter: RowCounter,
  change: (n: number) => Promise<unknown>,
): Promise<void> {
  const initial = counter.count;
  return measureRepeatedly(session, metric, (n) =>
    timeChange(
      session,
      () => change(n),
      () => counter.waitForCount(initial + n + 1, session.limit),
    ),
  );
}

function insertChassis(transaction: Transaction, name: string, n: number, other_config = {}): void {
  const encaps = [transaction.insert("Encap", { chassis_name: name, type: "geneve", ip: `10.254.1.${n}` })];
  transaction.insert(
    "Chassis",
    { name, hostname: name, encaps, other_config },
    { uuid: makeUuid("chassis", n) },
  );
}

const ownRoute: BenchStep = async (session) => {
  const { dataset, clients, watches, limit } = session;
  await measureAdditions(session, "advertise an own route", watches.advertised, (n) =>
    write(clients.nb, (nb) => {
      const uuid = makeUuid("addedRoute", n);
      nb.insert(
        "Logical_Router_Static_Route",
        { ip_prefix: `100.127.0.${n}/32`, nexthop: OWN_NEXTHOP },
        { uuid },
      );
      nb.mutate("Logical_Router", makeUuid("lr", n), "static_routes", "insert", [uuid]);
    }),
  );
  const advertised = countAdvertisableRoutes(dataset) + getRepeatCount(dataset);
  await measureRepeatedly(session, "withdraw an own route", (n) =>
    timeChange(
      session,
      () =>
        write(clients.nb, (nb) =>
          nb.mutate("Logical_Router", makeUuid("lr", n), "static_routes", "delete", [
            makeUuid("addedRoute", n),
          ]),
        ),
      () => watches.advertised.waitForCount(advertised - n - 1, limit),
    ),
  );
};

const remotePort: BenchStep = (session) =>
  measureAdditions(session, "add a remote port", session.watches.remotePorts, (n) =>
    write(session.clients.icSb, (icSb) =>
      icSb.insert("Port_Binding", {
        logical_port: `${switchName(n)}-added`,
        transit_switch: switchName(n),
        availability_zone: makeUuid("zone", 0),
        tunnel_key: FREE_TUNNEL_KEY,
        gateway: "gateway-other0",
        address: "0a:00:00:09:09:09 169.254.9.9/16",
      }),
    ),
  );

const transitSwitch: BenchStep = (session) =>
  withRowCounter(session.clients.nb, "Logical_Switch", true, (switches) =>
    measureAdditions(session, "add a transit switch", switches, (n) =>
      write(session.clients.icNb, (icNb) => icNb.insert("Transit_Switch", { name: `tenant${n}` })),
    ),
  );

/** Moves one gateway port after another to a second gateway. */
const localFailover: BenchStep = async (session) => {
  const { clients, limit } = session;
  const name = "standby";
  await withRowCounter(clients.icSb, "Gateway", [["name", "==", name]], async (gateways) => {
    await timeChange(
      session,
      () => write(clients.sb, (sb) => insertChassis(sb, name, 1, { "is-interconn": "true" })),
      () => gateways.waitForCount(1, limit),
    );
  });
  await withRowCounter(clients.icSb, "Port_Binding", [["gateway", "==", name]], (moved) =>
    measureAdditions(session, "a local port fails over", moved, (n) =>
      write(clients.sb, (sb) =>
        sb.update("Port_Binding", makeUuid("crp", n), { chassis: [makeUuid("chassis", 1)] }),
      ),
    ),
  );
};

const vmPort: BenchStep = (session) =>
  measureUnrelated(session, "create a VM port", async (n) => {
    const { clients, dataset } = session;
    const [name, uuid] = [`added-vm${n}`, makeUuid("unrelatedLsp", dataset.unrelated + n)];
    await write(clients.nb, (nb) => {
      nb.insert("Logical_Switch_Port", { name }, { uuid });
      nb.mutate("Logical_Switch", makeUuid("unrelatedLs", 0), "ports", "insert", [uuid]);
    });
    const binding = {
      logical_port: name,
      tunnel_key: FREE_TUNNEL_KEY + n,
      datapath: makeUuid("unrelatedDp", 0),
    };
    await write(clients.sb, (sb) => sb.insert("Port_Binding", binding));
    await write(clients.nb, (nb) => nb.update("Logical_Switch_Port", uuid, { up: [true] }));
  });

/** Adds and deletes routers that are not attached to a transit switch. */
const router: BenchStep = async (session) => {
  await measureUnrelated(session, "add a router", (n) =>
    write(session.clients.nb, (nb) =>
      nb.insert("Logical_Router", { name: `added${n}` }, { uuid: makeUuid("addedRouter", n) }),
    ),
  );
  await measureUnrelated(session, "delete a router", (n) =>
    write(session.clients.nb, (nb) => nb.delete("Logical_Router", makeUuid("addedRouter", n))),
  );
};

const hypervisor: BenchStep = (session) =>
  measureUnrelated(session, "add a hypervisor", (n) =>
    write(session.clients.sb, (sb) => insertChassis(sb, `hv${n}`, 2 + n)),
  );

/** Attaches new routers to existing transit switches. */
const localPort: BenchStep = (session) =>
  withRowCounter(session.clients.icSb, "Port_Binding", true, (ports) =>
    measureAdditions(session, "add a local port", ports, (n) => {
      const { clients, dataset } = session;
      const [name, uuid] = [`attached${n}`, makeUuid("lr", dataset.attached + n)];
      const [routerPort, switchPort] = [`${name}-ts`, `ts-${name}`];
      const [mac, network] = ["0a:00:00:08:08:08", "169.254.8.8/16"];
      const addToNb = (nb: Transaction) => {
        const lrp = nb.insert("Logical_Router_Port", { name: routerPort, mac, networks: [network] });
        nb.insert("Logical_Router", { name, ports: [lrp] }, { uuid });
        const port = { name: switchPort, type: "router", addresses: ["router"] };
        const lsp = nb.insert("Logical_Switch_Port", { ...port, options: { "router-port": routerPort } });
        nb.mutate("Logical_Switch", makeUuid("ls", n), "ports", "insert", [lsp]);
      };
      const addToSb = (sb: Transaction) => {
        const external_ids = { "logical-router": uuid, name };
        const datapath = sb.insert("Datapath_Binding", { tunnel_key: FREE_TUNNEL_KEY + n, external_ids });
        const insertPatch = (logical_port: string, peer: string, row: object) => {
          const patch = { type: "patch", tunnel_key: FREE_TUNNEL_KEY, logical_port, options: { peer } };
          sb.insert("Port_Binding", { ...patch, ...row });
        };
        insertPatch(switchPort, routerPort, { mac: ["router"], datapath: makeUuid("lsDatapath", n) });
        insertPatch(routerPort, switchPort, { mac: [`${mac} ${network}`], datapath });
      };
      return Promise.all([write(clients.nb, addToNb), write(clients.sb, addToSb)]);
    }),
  );

/** The steps, keyed by the name used on the command line. */
export const CLOUD_STEPS = {
  "own-route": ownRoute,
  "remote-port": remotePort,
  switch: transitSwitch,
  "local-failover": localFailover,
  "vm-port": vmPort,
  router,
  hypervisor,
  "local-port": localPort,
} as const satisfies Record<string, BenchStep>;
