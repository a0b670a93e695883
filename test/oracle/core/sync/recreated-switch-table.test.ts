/**
 * Checks with real packets which ports stay on a recreated transit switch. Each operation runs with each arrangement
 * of controllers. The tenant `a` is on ts1 at the start. The tenant `b` then reuses that name, or gets ts2.
 */
import { beforeAll, describe, expect, it } from "vitest";
import { syncZone } from "#core/sync/pass/sync-zone";
import { groupByKeys } from "#core/util/group-by";
import { sampleOneMore } from "#test/harness/combinations";
import { backUpDatabase, backUpRemote } from "#test/harness/databases/reset";
import type { PacketHost } from "#test/harness/packets/packet-oracle";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";

const ZONES = ["az1", "az2"];
const IMPLEMENTATIONS = { daemon: "ovn-ic-tools", cron: null, ovn: "upstream" } as const;
type Controllers = Readonly<Record<string, keyof typeof IMPLEMENTATIONS>>;

const ARRANGEMENTS = {
  daemons: { az1: "daemon", az2: "daemon" },
  "one cron zone": { az1: "daemon", az2: "cron" },
  "only cron zones": { az1: "cron", az2: "cron" },
  "OVN's controllers": { az1: "ovn", az2: "ovn" },
} as const satisfies Record<string, Controllers>;
type Arrangement = keyof typeof ARRANGEMENTS;

/** A router has the name of its VM, the network 10.0.ID.0/24 and the transit address 169.254.1.ID. */
interface Router extends PacketHost {
  readonly id: number;
}

const [A1, A2, B1, B2] = ["a1", "a2", "b1", "b2"].map((name, index): Router => {
  const [id, zone] = [index + 1, `az${name[1]}`];
  const [mac, gatewayMac] = [`02:00:00:00:0${id}:10`, `02:00:00:00:0${id}:01`];
  return { name, id, zone, chassis: `${zone}-gw1`, mac, gatewayMac, addresses: [`10.0.${id}.10`] };
}) as [Router, Router, Router, Router];

const link = ({ name, zone }: Router, logicalSwitch: string, port: string, address: string) => [
  `${zone} lrp-add ${name} lrp-${port} ${address}`,
  `${zone} lsp-add ${logicalSwitch} ${port}`,
  `${zone} set Logical_Switch_Port ${port} type=router addresses=router options:router-port=lrp-${port}`,
];

const create = (router: Router) => {
  const { name, zone, id, mac, gatewayMac } = router;
  return [
    `${zone} lr-add ${name}`,
    `${zone} ls-add ls-${name}`,
    ...link(router, `ls-${name}`, `net-${name}`, `${gatewayMac} 10.0.${id}.1/24`),
    `${zone} lsp-add ls-${name} ${name}`,
    `${zone} lsp-set-addresses ${name} '${mac} 10.0.${id}.10'`,
  ];
};

/** Attaches a router with the port name, the MAC and the address of the router `as`. */
const attach = (router: Router, transitSwitch = "ts1", as = router) => [
  ...link(router, transitSwitch, `ts-${as.name}`, `02:00:01:00:00:0${as.id} 169.254.1.${as.id}/24`),
  `${router.zone} lrp-set-gateway-chassis lrp-ts-${as.name} ${router.chassis}`,
];

const detach = ({ name, zone }: Router) => [
  `${zone} --if-exists lsp-del ts-${name}`,
  `${zone} lrp-del lrp-ts-${name}`,
];

let oracle: PacketOracle;

/** Runs the controllers of one arrangement. */
class Fleet {
  readonly controllers: Controllers;
  #running: Controllers = {};

  constructor(arrangement: Arrangement) {
    this.controllers = ARRANGEMENTS[arrangement];
  }

  /** Stops all controllers, and starts these. */
  async use(running: Controllers): Promise<void> {
    this.#running = running;
    await oracle.lab.stopControllers();
    await oracle.lab.startControllers((zone) => IMPLEMENTATIONS[running[zone] ?? "cron"]);
    await oracle.lab.settle();
  }

  /** Stops the controller of az2 only. */
  stopAz2(): Promise<void> {
    return this.use({ az1: this.controllers.az1 ?? "daemon" });
  }

  /** Commits each step between two runs of the cron jobs, so that only the daemons see the order. */
  async run(...steps: string[][]): Promise<void> {
    for (const commands of steps) {
      await oracle.lab.run(commands);
      await oracle.lab.settle();
    }
  }

