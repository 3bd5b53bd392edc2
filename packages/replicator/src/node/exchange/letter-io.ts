import type { Malformed } from '@konsul/rpc/protobuf';
import type { Clock, Metrics } from '@konsul/runtime';
import type { Message } from '../../core/messages.js';
import type { ReplicationSource } from '../../store.js';
import type { JoinGuard } from '../join-guard.js';
import type { Route } from '../seal.js';

/** The parts of the driver that both directions of calls use. */
export interface LetterIo {
  readonly datacenter: string;
  readonly store: Pick<ReplicationSource, 'state'>;
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly mayJoin: JoinGuard;
  read(bytes: Uint8Array, route: Pick<Route, 'kind' | 'from'>): Message | Malformed | undefined;
  write(message: Message | undefined, route: Pick<Route, 'kind' | 'to'>): Uint8Array;
  /** Counts and logs a malformed message. */
  reject(from: string, reason: string): void;
}
