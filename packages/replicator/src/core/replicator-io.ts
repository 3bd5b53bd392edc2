import type { ElectionOffer, Pull, RequestMessage, ResponseMessage } from './messages.js';
import type { SetAside } from './role-change.js';
import type { RoleCommand, RoleRefusal } from './role-command.js';
import type { Version } from './version.js';
import type { DifferenceSize } from './whole-limit.js';

/** A host's limit for one answer to a pull. */
export interface AnswerLimit extends DifferenceSize {
  /** The answer may grow to this size, if it then ends with a whole write. */
  readonly writeBytes?: number | undefined;
}

/** The host's answer to a committed command. */
export interface CommitResult {
  readonly refusal: RoleRefusal | undefined;
  /** The host's explanation, if it refused a write as `unfit` under one of its own rules. */
  readonly objection?: string;
  readonly reply: ResponseMessage | undefined;
  readonly version: Version | undefined;
  readonly setAside: readonly SetAside[];
}

export type ReplicatorInput =
  | { readonly type: 'tick' }
  /**
   * The data of this datacenter has changed. `keys` are the changed items that the index does not
   * contain yet.
   */
  | { readonly type: 'committed'; readonly keys: readonly string[] }
  /** Another datacenter has sent a message. */
  | {
      readonly type: 'request';
      readonly requestId: number;
      readonly from: string;
      readonly message: RequestMessage;
      /** Limits the answer to a pull further than `answerBytesMax` does. */
      readonly limit?: AnswerLimit | undefined;
    }
  /** The answer to this pull is still on its way, and makes progress. */
  | { readonly type: 'answer-progress'; readonly to: string; readonly pull: Pull }
  /**
   * More of an answer has come, so the call's time limit starts again. A host that can resume the
   * answer gives the time of its first part. After a failure, it gets the same message object again.
   */
  | {
      readonly type: 'call-progress';
      readonly callId: number;
      readonly sinceMs?: number | undefined;
    }
  /** A call has ended: with an answer, without content, or with an error. */
  | {
      readonly type: 'response';
      readonly callId: number;
      readonly message: ResponseMessage | undefined;
      /** Whether a heartbeat's receiver has confirmed its claim, and needs no repeats of it. */
      readonly isAcknowledged?: boolean | undefined;
    }
  | { readonly type: 'call-failed'; readonly callId: number; readonly reason: string }
  | {
      readonly type: 'committed-command';
      readonly commandId: number;
      readonly result: CommitResult;
    }
  | { readonly type: 'command-failed'; readonly commandId: number; readonly reason: string }
  /** All datacenters in the wide-area gossip pool, including failed ones. */
  | { readonly type: 'pool'; readonly datacenters: readonly string[] }
  /** The part that this datacenter offers to play in elections; undefined: it does not vote. */
  | { readonly type: 'offer'; readonly offer: ElectionOffer | undefined }
  /** Why this datacenter's log accepts no commands; undefined: it does again. */
  | { readonly type: 'log-blocker'; readonly blocker: string | undefined }
  /** This datacenter's routes to the voters with which it has no direct link. */
  | { readonly type: 'relayed'; readonly routes: readonly (readonly string[])[] }
  /** Answers `confirm-leadership`. */
  | { readonly type: 'leadership-checked'; readonly checkId: number; readonly isLeader: boolean }
  /** Sends the writes that wait for a batch to this secondary at once; undefined: to all. */
  | { readonly type: 'send-batch'; readonly to: string | undefined }
  /** Waits until a majority of the datacenters holds a version. Answered by one `durable`. */
  | {
      readonly type: 'await-durable';
      readonly waitId: number;
      readonly version: Version;
      readonly timeoutMs: number;
    };

export type ReplicatorEffect =
  | {
      readonly type: 'call';
      readonly callId: number;
      readonly to: string;
      readonly message: RequestMessage;
      /** Set if the receiver is known to have acknowledged the present claim. */
      readonly isAgreed?: boolean | undefined;
    }
  /** The answer to this call is no longer needed. */
  | { readonly type: 'forget-call'; readonly callId: number }
  | {
      readonly type: 'respond';
      readonly requestId: number;
      readonly message: ResponseMessage | undefined;
    }
  /** Write a command to this datacenter's log. The result comes back as an input. */
  | { readonly type: 'commit'; readonly commandId: number; readonly command: RoleCommand }
  /** Ask this datacenter's servers whether this one still leads them. Only emitted by voters. */
  | { readonly type: 'confirm-leadership'; readonly checkId: number }
  | { readonly type: 'durable'; readonly waitId: number; readonly isDurable: boolean }
  | { readonly type: 'report'; readonly report: ReplicatorReport };

/** Events for metrics, the log and listeners. */
export type ReplicatorReport =
  /** The digests have shown that both datacenters have the same data. */
  | { readonly type: 'proven'; readonly source: string }
  | { readonly type: 'taken-over'; readonly source: string; readonly itemCount: number }
  /** The digests differ although no change is missing, so all data is being compared. */
  | { readonly type: 'differs'; readonly source: string }
  | { readonly type: 'failed'; readonly source: string; readonly reason: string }
  /** Another datacenter belongs to a different federation. */
  | { readonly type: 'other-federation'; readonly datacenter: string; readonly primary: string }
  /** This datacenter has become the leader of the group that elects the primary, or has stopped. */
  | {
      readonly type: 'leadership';
      readonly isLeader: boolean;
      readonly term: number;
      readonly reason: string;
    }
  | { readonly type: 'set-aside'; readonly items: readonly SetAside[] };
