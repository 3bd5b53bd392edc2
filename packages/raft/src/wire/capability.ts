/**
 * A feature that a server announces. Every release that may run beside this one has all of these.
 *
 * - `many-groups`: one connection carries the messages of any number of groups.
 * - `restore-entries`: the log may hold the pieces of a backup.
 * - `receipts`: while bytes arrive on a connection, the server repeats its answer to the hello.
 *   This lets the dialling side tell a slow connection from a dead one.
 */
export type RaftCapability = 'many-groups' | 'restore-entries' | 'receipts';

/** The message formats that a server can read and write, and its capabilities. */
export interface PeerProtocol {
  readonly versionMin: number;
  readonly versionMax: number;
  readonly capabilities: ReadonlySet<RaftCapability>;
}

/** The oldest and the newest message format that this release supports. */
const protocolVersionMin = 1;
const protocolVersionMax = 1;

/** The bit of each capability. A bit is never reused for another one. */
const bits: Readonly<Record<RaftCapability, number>> = {
  'many-groups': 1,
  'restore-entries': 2,
  receipts: 4,
};

/** The protocol of this release. */
export const ownProtocol: PeerProtocol = {
  versionMin: protocolVersionMin,
  versionMax: protocolVersionMax,
  capabilities: new Set(Object.keys(bits) as RaftCapability[]),
};

/** True when two servers have a message format in common. */
export function isCompatible(a: PeerProtocol, b: PeerProtocol): boolean {
  return a.versionMin <= b.versionMax && b.versionMin <= a.versionMax;
}

export function encodeCapabilities(capabilities: ReadonlySet<RaftCapability>): number {
  let mask = 0;
  for (const capability of capabilities) mask |= bits[capability];
  return mask;
}

/** Reads capabilities; bits of a newer release are ignored. */
export function decodeCapabilities(mask: number): ReadonlySet<RaftCapability> {
  const known = Object.entries(bits) as [RaftCapability, number][];
  return new Set(known.filter(([, bit]) => (mask & bit) !== 0).map(([capability]) => capability));
}
