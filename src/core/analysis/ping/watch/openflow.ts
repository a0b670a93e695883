// Encodes the few OpenFlow 1.5 messages that the watcher sends. Section numbers refer to the OpenFlow Switch
// Specification 1.5.1. ovs-fields(7) and ovs-actions(7) describe the Nicira extensions.

import type { EchoEndpoint } from "#core/net/echo-request";
import type { EchoPath } from "../echo-session.ts";
import { FLOW_HARD_TIMEOUT_SECONDS, FLOW_PRIORITY, WATCH_DSCP } from "../echo-session.ts";
import { INGRESS_TABLE, listInjectionFields } from "../pipeline.ts";
import type { ActiveTransitPort } from "../targets.ts";

/** The size of the header of a message: version, type, length and transaction ID (7.1.1). */
export const OPENFLOW_HEADER_BYTES = 8;

/** The values of a header's type field. */
export const MESSAGE_TYPES = {
  hello: 0,
  error: 1,
  echoRequest: 2,
  echoReply: 3,
  experimenter: 4,
  packetIn: 10,
  packetOut: 13,
  flowMod: 14,
  barrierRequest: 20,
  barrierReply: 21,
  setAsync: 28,
} as const;

/** The class and the number of each match field (7.2.3). */
const FIELDS = {
  in_port: [0x8000, 0],
  metadata: [0x8000, 2],
  eth_dst: [0x8000, 3],
  eth_src: [0x8000, 4],
  eth_type: [0x8000, 5],
  ip_dscp: [0x8000, 8],
  ip_proto: [0x8000, 10],
  ip_src: [0x8000, 11],
  ip_dst: [0x8000, 12],
  icmp_type: [0x8000, 19],
  ipv6_src: [0x8000, 26],
  ipv6_dst: [0x8000, 27],
  icmpv6_type: [0x8000, 29],
  reg0: [1, 0],
  reg13: [1, 13],
  reg14: [1, 14],
} as const;

const VERSION = 6;
const NICIRA = {
  vendor: 0x2320,
  setControllerId: 20,
  controllerAction: 20,
  resubmitAction: 14,
  inPort: 0xfff8,
};
const TLV_TYPES = { match: 1, packetInMask: 1, applyActions: 4, setField: 25, experimenter: 0xffff };
const FLOW_COMMANDS = { add: 0, delete: 3 };
const CONTROLLER_PORT = 0xfffffffd;
const REASON_ACTION = 1;
const NO_BUFFER = 0xffffffff;
/** Keeps the replies from ovn-controller, which has ID 0. All watchers share this ID, and therefore their flows. */
const CONTROLLER_ID = 0x1c1c;
const MAX_COPIED_BYTES = 128;

/** Encodes a message. The transaction ID is zero, because ovs-vswitchd replies in order. */
export function encodeMessage(type: keyof typeof MESSAGE_TYPES, ...parts: Buffer[]): Buffer {
  const message = Buffer.concat([Buffer.of(VERSION, MESSAGE_TYPES[type], 0, 0), uint(4, 0), ...parts]);
  message.writeUInt16BE(message.length, 2);
  return message;
}

/** Encodes the messages that open a connection and subscribe to the packets that the reply flows copy. */
export function encodeHandshake(): Buffer[] {
  return [
    encodeMessage("hello"),
    encodeMessage(
      "experimenter",
      uint(4, NICIRA.vendor),
      uint(4, NICIRA.setControllerId),
      uint(8, CONTROLLER_ID),
    ),
    // OFPT_SET_CONFIG would also subscribe, but it overwrites the bridge's handling of fragments.
    encodeMessage("setAsync", encodeTlv("packetInMask", uint(4, 1 << REASON_ACTION))),
  ];
}

/** Encodes a packet-out that injects a hexadecimal frame as if the local router had sent it (7.3.6). */
export function encodeInjection(port: ActiveTransitPort, frame: string): Buffer {
  const actions = Buffer.concat([
    ...listInjectionFields(port).map(({ name, bytes, value }) =>
      encodeTlv("setField", encodeField(name, uint(bytes, value))),
    ),
    encodeResubmit(INGRESS_TABLE),
  ]);
  const match = encodeTlv("match", encodeField("in_port", uint(4, CONTROLLER_PORT)));
  return encodeMessage(
    "packetOut",
    uint(4, NO_BUFFER),
    uint(2, actions.length),
    uint(2, 0),
    match,
    actions,
    Buffer.from(frame, "hex"),
  );
}

