import type { PlainPart } from '../../../config/plain-fields.js';
import { plainRecord } from '../../../kit/plain-records.js';
import { tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import type { Indexed } from '../../../store/indexed.js';
import {
  count,
  type Fields,
  flag,
  many,
  messageCodec,
  text,
  texts,
} from '../../../store/message.js';
import { defineTable, type Table } from '../../../store/table.js';

/** A check of a service on the session's node. */
export interface ServiceCheck {
  /** The id of the check, not of the service. */
  readonly id: string;
  readonly namespace: string;
}

/**
 * The simple fields of a session. To add a field, add a line here; `PlainField` describes what is
 * derived from each line.
 */
export const sessionFields = {
  name: ['text', 'For people, and for checks of the type `session`.', { number: 2 }],
  ttl: [
    'text',
    'Time within which it must be renewed, as the client wrote it; empty: no renewal.',
    { number: 9 },
  ],
} as const;

/** The properties of a session that its creator chooses. */
export interface SessionDefinition extends PlainPart<typeof sessionFields> {
  /** The id of the session, a UUID. */
  readonly id: string;
  /** Invariant: between log entries, the node of a stored session is in the catalogue. */
  readonly node: string;
  /**
   * Ids of checks on the session's node. The session ends when one of them becomes critical or is
   * removed.
   */
  readonly nodeChecks: readonly string[];
  readonly serviceChecks: readonly ServiceCheck[];
  /** The same as `nodeChecks`, from clients that only know the older field `Checks`. */
  readonly olderChecks: readonly string[];
  /**
   * How long the session's keys cannot be locked again after the session has ended. A value above
   * 60 s counts as 60 s.
   */
  readonly lockDelayNs: number;
  /**
   * Whether the end of the session deletes the keys that it has locked. Otherwise they are
   * released.
   */
  readonly isDeletingKeys: boolean;
}

/**
 * A session, which can hold locks. It ends if its node is removed, if one of its checks becomes
 * critical or is removed, or if it has a TTL and nobody renews it.
 */
export interface Session extends SessionDefinition, Indexed {}

const definitionFields: Fields<SessionDefinition> = {
  id: text(1),
  node: text(3),
  nodeChecks: texts(4),
  serviceChecks: many(5, messageCodec<ServiceCheck>({ id: text(1), namespace: text(2) })),
  olderChecks: texts(6),
  lockDelayNs: count(7),
  isDeletingKeys: flag(8),
  ...plainRecord(sessionFields),
};

/** Codec of {@link SessionDefinition}. */
export const sessionDefinitionCodec: Codec<SessionDefinition> = messageCodec(definitionFields);

/** Sessions by id, by node, and by each check that they depend on. */
export const sessionTable: Table<Session, 'node' | 'check'> = defineTable({
  name: 'sessions',
  number: 22,
  record: messageCodec<Session>({
    ...definitionFields,
    createIndex: count(14),
    modifyIndex: count(15),
  }),
  key: ({ id }) => tableKey(id),
  keys: {
    node: ({ node, id }) => tableKey(node, id),
    check: (session) =>
      checksOfSession(session).map((id) => tableKey(session.node, id, session.id)),
  },
});

/** The ids of all checks that a session depends on. */
export function checksOfSession(session: SessionDefinition): readonly string[] {
  const { nodeChecks, serviceChecks, olderChecks } = session;
  return [...nodeChecks, ...serviceChecks.map(({ id }) => id), ...olderChecks];
}
