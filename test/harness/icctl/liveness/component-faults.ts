/** The faults that stop one component from passing on changes, while packets are still forwarded. */
import { copyFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { IcDatabaseName } from "#core/model/index";
import { callUnixctl } from "#daemon/unixctl-client";
import { getRestrictedAccess } from "#sandbox/index";
import { getDatabaseFile } from "#test/harness/databases/database-clients";
import { createCluster, IcSbServer, waitForQuorum } from "#test/harness/databases/ic-sb-server";
import { runOrThrow } from "#test/harness/programs/process";
import { waitUntil } from "#test/harness/wait";
import type { LivenessSetup, LivenessTestbed } from "./liveness-testbed.ts";
import { ACTIVE_GATEWAY, STANDBY_GATEWAY } from "./liveness-testbed.ts";

/** A component of the testbed. */
export type Component = `controller ${string}` | `northd ${string}` | `gateway ${string}` | "IC-SB";

/**
 * The least that is needed to detect a fault.
 *
 * - `read`: no write.
 * - `write`: a write, such as an incremented sequence number.
 * - `none`: the OVN release offers no evidence.
 */
export type Evidence = "read" | "write" | "none";

/** Ends a fault. The deployment may still have to recover; see `LivenessTestbed.waitUntilHealthy`. */
export type Repair = () => Promise<void>;

export interface ComponentFault {
  readonly name: string;
  /** The component that a report must name. */
  readonly component: Component;
  /** The kind of IC-SB that the testbed must have. */
  readonly icSb: LivenessSetup["icSb"];
  /** The cause that a report must state. OVN's controller does not publish the cause of its own faults. */
  readonly cause?: RegExp;
  getEvidence(setup: LivenessSetup): Evidence;
  /** Resolves when the fault is in effect. */
  inject(testbed: LivenessTestbed): Promise<Repair>;
}

/** The zone of the faulty controller or northd. It must follow the changes of az1. */
const ZONE = "az2";

/** Checks whether a lock is the only evidence of a controller. OVN's responds only to `nb_ic_cfg`, which 23.03 lacks. */
export function hasSilentControllers({ controller, release }: LivenessSetup): boolean {
  return controller === "upstream" && release === "23.03.1";
}

/** Returns the evidence for a faulty controller that keeps its lock. */
function getLockHolderEvidence(setup: LivenessSetup): Evidence {
  if (setup.controller === "ovn-ic-tools") return "read";
  return hasSilentControllers(setup) ? "none" : "write";
}

/** Defines a fault of the controller that a restart ends. */
function defineControllerFault(
  name: string,
  inject: (testbed: LivenessTestbed) => unknown,
  overrides: Partial<ComponentFault> = {},
): ComponentFault {
  return {
    name: `controller ${name}`,
    component: `controller ${ZONE}`,
    icSb: "standalone",
    getEvidence: getLockHolderEvidence,
    async inject(testbed) {
      await inject(testbed);
      return async () => {
        for (const proxy of Object.values(testbed.proxies)) proxy.resume();
        await testbed.restartController(ZONE);
      };
    },
    ...overrides,
  };
}

/** Closes the controller's connections to a database, and leaves new connections without a reply. */
function cutOff({ proxies }: LivenessTestbed, database: IcDatabaseName): void {
  proxies[database].cut();
  proxies[database].stall();
}

/** Restarts the controller on the TLS listeners, with a new certificate that expires in `days` days. */
export async function useCertificate(
  testbed: LivenessTestbed,
  commonName: string,
  days: number,
): Promise<void> {
  const { layout } = testbed.sandbox;
  const { tls, ...remotes } = getRestrictedAccess(layout, ZONE);
  const certificate = join(testbed.getZone(ZONE).dir, "faulty-cert.pem");
  const request = `${certificate}.csr`;
  const subject = ["-subj", `/CN=${commonName}`];
  await runOrThrow(["openssl", "req", "-new", "-key", tls.privateKey, ...subject, "-out", request]);
  const signing = ["-CA", tls.caCert, "-CAkey", join(layout.icDir, "ca-key.pem"), "-days", String(days)];
  await runOrThrow(["openssl", "x509", "-req", "-in", request, ...signing, "-out", certificate]);
  await testbed.restartController(ZONE, { ...remotes, tls: { ...tls, certificate } });
}

async function useOldIcSb(testbed: LivenessTestbed): Promise<Repair> {
  const { sandbox } = testbed;
  const copy = new IcSbServer(sandbox, join(sandbox.layout.icDir, "copy"));
  copyFileSync(getDatabaseFile(sandbox.icSb), copy.file);
  await copy.start();
  await testbed.restartController(ZONE, { icSb: copy.remote });
  return async () => {
    await testbed.restartController(ZONE);
    await copy.kill();
  };
}

function defineNorthdFault(name: "killed" | "frozen" | "paused", evidence: Evidence): ComponentFault {
  return {
    name: `northd ${name}`,
    component: `northd ${ZONE}`,
    icSb: "standalone",
    getEvidence: () => evidence,
    async inject(testbed) {
      const northd = testbed.sandbox.processes.get(`${ZONE}/northd`);
      if (northd === undefined) throw new Error(`no northd in zone ${ZONE}`);
      const kill = async () => {
        northd.kill("SIGKILL");
        await northd.ended;
      };
      if (name === "killed") await kill();
      else if (name === "frozen") northd.kill("SIGSTOP");
      else {
        const socket = join(testbed.getZone(ZONE).dir, `ovn-northd.${northd.pid}.ctl`);
        // northd releases its lock in the main loop iteration after the first command.
        for (const command of ["pause", "status"]) await callUnixctl(socket, command, []);
      }
      return () => kill().then(() => northd.start());
    },
  };
}

function defineGatewayFault(role: string, name: string): ComponentFault {
  return {
    name: `${role} gateway's ovn-controller killed`,
    component: `gateway ${name}`,
    icSb: "standalone",
    getEvidence: () => "write",
    async inject({ oracle }) {
      await oracle.getChassis(name).killController();
      return () => oracle.getChassis(name).startController();
    },
  };
}

async function preventIcSbWrites({ icSbServers }: LivenessTestbed): Promise<Repair> {
  for (const server of icSbServers) await server.preventWrites();
  return async () => {
    for (const server of icSbServers) await server.allowWrites();
  };
}

async function breakQuorum({ icSbServers }: LivenessTestbed): Promise<Repair> {
  const [survivor, ...others] = icSbServers;
  for (const member of others) await member.kill();
  await waitUntil(async () => (await survivor?.readRole()) === "disconnected", "the quorum is lost");
  return async () => {
    for (const member of others) await member.start();
    await waitForQuorum(icSbServers);
  };
}

/** Makes a follower lose its file and create an empty cluster of its own. */
async function splitCluster({ sandbox, icSbServers }: LivenessTestbed): Promise<Repair> {
  const roles = await Promise.all(icSbServers.map((member) => member.readRole()));
  const member = icSbServers.findLast((_, i) => roles[i] !== "leader");
  if (member === undefined) throw new Error("IC-SB has no follower");
  const [saved, schema] = [`${member.file}.saved`, `${member.file}.ovsschema`];
  writeFileSync(schema, await runOrThrow(["ovsdb-client", "get-schema", member.remote]));
  await member.kill();
  renameSync(member.file, saved);
  await createCluster(sandbox, member, schema);
  return async () => {
    await member.kill();
    renameSync(saved, member.file);
    await member.start();
    await waitForQuorum(icSbServers);
  };
}

export const COMPONENT_FAULTS: readonly ComponentFault[] = [
  defineControllerFault("killed", (testbed) => testbed.getController(ZONE).kill(), {
    getEvidence: () => "read",
  }),
  defineControllerFault("frozen", (testbed) => testbed.getController(ZONE).signal("SIGSTOP")),
  defineControllerFault(
    "paused",
    async (testbed) => {
      await testbed.getController(ZONE).pause();
      await testbed.getController(ZONE).waitForState("paused");
    },
    { getEvidence: () => "read" },
  ),
  defineControllerFault("cut off from IC-NB", (testbed) => cutOff(testbed, "icNb"), { cause: /IC-NB/ }),
  defineControllerFault("cut off from IC-SB", (testbed) => cutOff(testbed, "icSb"), { cause: /IC-SB/ }),
  defineControllerFault("on an expired certificate", (testbed) => useCertificate(testbed, ZONE, -1), {
    cause: /expired/,
  }),
  defineControllerFault("on a wrong CN", (testbed) => useCertificate(testbed, "host7", 365), {
    cause: /host7/,
  }),
  {
    name: "controller on an old copy of IC-SB",
    component: `controller ${ZONE}`,
    icSb: "standalone",
    getEvidence: getLockHolderEvidence,
    inject: useOldIcSb,
  },
  defineNorthdFault("killed", "read"),
  defineNorthdFault("frozen", "write"),
  defineNorthdFault("paused", "read"),
  defineGatewayFault("standby", STANDBY_GATEWAY),
  defineGatewayFault("active", ACTIVE_GATEWAY),
  {
    name: "IC-SB cannot write its file",
    component: "IC-SB",
    icSb: "standalone",
    getEvidence: () => "write",
    inject: preventIcSbWrites,
  },
  {
    name: "IC-SB has no quorum",
    component: "IC-SB",
    icSb: "clustered",
    cause: /quorum/,
    getEvidence: () => "read",
    inject: breakQuorum,
  },
  {
    name: "IC-SB is split",
    component: "IC-SB",
    icSb: "clustered",
    cause: /clusters/,
    getEvidence: () => "read",
    inject: splitCluster,
  },
];

/** Lists the faults to inject. OVN's controller gets a sample of the controller faults. */
export function listComponentFaults({ controller }: Pick<LivenessSetup, "controller">): ComponentFault[] {
  return COMPONENT_FAULTS.filter(
    ({ name }) =>
      controller === "ovn-ic-tools" ||
      !name.startsWith("controller") ||
      /killed|frozen|cut off|old copy/.test(name),
  );
}

/** @throws Error if `COMPONENT_FAULTS` has no fault of this name. */
export function getComponentFault(name: string): ComponentFault {
  const fault = COMPONENT_FAULTS.find((candidate) => candidate.name === name);
  if (fault === undefined) throw new Error(`unknown fault "${name}"`);
  return fault;
}
