import type { Codec } from '../../../store/codec.js';
import {
  count,
  type Field,
  flag,
  listCodec,
  many,
  maybeNested,
  messageCodec,
  nested,
  text,
} from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import type { Quotas, Usage } from '../global-bounds/usage.js';
import type { PrefixSetting, Rollout, RolloutRecord, Schedule } from './model.js';
import type { DatacenterReport, LocalStatusReport, Readiness } from './reports.js';
import type { RequestedWrite } from './requested-writes.js';
import { rolloutRecordCodec, rolloutTable, scheduleFields } from './table.js';

/**
 * The request to start a rollout. If it lists no waves, the waves configured for the keys' rollout
 * prefix are used.
 */
export interface StartRequest extends Schedule {
  /**
   * Whether the request sets `holdMs`. If not, the hold time of the keys' rollout prefix is used,
   * or else the default.
   */
  readonly hasHold: boolean;
  /** The id of the new rollout. If empty, the server generates a random one. */
  readonly id: string;
  readonly description: string;
  readonly writes: readonly RequestedWrite[];
  /** Check everything and answer, but record nothing. */
  readonly isDryRun: boolean;
}

/** Codec of {@link StartRequest}. Number 7 is reserved. */
export const startRequestCodec: Codec<StartRequest> = messageCodec<StartRequest>({
  ...scheduleFields,
  hasHold: flag(3),
  id: text(4),
  description: text(5),
  writes: many(
    6,
    messageCodec<RequestedWrite>({ endpoint: text(1), request: nested(2, ownBytesCodec) }),
  ),
  isDryRun: flag(8),
});

/** The commands that change the course of a rollout. */
export type SteerAction = 'pause' | 'continue' | 'abort';

/** The request to pause, continue or abort a rollout. */
export interface SteerRequest {
  readonly id: string;
  readonly action: SteerAction;
  /**
   * The number of earlier attempts that failed because a datacenter's copy of the rollout's record
   * was outdated or missing.
   */
  readonly conflictCount: number;
}

/** Codec of {@link SteerRequest}. */
export const steerRequestCodec: Codec<SteerRequest> = messageCodec<SteerRequest>({
  id: text(1),
  action: text(2) as Field<SteerAction>,
  conflictCount: count(3),
});

/** The request to set or delete a rollout prefix. */
export interface PrefixRequest extends PrefixSetting {
  readonly isDeletion: boolean;
}

/** Codec of {@link PrefixRequest}. Number 5 is reserved. */
export const prefixRequestCodec: Codec<PrefixRequest> = messageCodec<PrefixRequest>({
  ...scheduleFields,
  prefix: text(3),
  isDeletion: flag(4),
});

/** A question from the leader of one datacenter to the leader of another. */
export interface MemberQuestion {
  /** The caller's datacenter. */
  readonly from: string;
  /** Proofs that the caller is a member of the federation. */
  readonly seals: readonly Uint8Array[];
}

/** Codec of {@link MemberQuestion}. */
export const memberQuestionCodec: Codec<MemberQuestion> = messageCodec<MemberQuestion>({
  from: text(1),
  seals: many(2, ownBytesCodec),
});

/** Codec of {@link DatacenterReport}. */
export const reportCodec: Codec<DatacenterReport> = messageCodec<DatacenterReport>({
  datacenter: text(1),
  readiness: text(2) as Field<Readiness>,
  obstacle: text(3),
  quotaUse: maybeNested(
    5,
    messageCodec<Usage & Quotas>({
      bytes: count(1),
      items: count(2),
      maxBytes: count(3),
      maxItems: count(4),
    }),
  ),
  statuses: many(
    4,
    messageCodec<LocalStatusReport>({
      id: text(1),
      startedAtMs: count(2),
      reason: text(3),
      watchedForMs: count(4),
      suspect: text(5),
      suspectForMs: count(6),
    }),
  ),
});

/** Codec of the reports of all members. */
export const reportsCodec: Codec<readonly DatacenterReport[]> = listCodec(reportCodec);

/** A rollout, and the present reports of all members. */
export interface Overview {
  readonly rollout: RolloutRecord;
  readonly reports: readonly DatacenterReport[];
}

/** Codec of {@link Overview}. */
export const overviewCodec: Codec<Overview> = messageCodec<Overview>({
  rollout: nested(1, rolloutRecordCodec),
  reports: many(2, reportCodec),
});

/** Codec of rollouts with their indexes. */
export const rolloutsCodec: Codec<readonly Rollout[]> = listCodec(rolloutTable.record);
