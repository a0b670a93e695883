// Encodes the few OpenFlow 1.5 messages that a prober sends. Section numbers refer to the OpenFlow Switch
// Specification 1.5.1. ovs-fields(7) and ovs-actions(7) describe the Nicira extensions.

import type { Address } from "#core/net/prefix";
import { formatAddress } from "#core/net/prefix";

/** The timeout after which Open vSwitch removes the flows that a killed process left behind. */
export const FLOW_HARD_TIMEOUT_SECONDS = 10;
/** The priority of the temporary flows, which is above that of OVN's flows in table 0. */
const FLOW_PRIORITY = 65000;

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
  multipartRequest: 18,
  multipartReply: 19,
  barrierRequest: 20,
  barrierReply: 21,
  setAsync: 28,
} as const;

/** The class, the number and the size in bytes of each match field (7.2.3). */
const FIELDS = {
  in_port: [0x8000, 0, 4],
  metadata: [0x8000, 2, 8],
  eth_dst: [0x8000, 3, 6],
  eth_src: [0x8000, 4, 6],
  eth_type: [0x8000, 5, 2],
  ip_dscp: [0x8000, 8, 1],
  ip_proto: [0x8000, 10, 1],
  ip_src: [0x8000, 11, 4],
  ip_dst: [0x8000, 12, 4],
  icmp_type: [0x8000, 19, 1],
  icmp_code: [0x8000, 20, 1],
  ipv6_src: [0x8000, 26, 16],
  ipv6_dst: [0x8000, 27, 16],
  icmpv6_type: [0x8000, 29, 1],
  tun_id: [0x8000, 38, 8],
  reg0: [1, 0, 4],
  reg13: [1, 13, 4],
  reg14: [1, 14, 4],
  tun_metadata0: [1, 40, 4],
} as const;

/** A number, a MAC address or an IP address. */
type FieldValue = number | string | Address;

/** The values of OpenFlow fields. Each field must follow its prerequisites. */
export type FlowFields = { readonly [Name in keyof typeof FIELDS]?: FieldValue };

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
const MULTIPART_FLOW_DESCRIPTIONS = 1;
const CONTROLLER_PORT = 0xfffffffd;
const REASON_ACTION = 1;
const NO_BUFFER = 0xffffffff;
/**
 * The OpenFlow controller ID to which responses are copied. It is not 0, so that ovn-controller does not
 * receive them. All probers share this ID, because one prober's flow can match the responses of another.
 */
const CONTROLLER_ID = 0x1c1c;
const MAX_COPIED_BYTES = 128;

/** Formats fields in the syntax of `ofproto/trace`. */
export function formatFields(fields: FlowFields): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${typeof value === "object" ? formatAddress(value) : value}`)
    .join(",");
}

/** Encodes a message. The transaction ID is zero, because ovs-vswitchd replies in order. */
export function encodeMessage(type: keyof typeof MESSAGE_TYPES, ...parts: Buffer[]): Buffer {
  const message = Buffer.concat([Buffer.of(VERSION, MESSAGE_TYPES[type], 0, 0), uint(4, 0), ...parts]);
  message.writeUInt16BE(message.length, 2);
  return message;
}

/** Encodes the messages that open a connection and subscribe to the packets that the response flows copy. */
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

/** Encodes a packet-out that sets fields, and submits a hexadecimal frame to a table (7.3.6). */
export function encodeInjection(fields: FlowFields, table: number, frame: string): Buffer {
  const actions = Buffer.concat([
    ...encodeFields(fields).map((field) => encodeTlv("setField", field)),
    encodeResubmit(table),
  ]);
  const match = encodeTlv("match", ...encodeFields({ in_port: CONTROLLER_PORT }));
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
 * Encodes a temporary flow that copies packets to the probers. The packet continues through OVN's flows, so the
 * flow never drops traffic. Setting reg0 prevents a second match. OVN clears it before the egress pipeline.
 *
 * @param owner the upper 32 bits of the cookie, which OVN does not use
 */
export function encodeResponseFlow(owner: number, fields: FlowFields): Buffer {
  // Use `owner` as the mask of reg0, so that the flows of two probers differ and do not replace each other.
  // The mask does not affect which packets match, because reg0 starts as zero.
  const match = encodeTlv("match", encodeField("reg0", 0, owner), ...encodeFields(fields));
  const instruction = encodeTlv(
    "applyActions",
    uint(4, 0),
    encodeNiciraAction(
      NICIRA.controllerAction,
      uint(2, MAX_COPIED_BYTES),
      uint(2, CONTROLLER_ID),
      uint(1, REASON_ACTION),
    ),
    encodeTlv("setField", encodeField("reg0", 0xffffffff)),
    encodeResubmit(0),
  );
  return encodeFlowMod("add", owner, match, instruction);
}

/** Encodes the removal of all flows of an owner. */
export function encodeFlowRemoval(owner: number): Buffer {
  return encodeFlowMod("delete", owner, encodeTlv("match"));
}

/** Encodes a request for the flows of an owner (7.3.5.2). */
export function encodeFlowQuery(owner: number): Buffer {
  const typeAndFlags = [uint(2, MULTIPART_FLOW_DESCRIPTIONS), uint(6, 0)];
  const tablePortAndGroup = [uint(4, 0), Buffer.alloc(8, 0xff), uint(4, 0)];
  const cookieAndMask = [uint(4, owner), uint(4, 0), Buffer.alloc(8, 0xff)];
  return encodeMessage(
    "multipartRequest",
    ...typeAndFlags,
    ...tablePortAndGroup,
    ...cookieAndMask,
    encodeTlv("match"),
  );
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

function encodeFields(fields: FlowFields): Buffer[] {
  return Object.entries(fields).map(([name, value]) => encodeField(name as keyof FlowFields, value));
}

function encodeField(name: keyof FlowFields, value: FieldValue, mask?: number): Buffer {
  const [fieldClass, field, bytes] = FIELDS[name];
  const hasMask = mask !== undefined;
  const payload = Buffer.concat([encodeValue(bytes, value), ...(hasMask ? [uint(bytes, mask)] : [])]);
  return Buffer.concat([
    uint(2, fieldClass),
    Buffer.of((field << 1) | Number(hasMask), payload.length),
    payload,
  ]);
}

function encodeValue(bytes: number, value: FieldValue): Buffer {
  if (typeof value === "number") return uint(bytes, value);
  if (typeof value === "string") return Buffer.from(value.split(":").map((byte) => Number(`0x${byte}`)));
  return Buffer.concat(value.words.map((word) => uint(4, word >>> 0)));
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
function uint(bytes: number, value: number): Buffer {
  const [buffer, width] = [Buffer.alloc(bytes), Math.min(bytes, 4)];
  buffer.writeUIntBE(value, bytes - width, width);
  return buffer;
}
