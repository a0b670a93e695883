/**
 * The desired configuration. It consists of the transit switches, each zone's gateways, and one router per
 * zone with static routes. Gateway gwN, switch ts1 and route 172.16.N.0/24 are permanent, so they must never
 * be withdrawn during a fault.
 */

export interface DesiredZoneState {
  /** The zone number, used in addresses. */
  readonly n: number;
  readonly gateways: Set<string>;
  readonly attachedSwitches: Set<number>;
  readonly routes: Set<string>;
}

export class DesiredState {
  readonly switches = new Set([1]);
  readonly zones: ReadonlyMap<string, DesiredZoneState>;
  readonly #listeners = new Set<() => void>();

  constructor(zones: readonly string[]) {
    this.zones = new Map(
      zones.map((name, i) => {
        const n = i + 1;
        const core = {
          gateways: new Set([`gw${n}`]),
          attachedSwitches: new Set([1]),
          routes: new Set([`172.16.${n}.0/24`]),
        };
        return [name, { n, ...core }];
      }),
    );
  }

  zone(name: string): DesiredZoneState {
    const zone = this.zones.get(name);
    if (zone === undefined) throw new Error(`no zone ${name}`);
    return zone;
  }

  onChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  /** Makes one random change. */
  mutate(random: () => number): void {
    const zones = [...this.zones.values()];
    const zone = zones[Math.floor(random() * zones.length)];
    if (zone === undefined) return;
    const kind = random();
    const number = 2 + Math.floor(random() * 3);
    if (kind < 0.15) toggle(this.switches, number);
    else if (kind < 0.35) toggle(zone.attachedSwitches, number);
    else if (kind < 0.45) toggle(zone.gateways, `gw${zone.n}${number}`);
    else toggle(zone.routes, `172.${20 + zone.n}.${Math.floor(random() * 40)}.0/24`);
    for (const listener of this.#listeners) listener();
  }
}

function toggle<T>(set: Set<T>, element: T): void {
  if (!set.delete(element)) set.add(element);
}
