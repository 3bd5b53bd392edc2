import type { Frame } from '../frame.js';
import type { PeerIdentity } from '../hello.js';

/**
 * Capability: the sender reads a {@link TransferFrame}. A pool names it in the hello of a connection
 * for calls, and the listener repeats it.
 */
export const TRANSFER_CAPABILITY = 'rpc-transfer';

/**
 * Capability: the caller may be behind a thin link although it names the listener's datacenter. Large
 * bodies are then paced as between datacenters.
 */
export const PACING_CAPABILITY = 'rpc-pacing';

/** The most bytes of bodies that may be partly sent, beside the largest one. */
export const INTERLEAVED_BYTES_MAX: number = 2 * 1024 * 1024;
/** The most bodies that may be partly sent. */
export const INTERLEAVED_COUNT_MAX = 64;

/** No call has this id. An empty piece with it only asks for a receipt, and is discarded at once. */
export const MARK_ID = 0;

/** A part of the body of the next request or response with this id, whose own body is empty. */
export interface PieceFrame {
  readonly type: 'piece';
  readonly id: number;
  readonly leftBytes: number;
  readonly body: Uint8Array;
}

/** The frames that carry large bodies and their progress; see `proto/rpc.proto`. */
export type TransferFrame =
  | { readonly type: 'announce'; readonly id: number }
  | PieceFrame
  | { readonly type: 'receipt'; readonly atMs: number }
  | { readonly type: 'discard'; readonly id: number }
  | {
      readonly type: 'progress';
      readonly id: number;
      readonly bytes: number;
      readonly leftBytes: number;
    };

export type WireFrame = Frame | TransferFrame;

function withCapability(identity: PeerIdentity, capability: string): PeerIdentity {
  if (identity.capabilities.includes(capability)) return identity;
  return { ...identity, capabilities: [...identity.capabilities, capability] };
}

/** The identity with which a pool dials for calls. */
export function callerIdentity(own: PeerIdentity): PeerIdentity {
  return withCapability(own, TRANSFER_CAPABILITY);
}

/** The identity with which a listener answers a hello. It decides whether both ends pace. */
export function answererIdentity(own: PeerIdentity, caller: PeerIdentity): PeerIdentity {
  if (!caller.capabilities.includes(TRANSFER_CAPABILITY)) return own;
  const identity = withCapability(own, TRANSFER_CAPABILITY);
  const isFar =
    caller.datacenter !== own.datacenter || caller.capabilities.includes(PACING_CAPABILITY);
  return isFar ? withCapability(identity, PACING_CAPABILITY) : identity;
}

/**
 * Whether a paced connection also paces bursts of small frames, by the caller's hello. A caller that
 * asks for pacing is usually on the listener's own network, where a burst should not wait.
 */
export function pacesBursts({ capabilities }: Pick<PeerIdentity, 'capabilities'>): boolean {
  return !capabilities.includes(PACING_CAPABILITY);
}

/** Whether a connection is paced, by the listener's answer to its hello. */
export function isPacedBy({ capabilities }: PeerIdentity): boolean {
  return capabilities.includes(TRANSFER_CAPABILITY) && capabilities.includes(PACING_CAPABILITY);
}
