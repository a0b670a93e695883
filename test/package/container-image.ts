/** Builds an image with buildah, and runs it with crun. Requires root. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { ROOT } from "../harness/programs/built-programs.ts";
import type { ProgramResult } from "../harness/programs/ic-daemon.ts";
import { runProgram } from "../harness/programs/ic-daemon.ts";
import { ChildDaemon } from "../harness/programs/process.ts";

export const CONTAINERFILE = join(ROOT, "contrib/Containerfile");
const IMAGE_NAME = "ovn-ic-tools";
/** The dev container installs hundreds of packages, while other tests boot systems on the same cores. */
export const IMAGE_BUILD_TIMEOUT_MS = 1_800_000;

/** A mount, as in the OCI Runtime Specification. */
export interface Mount {
  readonly destination: string;
  readonly type: string;
  readonly source: string;
  readonly options: readonly string[];
}

/** The settings of a container. It always has a read-only root, no capabilities and the host's network. */
export interface ContainerOptions {
  /** Replaces the image's entry point. */
  readonly command?: readonly string[] | undefined;
  readonly args: readonly string[];
  /** Additional variables, as NAME=VALUE. */
  readonly env: readonly string[];
  readonly mounts: readonly Mount[];
  /** Replaces the image's user, as UID:GID. */
  readonly user?: string;
}

/** The image's defaults, as in the OCI Image Specification. */
interface ImageConfig {
  readonly User: string;
  readonly Env: readonly string[];
  readonly Entrypoint: readonly string[];
  readonly Cmd?: readonly string[];
}

const SYSTEM_MOUNTS: readonly Mount[] = [
  { destination: "/proc", type: "proc", source: "proc", options: [] },
  { destination: "/dev", type: "tmpfs", source: "tmpfs", options: ["mode=755"] },
];

/** A command prefix. Even without cgroups, crun refuses to run on a host that mounts both cgroup versions. */
const WITH_CGROUP_V2 = [
  "unshare",
  "--mount",
  "sh",
  "-c",
  'mount -t cgroup2 none /sys/fs/cgroup && exec "$@"',
  "sh",
];

/** Runs a step of the build, which can take minutes, and returns its output. */
async function runBuildStep(...command: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await runProgram(command, process.env, IMAGE_BUILD_TIMEOUT_MS);
  if (status !== 0) throw new Error(`${command.join(" ")}: ${stdout.slice(-2000)}${stderr}`);
  return stdout.trim();
}

/** A shell script that creates a minimal system of the Debian release `$1` in `$2` from the mirror `$3`. */
const CREATE_DEBIAN_ROOT = `
  [ ! -e "$2" ] || exit 0
  rm -rf --one-file-system "$2.new"
  debootstrap --variant=minbase "$1" "$2.new" "$3"
  chroot "$2.new" apt-get distclean
  # Keep the host's settings for access to the mirror.
  apt-config dump Acquire::http Acquire::Check-Date Acquire::Check-Valid-Until >"$2.new/etc/apt/apt.conf.d/host"
  mv "$2.new" "$2"`;

/** Returns the directory of a minimal Debian system, and creates it if necessary. */
async function ensureDebianRoot(suite: string): Promise<string> {
  const root = join(ROOT, ".cache", `minimal-${suite}`);
  const mirror = await runBuildStep(join(ROOT, "scripts/apt/find-debian-mirror.sh"));
  // Test files run in parallel.
  await runBuildStep("flock", `${root}.lock`, "sh", "-ec", CREATE_DEBIAN_ROOT, "sh", suite, root, mirror);
  return root;
}

/** The image, in a temporary storage. */
export class ContainerImage {
  readonly #directory = mkdtempSync(join(tmpdir(), "image-"));
  #built: { readonly root: string; readonly config: ImageConfig } | undefined;

