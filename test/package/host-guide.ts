/**
 * Runs the commands of the guides for real hosts. In their `sh` blocks, a comment such as `# On az2 and az3` or
 * `# On each host` starts a step, and may continue after a comma.
 * A `text` block that directly follows has the output of the last step. As in the sandbox's guides, a comment
 * `<!-- filter: PIPELINE -->` directly before the block selects that output, but from standard output only.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { EXAMPLE_PATTERN, filterOutput } from "../harness/guide-examples.ts";
import { ROOT } from "../harness/programs/built-programs.ts";
import type { Host, HostName } from "./production-hosts.ts";
import { HOST_NAMES } from "./production-hosts.ts";

export interface Step {
  readonly hosts: readonly HostName[] | "new servers";
  readonly commands: string;
  /** The documented output, if any. */
  readonly output: string | undefined;
  /** The pipeline that selects the documented output, if any. */
  readonly filter: string | undefined;
}

export interface RunOptions {
  /** The hosts of a step that starts with `# On each new server`. */
  readonly newServers?: readonly HostName[];
  /** Runs after the commands of each step on each host. */
  readonly afterEach?: () => Promise<void>;
}

const HEADING_OR_BLOCK = new RegExp(`^#+ (?<heading>[^\\n]+)$|${EXAMPLE_PATTERN.source}`, "gms");

function parseHosts(comment: string): Step["hosts"] {
  if (comment === "# On each new server") return "new servers";
  if (comment === "# On each host") return [...HOST_NAMES];
  const hosts = HOST_NAMES.filter((name) => comment.includes(name));
  if (comment !== `# On ${hosts.join(" and ")}`) throw new Error(`expected the hosts of a step: ${comment}`);
  return hosts;
}

function parseSteps(block: string, output: string | undefined, filter: string | undefined): Step[] {
  return block.split(/^(?=# On )/m).map((commands, index, all) => ({
    hosts: parseHosts(commands.split(/[,\n]/)[0] ?? ""),
    commands,
    output: index === all.length - 1 ? output : undefined,
    filter,
  }));
}

/** Returns the first code block in `language` after a heading, for a guide whose blocks name no hosts. */
export function readCodeBlock(page: string, heading: string, language: string): string {
  const [, section = ""] = readFileSync(join(ROOT, page), "utf8").split(`# ${heading}\n`);
  const block = section.split(`\`\`\`${language}\n`)[1]?.split("```")[0];
  if (block === undefined) throw new Error(`${page} has no ${language} block after the heading "${heading}"`);
  return block;
}

export class HostGuide {
  readonly text: string;
  /** The steps between each heading and the next. */
  readonly #sections = new Map<string, Step[]>();
  readonly #completed = new Set<Step>();
  readonly #getHost: (name: HostName) => Host;

  constructor(pages: readonly string[], getHost: (name: HostName) => Host) {
    this.#getHost = getHost;
    this.text = pages.map((page) => readFileSync(join(ROOT, page), "utf8")).join("\n");
    let steps: Step[] = [];
    for (const { groups: { heading, commands = "", output, filter } = {} } of this.text.matchAll(
      HEADING_OR_BLOCK,
    )) {
      if (heading === undefined) steps.push(...parseSteps(commands, output, filter));
      else {
        // One guide can repeat the heading of another, to link to it.
        steps = this.#sections.get(heading) ?? [];
        this.#sections.set(heading, steps);
      }
    }
  }

  /** @throws Error if the section has no commands. */
  getSteps(heading: string): readonly Step[] {
    const steps = this.#sections.get(heading) ?? [];
    if (steps.length === 0) throw new Error(`the guides have no commands under the heading "${heading}"`);
    return steps;
  }

  /** Runs the steps of a section, and returns their output. */
  runSection(heading: string, options: RunOptions = {}): Promise<string> {
    return this.runSteps(this.getSteps(heading), options);
  }

  /**
   * Runs each step in a new shell, on one host at a time.
   *
   * @throws Error if any command fails, or if the output differs from the documented output.
   */
  async runSteps(steps: readonly Step[], { newServers = [], afterEach }: RunOptions = {}): Promise<string> {
    let printed = "";
    for (const step of steps) {
      for (const name of step.hosts === "new servers" ? newServers : step.hosts) {
        const output = await this.#getHost(name).runScript(step.commands);
        if (step.output !== undefined)
          expect(filterOutput(output, step.filter), step.commands).toBe(step.output);
        printed += output;
        await afterEach?.();
      }
      this.#completed.add(step);
    }
    return printed;
  }

  /** Returns the commands of the steps that have not run. */
  listSkippedSteps(): string[] {
    const steps = [...this.#sections.values()].flat();
    return steps.filter((step) => !this.#completed.has(step)).map(({ commands }) => commands);
  }
}
