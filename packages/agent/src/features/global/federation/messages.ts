import { textCodec } from '../../../kit/plain-codecs.js';
import type { Codec } from '../../../store/codec.js';
import {
  count,
  decimal,
  flag,
  many,
  maybe,
  maybeDecimal,
  maybeNested,
  messageCodec,
  nested,
  text,
  texts,
} from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import {
  type ElectionReport,
  electionReportCodec,
  type UnheldReport,
  unheldReportCodec,
} from './election-report.js';

/** A message from the leader of one datacenter to the leader of another. */
export interface FederationCall {
  /** The caller's datacenter. */
  readonly from: string;
  readonly message: Uint8Array;
}

/** A write of global data that is forwarded to the primary. */
export interface FederationWriteCall {
  /** The caller's datacenter. */
  readonly from: string;
  readonly command: Uint8Array;
  /**
   * Proofs that the call comes from a member of the federation, one for each secret that the member
   * knows.
   */
  readonly seals: readonly Uint8Array[];
  /** Whether an operator writes set-aside items back. */
  readonly isWriteBack?: boolean | undefined;
  /** A {@link Durability}. */
  readonly durability?: string | undefined;
  /**
   * Set by the home if it has checked the caller's rights, and the primary cannot: the accessor id of
   * a token that is local to the home, or empty for a login.
   */
  readonly vouchedFor?: string | undefined;
  /** Whether the write is empty, and only asks for the newest version on behalf of consistent reads. */
  readonly isRead?: boolean | undefined;
}

/** When the answer to a write waits for a majority of the datacenters, whatever the primary's setting. */
export type Durability = 'never' | 'with-elections' | 'always';

/** Codec of {@link FederationWriteCall}. */
export const federationWriteCallCodec: Codec<FederationWriteCall> = messageCodec({
  from: text(1),
  command: nested(2, ownBytesCodec),
  seals: many(3, ownBytesCodec),
  isWriteBack: maybe(flag(4)),
  durability: maybe(text(5)),
  vouchedFor: maybeNested(6, textCodec),
  isRead: maybe(flag(7)),
});

/** Codec of {@link FederationCall}. */
export const federationCallCodec: Codec<FederationCall> = messageCodec({
  from: text(1),
  message: nested(2, ownBytesCodec),
});

/** An operator's request about the federation. */
export interface FederationRequest {
  /** `found`, `join`, `remove`, `promote`, `switch` or `compare`. */
  readonly action: string;
  /** The other datacenter, for `join`, `remove` and `switch`. */
  readonly datacenter: string;
  /**
   * For `remove`, `switch` and `promote`: the federation's epoch that the operator saw. If the
   * epoch has changed meanwhile, nothing happens.
   */
  readonly epoch: number;
  /**
   * For `promote`: which members the promotion may skip. `nobody` waits for all members, `silent`
   * skips those that do not answer, and `unmerged` also skips those that cannot send their data.
   * `majority` ends the elections of the primary, if no majority of the voters answers.
   */
  readonly without: string;
  /** For `switch`: proofs that the home itself asks for the role, having checked its caller. */
  readonly seals?: readonly Uint8Array[] | undefined;
}

/** Codec of {@link FederationRequest}. */
export const federationRequestCodec: Codec<FederationRequest> = messageCodec({
  action: text(1),
  datacenter: text(2),
  epoch: count(3),
  without: text(4),
  seals: maybe(many(5, ownBytesCodec)),
});

/**
 * The `state` in the report of a datacenter that has no leader. A server that is not the leader
 * then reports the last state that it knows.
 */
export const LEADERLESS = 'leaderless';

/** The `reason` of a primary without other members, which another federation lists as a member. */
export const DATA_LOST = 'data-lost';

/** The state of a datacenter in its federation, as its leader reports it. */
export interface FederationReport {
  readonly datacenter: string;
  /** The name of the primary datacenter; empty: this datacenter belongs to no federation. */
  readonly primary: string;
  readonly epoch: number;
  readonly members: readonly string[];
  /**
   * One of `open` (a primary that accepts writes), `closed` (a primary that accepts none), `frozen`
   * (the primary is being switched), `level` (a secondary in sync with the primary), `catching-up`,
   * `behind` (a secondary not known to be in sync for 10 s) or `none` (no federation); or
   * {@link LEADERLESS} if there is no leader.
   */
  readonly state: string;
  /**
   * If `state` is `closed` (the primary accepts no writes), `reason` says why, and `heard` lists
   * the datacenters that have answered.
   */
  readonly reason: string;
  readonly heard: readonly string[];
  /** How far this datacenter is behind the primary, in seconds; undefined if unknown. */
  readonly lagSeconds: number | undefined;
  readonly proofAgeSeconds: number | undefined;
  readonly lastError: string;
  readonly connectedCount: number;
  /** Other members that have not answered for some seconds. */
  readonly silent: readonly string[];
  readonly setAsideCount: number;
  /**
   * The number of this datacenter's global items that joining a federation would remove; 0 if it
   * already belongs to one.
   */
  readonly ownItemCount: number;
  /**
   * The number of datacenters removed from the federation so far. If two datacenters claim to be
   * the primary, the claim with the higher number wins, whatever their epochs are.
   */
  readonly cuts: number;
  /**
   * Distinguishes this federation from others. It is computed from the secret, but does not reveal
   * it.
   */
  readonly mark: string;
  /** Global items that the datacenter holds. */
  readonly itemCount: number;
  /** The secondaries; only the primary knows them. */
  readonly followers: readonly FollowerLag[];
  /** Absent while automatic failover is off. */
  readonly election?: ElectionReport | undefined;
  /** The reachable members whose settings offer a vote. */
  readonly offering?: readonly string[] | undefined;
  /** Absent if a majority of the datacenters holds all of this primary's writes. */
  readonly unheld?: UnheldReport | undefined;
  /** The federation's home. Absent outside a federation. */
  readonly home?: string | undefined;
  readonly transfers?: readonly TransferReport[] | undefined;
  /** At a primary without other members: the links that may lead to its former federation. */
  readonly unanswered?: readonly string[] | undefined;
}

