import type { SettingValue } from '../../../config/agreed-settings.js';
import type { Codec } from '../../../store/codec.js';
import {
  count,
  flag,
  many,
  maybe,
  messageCodec,
  nested,
  text,
  texts,
} from '../../../store/message.js';
import { type ResolveRequest, resolveRequestCodec } from '../../data/queries/messages.js';
import type { ServerCondition } from './findings.js';
import type { Verdict, VerdictStep } from './verdict.js';

/** Asks a server for its condition. */
export interface ConditionRequest {
  /**
   * The name and the datacenter of a server that the receiver should dial back, to test the reverse
   * direction. The receiver only dials servers that it knows. Empty: no test.
   */
  readonly backNode: string;
  readonly backDatacenter: string;
}

/** Codec of {@link ConditionRequest}. */
export const conditionRequestCodec: Codec<ConditionRequest> = messageCodec<ConditionRequest>({
  backNode: text(1),
  backDatacenter: text(2),
});

/** Codec of {@link ServerCondition}. */
export const serverConditionCodec: Codec<ServerCondition> = messageCodec<ServerCondition>({
  node: text(1),
  datacenter: text(2),
  version: text(3),
  wallMs: count(4),
  leader: text(5),
  voterCount: count(6),
  isDiskFull: flag(7),
  backCause: text(8),
  backDetail: text(9),
  tokensProblem: maybe(text(10)),
  isDiskStalled: maybe(flag(11)),
  nameConflict: maybe(text(12)),
  settings: maybe(many(13, messageCodec<SettingValue>({ key: text(1), value: text(2) }))),
  emptiedVoters: maybe(texts(14)),
  isDiverged: maybe(flag(15)),
});

/** Asks why something does not work. */
export interface ExplainRequest {
  /** The name of a datacenter, a service or a node. */
  readonly name: string;
  /** The prepared query that has led to the name. */
  readonly query?: ResolveRequest | undefined;
}

/** Codec of {@link ExplainRequest}. */
export const explainRequestCodec: Codec<ExplainRequest> = messageCodec<ExplainRequest>({
  name: text(1),
  query: maybe(nested(2, resolveRequestCodec)),
});

/** Asks a neighbour why it relays no calls to a datacenter. */
export interface RelayRequest {
  readonly datacenter: string;
  /**
   * The datacenters that have already been asked. The receiver does not forward the request to
   * them.
   */
  readonly asked: readonly string[];
}

/** Codec of {@link RelayRequest}. */
export const relayRequestCodec: Codec<RelayRequest> = messageCodec<RelayRequest>({
  datacenter: text(1),
  asked: texts(2),
});

/**
 * A cause as it is sent between agents. A newer release may send names that this one does not know.
 */
export interface SentCause {
  readonly cause: string;
  readonly subject: string;
  readonly text: string;
  readonly cure: string;
  readonly evidence: readonly string[];
}

/** Everything that is wrong with the named thing. */
export interface Explanation {
  readonly name: string;
  /**
   * The kinds of object that have the requested name: `datacenter`, `service` or `node`. Empty if
   * nothing has that name.
   */
  readonly kinds: readonly string[];
  readonly isWorking: boolean;
  readonly causes: readonly SentCause[];
  /** One verdict for each kind. */
  readonly verdicts: readonly Verdict[];
  /** If nothing has the name, a similar one that the caller may read; otherwise empty. */
  readonly suggestion: string;
  /** The things that were examined, after the word "Checked:". */
  readonly checked: readonly string[];
  /** The things that could not be examined. Each continues the words "Not checked:". */
  readonly unchecked: readonly string[];
  /** A port or address that no check has probed, in the same form. Dialling it is a check, too. */
  readonly otherPort?: string | undefined;
  /** Findings that can be intended. */
  readonly notes: readonly SentCause[];
}

/** Codec of {@link Verdict}. */
export const verdictCodec: Codec<Verdict> = messageCodec<Verdict>({
  kind: text(1),
  status: text(2),
  title: text(3),
  detail: text(4),
  steps: many(5, messageCodec<VerdictStep>({ text: text(1), command: text(2) })),
  state: maybe(text(6)),
});

const causeCodec: Codec<SentCause> = messageCodec<SentCause>({
  cause: text(1),
  subject: text(2),
  text: text(3),
  cure: text(4),
  evidence: texts(5),
});

/** Codec of {@link Explanation}. */
export const explanationCodec: Codec<Explanation> = messageCodec<Explanation>({
  name: text(1),
  kinds: texts(2),
  isWorking: flag(3),
  causes: many(4, causeCodec),
  verdicts: many(5, verdictCodec),
  suggestion: text(6),
  unchecked: texts(7),
  otherPort: maybe(text(8)),
  notes: many(9, causeCodec),
  checked: texts(10),
});
