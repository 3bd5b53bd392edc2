import type { Endpoint } from '@konsul/runtime/core';
import type { AddressBytes, CommandId, SwimWorldInput } from '@konsul/swim/core';
import type { QueryFilter, Tags } from './messages.js';
import type { RecoveredState } from './snapshot-replay.js';

/** Identifies one of our open queries between core and driver. */
export type QueryId = number;

/** The operations on the keys of all members. */
export type KeyOperation = 'install' | 'use' | 'remove' | 'list';

/** Commands of the host. Each command with a `commandId` is answered by one `complete` effect. */
export type SerfCommand =
  /** Sets our address and tags. Must be the first command, and is given once. */
  | {
      readonly type: 'start';
      readonly address: AddressBytes;
      readonly port: number;
      readonly tags: Tags;
      /** The state that was read from the snapshot. If it is given, the member rejoins its pool. */
      readonly recovered?: RecoveredState;
    }
  | {
      readonly type: 'join';
      readonly commandId: CommandId;
      readonly peers: readonly Endpoint[];
      /** Whether user events from before the join are ignored. Default: only at the first meeting with the pool. */
      readonly isIgnoringOldEvents?: boolean | undefined;
      /** Join a peer that has a `name` only if it answers to that name. Default false. */
      readonly isNameChecked?: boolean;
      /** Only test that the peers answer, and exchange no state. Default false. */
      readonly isDryRun?: boolean;
    }
  /** Ping `to` once. The outcome's `isOwn` tells whether `to` leads back to this member. */
  | { readonly type: 'ping'; readonly commandId: CommandId; readonly to: Endpoint }
  /** Leave the pool. Completes after the news had time to spread. */
  | { readonly type: 'leave'; readonly commandId: CommandId }
  /** Declare a member gone; with `isPrune`, also forget it. */
  | {
      readonly type: 'force-leave';
      readonly commandId: CommandId;
      readonly node: string;
      readonly isPrune: boolean;
      /** Also declare it dead, although it may answer probes. */
      readonly isExpel?: boolean;
    }
  | { readonly type: 'set-tags'; readonly commandId: CommandId; readonly tags: Tags }
  | {
      readonly type: 'user-event';
      readonly commandId: CommandId;
      readonly name: string;
      readonly payload: Uint8Array;
      readonly canCoalesce: boolean;
    }
  /** Send a query. Completes with `query-started`, before the first reply. */
  | {
      readonly type: 'query';
      readonly commandId: CommandId;
      readonly name: string;
      readonly payload: Uint8Array;
      readonly filters: readonly QueryFilter[];
      readonly wantsAck: boolean;
      readonly relayFactor: number;
      /** How long to wait for replies. The default depends on the size of the pool. */
      readonly timeoutMs?: number;
    }
  /** End one of our queries before its deadline. */
  | { readonly type: 'cancel-query'; readonly queryId: QueryId }
  /** Answer a delivered query, identified by its key. */
  | {
      readonly type: 'respond';
      readonly commandId: CommandId;
      readonly key: number;
      readonly payload: Uint8Array;
    }
  /** Change or list the keys of all members. Completes with `keys`. */
  | {
      readonly type: 'key-request';
      readonly commandId: CommandId;
      readonly operation: KeyOperation;
      /** Empty for `list`. */
      readonly key: Uint8Array;
      readonly relayFactor: number;
    };

/** The snapshot could not be written, so its content is incomplete. */
export interface SnapshotFailedInput {
  readonly type: 'snapshot-failed';
}

/**
 * Reports that a changed keyring was saved, or could not be saved. The core then answers the member
 * that requested the change.
 */
export interface KeyringSavedInput {
  readonly type: 'keyring-saved';
  readonly changeId: number;
  /** The reason why it was not saved. */
  readonly failure?: string;
}

/** Every input of a `SerfCore`. */
export type SerfInput = SwimWorldInput | SnapshotFailedInput | KeyringSavedInput | SerfCommand;
