/** Runs etcd, the Kubernetes API server and the controller manager. There are no nodes, so pods never start. */
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ChildDaemon, runOrThrow } from "../harness/programs/process.ts";
import { waitUntil } from "../harness/wait.ts";

/** The directory in which `scripts/setup.sh --package` installs the programs. */
const PROGRAM_DIRECTORY = join(import.meta.dirname, "../../.cache/conda-forge/bin");
/** The servers need fixed ports, so each test process uses its own loopback address. */
const ADDRESS = `127.${1 + (process.pid % 254)}.${(process.pid >> 8) & 255}.100`;
const API_PORT = 26443;

/** A control plane with an empty cluster. */
export class KubernetesControlPlane {
  readonly #directory = mkdtempSync(join(tmpdir(), "kubernetes-"));
  readonly #daemons = new Map<string, ChildDaemon>();
  readonly #env = {
    PATH: `${PROGRAM_DIRECTORY}:${process.env.PATH}`,
    HOME: this.#directory,
    KUBECONFIG: join(this.#directory, "kubeconfig"),
  };

  /** Starts the servers and waits until the API server is ready. */
  async start(): Promise<void> {
    const token = randomUUID();
    const cluster = { server: `https://${ADDRESS}:${API_PORT}`, "insecure-skip-tls-verify": true };
    const config = {
      clusters: [{ name: "test", cluster }],
      users: [{ name: "test", user: { token } }],
      contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
      "current-context": "test",
    };
    writeFileSync(this.#env.KUBECONFIG, JSON.stringify(config));
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const key = this.writeFile("key.pem", privateKey.export({ type: "pkcs1", format: "pem" }).toString());
    const etcd = `http://${ADDRESS}:22379`;
    this.#spawn("etcd", {
      "data-dir": join(this.#directory, "etcd"),
      "listen-client-urls": etcd,
      "advertise-client-urls": etcd,
      "listen-peer-urls": `http://${ADDRESS}:22380`,
    });
    this.#spawn("kube-apiserver", {
      "etcd-servers": etcd,
      "bind-address": ADDRESS,
      "advertise-address": ADDRESS,
      "secure-port": String(API_PORT),
      // The default reconciler rejects a loopback address.
      "endpoint-reconciler-type": "none",
      "cert-dir": this.#directory,
      "token-auth-file": this.writeFile("tokens.csv", `${token},admin,1,system:masters\n`),
      "service-account-key-file": key,
      "service-account-signing-key-file": key,
      "service-account-issuer": "https://localhost",
      "service-cluster-ip-range": "10.96.0.0/24",
    });
    await waitUntil(() => this.#isReady(), "the API server is ready");
    this.#spawn("kube-controller-manager", {
      kubeconfig: this.#env.KUBECONFIG,
      controllers: "deployment,replicaset,disruption,serviceaccount",
      "leader-elect": "false",
      "secure-port": "0",
    });
  }

  /**
   * Runs `kubectl` as an administrator and returns its output.
   *
   * @throws Error if the command fails or the server returns a warning
   */
  kubectl(...args: readonly string[]): Promise<string> {
    return runOrThrow(["kubectl", ...args, "--warnings-as-errors"], this.#env);
  }

  /** Runs `helm` as an administrator and returns its output. */
  helm(...args: readonly string[]): Promise<string> {
    return runOrThrow(["helm", ...args], this.#env);
  }

  /** Writes a temporary file and returns its path. */
  writeFile(name: string, text: string): string {
    const path = join(this.#directory, name);
    writeFileSync(path, text);
    return path;
  }

  /** Kills the servers and removes their files. */
  async stop(): Promise<void> {
    for (const daemon of this.#daemons.values()) await daemon.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #spawn(program: string, options: Readonly<Record<string, string>>): void {
    const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
    const log = join(this.#directory, `${program}.log`);
    this.#daemons.set(log, new ChildDaemon([program, ...args], log, { env: this.#env }));
  }

  #isReady(): Promise<boolean> {
    for (const [log, daemon] of this.#daemons)
      if (!daemon.running) throw new Error(`the control plane failed to start: ${readFileSync(log, "utf8")}`);
    return this.kubectl("get", "--raw=/readyz").then(
      () => true,
      () => false,
    );
  }
}