  /** Runs the cron jobs until the zones have exchanged their changes. */
  async runJobs(): Promise<void> {
    const zones = ZONES.filter((zone) => this.#running[zone] === "cron");
    for (const zone of [...zones, ...zones]) {
      await syncZone({ environment: oracle.lab.sandbox.env, zone, mode: "cron", cronInterval: 60 });
      await oracle.lab.settle();
    }
  }
}

/** The tenants whose two zones exchange packets, and `crossing` if one tenant's packet reaches the other. */
type Outcome = readonly ("a" | "b" | "crossing")[];

interface Operation {
  /** Runs before the tenant `a` exists. Its result is passed to `run`. */
  readonly prepare?: () => () => Promise<void>;
  /** Returns the routers of `b` that it has attached to ts1. By default, `b` gets ts2. */
  readonly run: (fleet: Fleet, prepared?: () => Promise<void>) => Promise<Router[] | undefined>;
  readonly expected: Outcome;
  readonly except?: Partial<Record<Arrangement, Outcome>>;
}

/** Cron jobs miss every deletion, so their surviving ports prove nothing. */
const WITHDRAWN_BY_CRON = { "only cron zones": ["b"] } as const;
/** OVN's controller keeps every port of a switch whose deletion it has missed. */
const JOINED_BY_OVN = { "OVN's controllers": ["b", "crossing"] } as const;
const REUSE = [["ic ts-del ts1"], detach(A1), ["ic ts-add ts1"]];

const OPERATIONS = {
  "a repair of IC-NB from an old file": {
    prepare: () => backUpDatabase(oracle.lab.sandbox, "nb"),
    async run(fleet, restore) {
      await fleet.use({});
      await restore?.();
      await fleet.run(["ic ts-add ts1"]);
    },
    expected: ["a", "b"],
    except: WITHDRAWN_BY_CRON,
  },
  "a deletion that is undone while the controllers are paused": {
    async run(fleet) {
      await fleet.use({});
      await fleet.run(["ic ts-del ts1"], ["ic ts-add ts1"]);
    },
    expected: ["a", "b"],
    except: WITHDRAWN_BY_CRON,
  },
  "a tenant that is created again": {
    async run(fleet) {
      await fleet.run([...detach(A1), ...detach(A2)], ["ic ts-del ts1"], ["ic ts-add ts1"]);
      await fleet.run(attach(A1), attach(A2));
    },
    expected: ["a", "b"],
  },
  "a return from OVN's controller": {
    async run(fleet) {
      await fleet.use({ ...fleet.controllers, az2: "ovn" });
      await fleet.run(["ic ts-del ts1", "ic ts-add ts1"]);
    },
    expected: ["a", "b"],
    except: WITHDRAWN_BY_CRON,
  },
  "a replacement in one transaction": {
    async run(fleet) {
      await fleet.run(["ic ts-del ts1", "ic ts-add ts1"]);
    },
    expected: ["a", "b"],
    except: WITHDRAWN_BY_CRON,
  },
  "a replacement in one transaction while only one zone uses the switch": {
    async run(fleet) {
      await fleet.run(detach(A2));
      await fleet.runJobs();
      await fleet.run(["ic ts-del ts1", "ic ts-add ts1"]);
      await fleet.runJobs();
      await fleet.run(attach(A2));
    },
    expected: ["b"],
    except: { "OVN's controllers": ["a", "b"] },
  },
  "a reuse of the name": {
    async run(fleet) {
      await fleet.run(["ic ts-del ts1"], ["ic ts-add ts1"]);
      await fleet.runJobs();
      await fleet.run(attach(B1));
      return [B1];
    },
    expected: ["b"],
  },
  "a reuse of the name while a zone is away": {
    async run(fleet) {
      await fleet.stopAz2();
      await fleet.run(...REUSE, attach(B1));
      await fleet.runJobs();
      return [B1];
    },
    expected: ["b"],
    except: JOINED_BY_OVN,
  },
  "a restore of NB from before a reuse of the name": {
    async run(fleet) {
      const restore = await backUpRemote(oracle.lab.getRemote("az2.nb"));
      await fleet.run(["ic ts-del ts1"]);
      await fleet.runJobs();
      await fleet.run(detach(A1), ["ic ts-add ts1"]);
      await fleet.runJobs();
      await fleet.run(attach(B1));
      await fleet.runJobs();
      // With the restored number, ovn-northd and the chassis would appear to have processed the rows already.
      const nbCfg = (await oracle.lab.query("az2 get NB_Global . nb_cfg")).trim();
      await restore();
      await fleet.run([`az2 set NB_Global . nb_cfg=${nbCfg}`]);
      return [B1];
    },
    expected: ["b"],
    except: JOINED_BY_OVN,
  },
  "a reuse of the name while all daemons are stopped": {
    async run(fleet) {
      await fleet.use({});
      await fleet.run(["ic ts-del ts1"], ["ic ts-add ts1"], attach(B1));
      return [B1];
    },
    expected: ["a", "b", "crossing"],
    except: WITHDRAWN_BY_CRON,
  },
  "a new tenant with the old port name, MAC and address while a zone is away": {
    async run(fleet) {
      await fleet.stopAz2();
      await fleet.run(...REUSE, attach(B1, "ts1", A1));
      await fleet.runJobs();
      return [B1];
    },
    expected: ["b", "crossing"],
    except: WITHDRAWN_BY_CRON,
  },
} satisfies Record<string, Operation>;

type Row = readonly [keyof typeof OPERATIONS, Arrangement];

const ALL_ROWS = (Object.keys(OPERATIONS) as Row[0][]).flatMap((operation) =>
  (Object.keys(ARRANGEMENTS) as Arrangement[]).map((arrangement): Row => [operation, arrangement]),
);
/** The rows that every run has. */
const REQUIRED_ROWS: Row[] = [
  ["a restore of NB from before a reuse of the name", "daemons"],
  ["a deletion that is undone while the controllers are paused", "one cron zone"],
  ["a reuse of the name", "only cron zones"],
];

/** Checks whether the first packet from a router's VM arrives, with or without a reply. */
async function arrives(from: Router, to: Router): Promise<boolean> {
  const { request } = await oracle.send({
    from: from.name,
    to: `10.0.${to.id}.10`,
    protocol: "udp",
    port: 53,
  });
  return request?.host === to.name;
}

async function checkRow(name: Row[0], arrangement: Arrangement): Promise<void> {
  const { prepare, run, expected, except }: Operation = OPERATIONS[name];
  const fleet = new Fleet(arrangement);
  // A reset keeps the records of the previous row's controllers.
  await oracle.lab.stopControllers();
  await oracle.lab.run(ZONES.map((zone) => `${zone} clear NB_Global . external_ids`));
  const hosts = [A1, A2, B1, B2];
  await oracle.deploy({ zones: ZONES, steps: [hosts.flatMap(create)], hosts, controller: () => null });
  await fleet.use(fleet.controllers);
  await fleet.run(["ic ts-add ts2"]);
  await fleet.runJobs();
  const prepared = prepare?.();
  for (const commands of [["ic ts-add ts1"], [...attach(A1), ...attach(A2)]]) {
    await fleet.run(commands);
    await oracle.waitForFlows(ZONES);
    await fleet.runJobs();
  }
  await oracle.change([]);
  expect(await arrives(A1, A2)).toBe(true);

  const attached = await run(fleet, prepared);
  await fleet.use(fleet.controllers);
  await fleet.runJobs();
  const remaining = [B1, B2].filter((router) => attached?.includes(router) !== true);
  await fleet.run(remaining.flatMap((router) => attach(router, attached === undefined ? "ts2" : "ts1")));
  await oracle.waitForFlows(ZONES);
  await fleet.runJobs();
  await oracle.change([]);

  const outcome = {
    a: (await arrives(A1, A2)) && (await arrives(A2, A1)),
    b: (await arrives(B1, B2)) && (await arrives(B2, B1)),
    crossing:
      (await arrives(B1, A2)) ||
      (await arrives(A2, B1)) ||
      (await arrives(A1, B2)) ||
      (await arrives(B2, A1)),
  };
  const observed = Object.entries(outcome).flatMap(([key, isTrue]) => (isTrue ? key : []));
  expect(observed).toEqual(except?.[arrangement] ?? expected);
}

/** The control needs a newer release, whose controller supports two routers of one zone on a switch. */
const ROWS_BY_RELEASE = groupByKeys(
  sampleOneMore(ALL_ROWS, REQUIRED_ROWS),
  ([, arrangement]): OvnRelease[] => [arrangement === "OVN's controllers" ? "sid" : "23.03.1"],
);

describe.each([...ROWS_BY_RELEASE])("on OVN %s", (release, rows) => {
  beforeAll(async () => {
    oracle = await PacketOracle.start(release);
    return () => oracle.stop();
  }, INSTALL_TIMEOUT_MS);

  it.each(rows)("%s, with %s", checkRow);
});
