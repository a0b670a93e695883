import { ECHO_REQUEST_BYTES, PROBE_DSCP } from "#ping/prober";
import type { DummyChassis } from "../packets/dummy-chassis.ts";
import { UNDERLAY_PORT } from "../packets/dummy-chassis.ts";
import { getDestinationMac } from "../packets/frames.ts";
import type { PacketOracle } from "../packets/packet-oracle.ts";

const POLL_INTERVAL_MS = 20;

/**
 * Carries the probes of `gateway ping --watch` and their replies between the chassis of an oracle. All other
 * frames are left to the oracle, so a cut affects neither `PacketOracle.send` nor BFD.
 */
export class ProbeUnderlay {
  readonly #cuts = new Set<readonly [from: string, to: string]>();
  readonly #timer: NodeJS.Timeout;

  constructor(oracle: PacketOracle) {
    const chassis = [...oracle.lab.sandbox.azs.keys()].flatMap((zone) =>
      [1, 2].map((n) => oracle.getChassis(`${zone}-gw${n}`)),
    );
    for (const sender of chassis)
      sender.interceptUnderlayFrame = (frame) => {
        if (!isProbe(frame)) return false;
        const receiver = chassis.find(({ mac }) => mac === getDestinationMac(frame));
        // A chassis whose ovs-vswitchd is not running loses the frame.
        if (receiver !== undefined && !this.#isCut(sender, receiver))
          receiver.inject(UNDERLAY_PORT, frame).catch(() => {});
        return true;
      };
    this.#timer = setInterval(() => {
      for (const node of chassis) node.pollUnderlay();
    }, POLL_INTERVAL_MS);
  }

  /** Drops the frames from one zone to another, in that direction only. Returns a function that ends the cut. */
  cut(from: string, to: string): () => void {
    const cut = [from, to] as const;
    this.#cuts.add(cut);
    return () => void this.#cuts.delete(cut);
  }

  /** Stops polling. Call this method before the oracle stops. */
  stop(): void {
    clearInterval(this.#timer);
  }

  #isCut(sender: DummyChassis, receiver: DummyChassis): boolean {
    return [...this.#cuts].some(([from, to]) => from === sender.zone.name && to === receiver.zone.name);
  }
}

/** Checks the EtherType, the IP version and the DSCP value of the inner packet. */
function isProbe(frame: Buffer): boolean {
  const offset = frame.length - ECHO_REQUEST_BYTES - 2;
  return (
    offset >= 0 &&
    [0x08004500 + (PROBE_DSCP << 2), 0x86dd6000 + (PROBE_DSCP << 6)].includes(frame.readUInt32BE(offset))
  );
}