  /** Builds contrib/Containerfile from only a release tarball, as the publishing workflow does. */
  async buildFromTarball(tarball: string): Promise<void> {
    const context = join(this.#directory, "context");
    mkdirSync(context);
    await runBuildStep("tar", "-xf", tarball, "--strip-components=1", "-C", context);
    await this.build(join(context, "share/doc/ovn-ic-tools/contrib/Containerfile"), context);
  }

  /** Builds a Containerfile that is based on Debian's slim image. */
  async build(file: string, context: string): Promise<void> {
    // buildah requires that netavark exists, but does not run it for a build on the host's network.
    symlinkSync("/bin/false", join(this.#directory, "netavark"));
    const policy = join(this.#directory, "policy.json");
    writeFileSync(policy, JSON.stringify({ default: [{ type: "insecureAcceptAnything" }] }));
    const policyOption = `--signature-policy=${policy}`;
    await this.#createBaseImage(file, policyOption);
    const options = ["--pull=never", "--isolation=chroot", policyOption, `--tag=${IMAGE_NAME}`];
    // By default, buildah raises these limits, which fails if the tests themselves run in a container.
    const limits = ["--ulimit=nofile=1024:1024", "--ulimit=nproc=4096:4096"];
    await this.#buildah("build", ...options, ...limits, `--file=${file}`, context);
    const container = await this.#buildah("from", "--pull=never", policyOption, IMAGE_NAME);
    const { OCIv1 } = JSON.parse(await this.#buildah("inspect", "--type=image", IMAGE_NAME));
    this.#built = { root: await this.#buildah("mount", container), config: OCIv1.config };
  }

  /** Starts a container, which is killed when the test ends. */
  run(options: ContainerOptions): Container {
    if (this.#built === undefined) throw new Error("the image has not been built");
    const { root, config } = this.#built;
    const [uid, gid] = (options.user ?? config.User).split(":").map(Number);
    const args = options.args.length > 0 || options.command ? options.args : (config.Cmd ?? []);
    const spec = {
      ociVersion: "1.0.0",
      root: { path: root, readonly: true },
      process: {
        args: [...(options.command ?? config.Entrypoint), ...args],
        env: [...config.Env, ...options.env],
        cwd: "/",
        user: { uid, gid },
        capabilities: {},
        noNewPrivileges: true,
      },
      mounts: [...SYSTEM_MOUNTS, ...options.mounts],
      linux: { namespaces: [{ type: "pid" }, { type: "mount" }, { type: "ipc" }] },
    };
    const bundle = mkdtempSync(join(this.#directory, "bundle-"));
    writeFileSync(join(bundle, "config.json"), JSON.stringify(spec));
    const container = new Container(bundle);
    onTestFinished(() => container.kill());
    return container;
  }

  /** Removes the storage. */
  remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /** Creates a stand-in for the base image, so that the tests need no image registry. */
  async #createBaseImage(file: string, policyOption: string): Promise<void> {
    const [, name, suite] = /^FROM (\S+\/debian:(\w+)-slim)$/m.exec(readFileSync(file, "utf8")) ?? [];
    if (name === undefined || suite === undefined)
      throw new Error("the base image is not Debian's slim image");
    const container = await this.#buildah("from", policyOption, "scratch");
    const root = await this.#buildah("mount", container);
    await runBuildStep("cp", "--archive", `${await ensureDebianRoot(suite)}/.`, root);
    const path = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    await this.#buildah("config", `--env=${path}`, "--cmd=bash", container);
    await this.#buildah("commit", "--rm", policyOption, container, name);
  }

  /** The vfs driver works on any file system, and leaves no mounts behind. */
  #buildah(...args: readonly string[]): Promise<string> {
    const storage = [`--root=${this.#directory}/storage`, `--runroot=${this.#directory}/run`];
    const helpers = `CONTAINERS_HELPER_BINARY_DIR=${this.#directory}`;
    return runBuildStep("env", helpers, "buildah", "--storage-driver=vfs", ...storage, ...args);
  }
}

/** A container that was started from an OCI bundle. */
export class Container {
  readonly #crun: readonly string[];
  readonly #log: string;
  readonly #process: ChildDaemon;

  constructor(bundle: string) {
    this.#crun = [...WITH_CGROUP_V2, "crun", `--root=${join(bundle, "state")}`, "--cgroup-manager=disabled"];
    this.#log = join(bundle, "log");
    this.#process = new ChildDaemon([...this.#crun, "run", `--bundle=${bundle}`, "test"], this.#log);
  }

  /** The container's standard output and standard error. */
  get log(): string {
    return readFileSync(this.#log, "utf8");
  }

  get running(): boolean {
    return this.#process.running;
  }

  /** Runs a command with the container's user and environment. */
  exec(...command: readonly string[]): Promise<ProgramResult> {
    return runProgram([...this.#crun, "exec", "test", ...command]);
  }

  /** Waits until the container has ended, and returns its exit status. */
  async wait(): Promise<number | null> {
    await this.#process.exited;
    return this.#process.child.exitCode;
  }

  /** Sends SIGTERM, and returns the exit status. */
  async stop(): Promise<number | null> {
    await runProgram([...this.#crun, "kill", "test", "TERM"]);
    return this.wait();
  }

  async kill(): Promise<void> {
    await runProgram([...this.#crun, "kill", "test", "KILL"]);
    await this.#process.kill();
  }
}