/** A running transfer of global data from or to `datacenter`. */
export interface TransferReport {
  readonly datacenter: string;
  readonly bytesPerSecond: number;
  /** Undefined if the source has not told it. */
  readonly bytesLeft: number | undefined;
}

const transferCodec = messageCodec<TransferReport>({
  datacenter: text(1),
  bytesPerSecond: count(2),
  bytesLeft: maybeDecimal(3),
});

/** How far a secondary is behind, as its primary sees it. */
export interface FollowerLag {
  readonly datacenter: string;
  readonly lagSeconds: number;
}

/** Codec of {@link FederationReport}. */
export const federationReportCodec: Codec<FederationReport> = messageCodec({
  datacenter: text(1),
  primary: text(2),
  epoch: count(3),
  members: texts(4),
  state: text(5),
  reason: text(6),
  heard: texts(7),
  lagSeconds: maybeDecimal(8),
  proofAgeSeconds: maybeDecimal(9),
  lastError: text(10),
  connectedCount: count(11),
  setAsideCount: count(12),
  ownItemCount: count(13),
  cuts: count(14),
  mark: text(15),
  itemCount: count(16),
  silent: texts(17),
  followers: many(18, messageCodec<FollowerLag>({ datacenter: text(1), lagSeconds: decimal(2) })),
  election: maybeNested(19, electionReportCodec),
  offering: maybe(texts(20)),
  unheld: maybeNested(21, unheldReportCodec),
  home: maybe(text(30)),
  transfers: maybe(many(32, transferCodec)),
  unanswered: maybe(texts(33)),
});

/**
 * The keys that a join would add, replace or remove (one list for each of the three). `count` is
 * their total number; `keys` is truncated if there are many.
 */
interface KeyList {
  readonly count: number;
  readonly keys: readonly string[];
}

/** The effects of joining a federation on the global data of a datacenter. */
export interface JoinForecast {
  /** Items that only the other datacenter has. They would be added to this one. */
  readonly added: KeyList;
  /**
   * Items that have a different value in the other datacenter. This datacenter's value would be set
   * aside (moved to a list for operators to review).
   */
  readonly replaced: KeyList;
  /** Items that only this datacenter has: they would be set aside. */
  readonly removed: KeyList;
}

const keyListCodec = messageCodec<KeyList>({ count: count(1), keys: texts(2) });

/** Codec of {@link JoinForecast}. */
export const joinForecastCodec: Codec<JoinForecast> = messageCodec({
  added: nested(1, keyListCodec),
  replaced: nested(2, keyListCodec),
  removed: nested(3, keyListCodec),
});

/** The result of a global write. */
export interface GlobalWriteResult {
  /**
   * The reason why the write was refused. Empty if it was applied; `run` and `index` then give its
   * version.
   */
  readonly refusal: string;
  readonly run: string;
  readonly index: number;
  /** The id of the rollout that the write was turned into; absent: it took effect at once. */
  readonly rolloutId?: string | undefined;
  /** The encoded answer to an executed request; absent: it was too large to store for a repetition. */
  readonly outcome?: Uint8Array | undefined;
  /** Whether a majority of the datacenters holds the write. */
  readonly isDurable?: boolean | undefined;
  /** Set if the write was applied and had to be durable, but is not: the reason. */
  readonly notDurableBecause?: string | undefined;
  /** A finer reason for the refusal `closed`, which the caller retries. */
  readonly cause?: string | undefined;
}

/** Codec of {@link GlobalWriteResult}. */
export const globalWriteResultCodec: Codec<GlobalWriteResult> = messageCodec({
  refusal: text(1),
  run: text(2),
  index: count(3),
  rolloutId: maybe(text(4)),
  outcome: maybeNested(5, ownBytesCodec),
  isDurable: maybe(flag(6)),
  notDurableBecause: maybe(text(7)),
  cause: maybe(text(8)),
});
