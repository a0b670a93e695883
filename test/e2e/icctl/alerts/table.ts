/** The alert table: each row is a fault, which must raise one alert and no other page. */
import { expect, vi } from "vitest";
import type { Sandbox } from "#sandbox/index";
import type { Repair } from "#test/harness/icctl/liveness/component-faults";
import type { PanelValues, Prometheus } from "./prometheus.ts";

/** A fault of a deployment, and its expected effects. */
export interface AlertRow<Deployment> {
  readonly name: string;
  /** The alert or alerts that must fire, in the format of `Prometheus.listAlerts`. */
  readonly alert: string | readonly string[];
  /** The values that some panels must show during the fault. */
  readonly panels?: PanelValues<unknown>;
  inject(deployment: Deployment): Promise<Repair>;
  /** Checks further effects, while the alert is firing. */
  verify?(deployment: Deployment): Promise<void>;
}

/** Receives the time from the start of a fault's injection until its alert fired. */
export type DetectionListener = (fault: string, alert: string, seconds: number) => void;

/** The timeout exceeds the longest `for` period of the alerts in the table. */
const WAIT_OPTIONS = { timeout: 180_000, interval: 500 };

/** Matches any number above zero, for rates that depend on the speed of the machine. */
export const POSITIVE: unknown = expect.toSatisfy((value: number) => value > 0);

/** Polls until the result matches `expected`, which may contain asymmetric matchers. */
export function waitForValue(read: () => Promise<unknown>, expected: unknown): Promise<void> {
  return vi.waitFor(async () => expect(await read()).toEqual(expected), WAIT_OPTIONS);
}

/** Waits until some panels show exactly the given values. */
export function waitForPanels(prometheus: Prometheus, panels: PanelValues<unknown>): Promise<void> {
  return waitForValue(() => prometheus.readPanels(Object.keys(panels)), panels);
}

/** Waits until all zones are healthy, and no page is pending or firing. */
export async function waitForRecovery(prometheus: Prometheus, { azs }: Sandbox): Promise<void> {
  await waitForPanels(prometheus, { Zones: Object.fromEntries([...azs.keys()].map((zone) => [zone, 0])) });
  await waitForValue(() => prometheus.listAlerts('ALERTS{severity="critical"}'), []);
}

/** Injects a fault, checks its alert and panels, repairs it, and checks that no other page has fired. */
export async function checkRow<Deployment extends { readonly sandbox: Sandbox }>(
  prometheus: Prometheus,
  deployment: Deployment,
  { name, alert, panels = {}, inject, verify }: AlertRow<Deployment>,
  onDetected?: DetectionListener,
): Promise<void> {
  const alerts = [alert].flat();
  const listOthers = async (expression: string) =>
    (await prometheus.listAlerts(expression)).filter((activeAlert) => !alerts.includes(activeAlert));
  await waitForRecovery(prometheus, deployment.sandbox);
  const startedAt = Date.now();
  const repair = await inject(deployment);
  try {
    await waitForValue(
      () => prometheus.listAlerts('ALERTS{alertstate="firing"}'),
      expect.arrayContaining(alerts),
    );
    onDetected?.(name, alerts.join(", "), (Date.now() - startedAt) / 1000);
    await waitForPanels(prometheus, panels);
    await verify?.(deployment);
    // A page that is still pending would fire if the fault lasted longer.
    await waitForValue(() => listOthers('ALERTS{severity="critical"}'), []);
  } finally {
    await repair();
  }
  await waitForRecovery(prometheus, deployment.sandbox);
  for (const expectedAlert of alerts)
    await waitForValue(() => prometheus.listAlerts("ALERTS"), expect.not.arrayContaining([expectedAlert]));
  const history = `ALERTS{severity="critical", alertstate="firing"}[${Date.now() - startedAt}ms]`;
  expect(await listOthers(`max_over_time(${history})`)).toEqual([]);
}
