/** A real Prometheus server with the configuration, the rules and the dashboard in `contrib`. */
import { mkdtempSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { ROOT } from "#test/harness/programs/built-programs";
import { ChildDaemon } from "#test/harness/programs/process";
import { waitUntil } from "#test/harness/wait";

/** A process with metrics. */
export interface ScrapeTarget {
  readonly address: string;
  /** `instance` replaces the address, which differs in each run. */
  readonly labels: { readonly instance: string; readonly zone?: string };
}

/** The values that the panels of the dashboard show, by title and legend. */
export type PanelValues<Value = number> = Record<string, Record<string, Value>>;

interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [time: number, value: string];
}

interface Panel {
  readonly title: string;
  readonly targets?: readonly { readonly expr: string; readonly legendFormat: string }[];
}

const RULES_FILE = "ovn-ic.rules.yml";
const readContrib = (...path: string[]) => readFileSync(join(ROOT, "contrib", ...path), "utf8");

/** Waits until an exporter or Prometheus has logged the address on which it listens, and returns it. */
export async function readListenAddress(logFile: string): Promise<string> {
  const pattern = /(?:metrics at http:\/\/|"Listening on".* address=)([\d.:]+)\b/;
  const read = () => pattern.exec(readFileSync(logFile, "utf8"))?.[1] ?? "";
  await waitUntil(() => read() !== "", `${logFile} contains an address`);
  return read();
}

/** A Prometheus process that exits with the test process. */
export class Prometheus extends ChildDaemon {
  readonly #directory: string;
  #address = "";

  private constructor(directory: string) {
    const files = [`--config.file=${directory}/prometheus.yml`, `--storage.tsdb.path=${directory}/data`];
    super(["prometheus", ...files, "--web.listen-address=127.0.0.1:0"], join(directory, "log"));
    this.#directory = directory;
  }

  /** Starts a server without targets, in a new subdirectory of `parent`. */
  static async start(parent: string): Promise<Prometheus> {
    const directory = mkdtempSync(join(parent, "prometheus-"));
    const config: { scrape_configs: { job_name: string }[] } = parse(
      readContrib("prometheus/prometheus.yml"),
    );
    config.scrape_configs = config.scrape_configs.map((job) => ({
      ...job,
      static_configs: [],
      file_sd_configs: [{ files: [`${job.job_name}.json`], refresh_interval: "5s" }],
    }));
    writeFileSync(join(directory, "prometheus.yml"), JSON.stringify(config));
    // `keep_firing_for` does not affect the detection, and would add a minute to each fault. promtool tests it.
    const rules = readContrib("prometheus", RULES_FILE).replace(/^ +keep_firing_for:.*\n/gm, "");
    writeFileSync(join(directory, RULES_FILE), rules);
    const server = new Prometheus(directory);
    server.#address = await readListenAddress(join(directory, "log"));
    await waitUntil(async () => (await fetch(`http://${server.#address}/-/ready`)).ok, "Prometheus is ready");
    return server;
  }

  /** Replaces the targets of a job. Prometheus applies the change within seconds. */
  setTargets(
    job: "ovn-ic" | "ovn-ic-monitor" | "ovn-ic-gateway-ping",
    targets: readonly ScrapeTarget[],
  ): void {
    const file = join(this.#directory, `${job}.json`);
    const groups = targets.map(({ address, labels }) => ({ targets: [address], labels }));
    writeFileSync(`${file}.new`, JSON.stringify(groups));
    renameSync(`${file}.new`, file);
  }

  /** Evaluates a query over `ALERTS`, and returns sorted texts such as `OvnIcNoFailover az=az1`. */
  async listAlerts(expression: string): Promise<string[]> {
    const samples = await this.query(
      `group without (alertstate, severity, kind, code, check_group, finding) (${expression})`,
    );
    return samples
      .map(({ metric: { alertname, ...labels } }) =>
        [alertname, ...Object.entries(labels).map((label) => label.join("="))].join(" "),
      )
      .sort();
  }

  /**
   * Evaluates the queries of the dashboard.
   *
   * @param titles the panels to evaluate; all by default
   * @param zone the value of the variable `$zone`
   * @throws Error if two series of a panel have the same legend.
   */
  async readPanels(titles?: readonly string[], zone = ".*"): Promise<PanelValues> {
    const { panels }: { panels: Panel[] } = JSON.parse(readContrib("grafana/ovn-ic.json"));
    const result: PanelValues = {};
    for (const { title, targets } of panels) {
      if (targets === undefined || titles?.includes(title) === false) continue;
      const values: Record<string, number> = {};
      for (const { expr, legendFormat } of targets)
        for (const { metric, value } of await this.query(expr.replaceAll("$zone", zone))) {
          const legend = legendFormat.replace(/{{(\w+)}}/g, (_, name: string) => metric[name] ?? "").trim();
          if (legend in values) throw new Error(`panel "${title}" shows "${legend}" twice`);
          values[legend] = Number(value[1]);
        }
      result[title] = values;
    }
    return result;
  }

  /**
   * Evaluates an instant query.
   *
   * @throws Error if Prometheus rejects it.
   */
  async query(expression: string): Promise<Sample[]> {
    const response = await fetch(
      `http://${this.#address}/api/v1/query?query=${encodeURIComponent(expression)}`,
    );
    const body = await response.text();
    if (!response.ok) throw new Error(`cannot evaluate ${expression}: ${body}`);
    return JSON.parse(body).data.result;
  }
}