/**
 * Encodes a temporary flow that copies the replies of a path to the watcher. As with the counting flows of an
 * echo session, the packet continues through OVN's flows, and reg0 prevents a second match.
 *
 * @param owner the upper 32 bits of the cookie
 */
export function encodeReplyFlow(owner: number, { source, destination }: EchoPath, ofport: number): Buffer {
  const isIpv4 = source.address.family === 4;
  const encodeMac = ({ mac }: EchoEndpoint) => Buffer.from(mac.split(":").map((byte) => Number(`0x${byte}`)));
  const encodeIp = ({ address }: EchoEndpoint) =>
    Buffer.concat(address.words.map((word) => uint(4, word >>> 0)));
  const match = encodeTlv(
    "match",
    encodeField("in_port", uint(4, ofport)),
    encodeField("reg0", uint(4, 0)),
    encodeField("eth_src", encodeMac(destination)),
    encodeField("eth_dst", encodeMac(source)),
    encodeField("eth_type", uint(2, isIpv4 ? 0x0800 : 0x86dd)),
    encodeField(isIpv4 ? "ip_src" : "ipv6_src", encodeIp(destination)),
    encodeField(isIpv4 ? "ip_dst" : "ipv6_dst", encodeIp(source)),
    encodeField("ip_dscp", uint(1, WATCH_DSCP)),
    encodeField("ip_proto", uint(1, isIpv4 ? 1 : 58)),
    isIpv4 ? encodeField("icmp_type", uint(1, 0)) : encodeField("icmpv6_type", uint(1, 129)),
  );
  const instruction = encodeTlv(
    "applyActions",
    uint(4, 0),
    encodeNiciraAction(
      NICIRA.controllerAction,
      uint(2, MAX_COPIED_BYTES),
      uint(2, CONTROLLER_ID),
      uint(1, REASON_ACTION),
    ),
    encodeTlv("setField", encodeField("reg0", uint(4, 0xffffffff))),
    encodeResubmit(0),
  );
  return encodeFlowMod("add", owner, match, instruction);
}

/** Encodes the removal of all reply flows of an owner. */
export function encodeFlowRemoval(owner: number): Buffer {
  return encodeFlowMod("delete", owner, encodeTlv("match"));
}

/** Encodes a change of table 0 (7.3.4.2). */
function encodeFlowMod(command: keyof typeof FLOW_COMMANDS, owner: number, ...rest: Buffer[]): Buffer {
  const cookie = [uint(4, owner), uint(4, 0)];
  const cookieMask = Buffer.alloc(8, command === "delete" ? 0xff : 0);
  const tableAndCommand = Buffer.of(0, FLOW_COMMANDS[command]);
  const timeouts = [uint(2, 0), uint(2, FLOW_HARD_TIMEOUT_SECONDS)];
  const bufferPortAndGroup = Buffer.alloc(12, 0xff);
  const flagsAndImportance = uint(4, 0);
  return encodeMessage(
    "flowMod",
    ...cookie,
    cookieMask,
    tableAndCommand,
    ...timeouts,
    uint(2, FLOW_PRIORITY),
    bufferPortAndGroup,
    flagsAndImportance,
    ...rest,
  );
}

function encodeResubmit(table: number): Buffer {
  return encodeNiciraAction(NICIRA.resubmitAction, uint(2, NICIRA.inPort), uint(1, table));
}

function encodeNiciraAction(subtype: number, ...parts: Buffer[]): Buffer {
  return encodeTlv("experimenter", uint(4, NICIRA.vendor), uint(2, subtype), ...parts);
}

function encodeField(name: keyof typeof FIELDS, value: Buffer): Buffer {
  const [fieldClass, field] = FIELDS[name];
  return Buffer.concat([uint(2, fieldClass), Buffer.of(field << 1, value.length), value]);
}

/** Encodes a structure that is padded to a multiple of 8 bytes. The length of a match excludes the padding. */
function encodeTlv(type: keyof typeof TLV_TYPES, ...parts: Buffer[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 4);
  const padded = Math.ceil(length / 8) * 8;
  return Buffer.concat([
    uint(2, TLV_TYPES[type]),
    uint(2, type === "match" ? length : padded),
    ...parts,
    Buffer.alloc(padded - length),
  ]);
}

/** Encodes a value of at most 32 bits in network byte order. */
function uint(bytes: 1 | 2 | 4 | 8, value: number): Buffer {
  const [buffer, width] = [Buffer.alloc(bytes), Math.min(bytes, 4)];
  buffer.writeUIntBE(value, bytes - width, width);
  return buffer;
}
