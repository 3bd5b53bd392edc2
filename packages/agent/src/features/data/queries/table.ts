import type { PlainPart } from '../../../config/plain-fields.js';
import { plainRecord } from '../../../kit/plain-records.js';
import { type ByteString, foldCase, tableKey, toByteString } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import type { Indexed } from '../../../store/indexed.js';
import {
  count,
  type Fields,
  flag,
  messageCodec,
  nested,
  text,
  texts,
} from '../../../store/message.js';
import { defineTable, type Table } from '../../../store/table.js';

/** The datacenters in which a query continues if this one has no matching instances. */
export interface QueryFailover {
  /** The number of nearest datacenters to try first. */
  readonly nearestCount: number;
  /** The datacenters to try after the nearest ones, in this order. */
  readonly datacenters: readonly string[];
  /**
   * The datacenters in the newer notation of Consul. A query that also sets `nearestCount` or
   * `datacenters` is refused.
   */
  readonly targets: readonly string[];
}

/**
 * The query fields that select instances. To add a field, add a line here; `PlainField` describes
 * what is derived from each line.
 */
export const queryServiceFields = {
  onlyPassing: ['flag', 'Leave out instances with warnings.', { number: 3 }],
  ignoredCheckIds: ['texts', 'Checks to ignore.', { number: 4, json: 'IgnoreCheckIDs' }],
  // `near` has two special values: `_agent` is the agent that receives the request, and `_ip` is
  // the node with the client's address.
  near: ['text', 'Sort by distance from this node.', { number: 5 }],
  tags: [
    'texts',
    'Tags that an instance must have, or must not have if they are written with a `!`.',
    { number: 6 },
  ],
  nodeMeta: ['textMap', 'Metadata that the node must have.', { number: 7 }],
  serviceMeta: ['textMap', 'Metadata that the instance must have.', { number: 8 }],
  isOfMesh: [
    'flag',
    'Return only instances through which the mesh reaches the service: its proxies, and instances that need none.',
    { number: 9, json: 'Connect' },
  ],
} as const;

/** Selects a service and its instances. */
export interface QueryService extends PlainPart<typeof queryServiceFields> {
  readonly service: string;
  readonly failover: QueryFailover;
}

/** The fields of a template. */
export const queryTemplateFields = {
  type: ['text', '`name_prefix_match`; empty: no template.', { number: 1 }],
  pattern: ['text', 'Its groups fill in the template.', { number: 2, json: 'Regexp' }],
  removesEmptyTags: ['flag', 'Drop empty tags.', { number: 3, json: 'RemoveEmptyTags' }],
} as const;

/**
 * The template settings of a query. A template matches every requested name that begins with the
 * template's own name.
 */
export type QueryTemplate = PlainPart<typeof queryTemplateFields>;

/** The simple top-level fields of a query; see `PlainField`. */
export const queryFields = {
  id: ['text', 'A UUID.', { number: 1 }],
  name: ['text', 'Clients ask for this name.', { number: 2 }],
  session: ['text', 'The session that the query ends with; empty: none.', { number: 3 }],
  token: [
    'text',
    "Gives the query its permissions; empty: the caller's token does.",
    { number: 4 },
  ],
} as const;

/** The definition of a query, as a client gives it. */
export interface QueryDefinition extends PlainPart<typeof queryFields> {
  readonly template: QueryTemplate;
  readonly service: QueryService;
  /**
   * The TTL of DNS answers as a Go duration, exactly as the client wrote it; empty: use the agent's
   * setting for the service.
   */
  readonly dnsTtl: string;
  /** Whether the query exists in all datacenters of a federation. */
  readonly isGlobal: boolean;
}

/** A stored query for instances of a service, which clients run by name. */
export interface PreparedQuery extends QueryDefinition, Indexed {}

/** Codec of {@link QueryService}. */
export const queryServiceCodec: Codec<QueryService> = messageCodec({
  service: text(1),
  failover: nested(
    2,
    messageCodec<QueryFailover>({
      nearestCount: count(1),
      datacenters: texts(2),
      targets: texts(3),
    }),
  ),
  ...plainRecord(queryServiceFields),
});

const definitionFields: Fields<QueryDefinition> = {
  ...plainRecord(queryFields),
  template: nested(5, messageCodec<QueryTemplate>(plainRecord(queryTemplateFields))),
  service: nested(6, queryServiceCodec),
  dnsTtl: text(7),
  isGlobal: flag(8),
};

/** Codec of {@link QueryDefinition}. Equal definitions give equal bytes. */
export const queryDefinitionCodec: Codec<QueryDefinition> = messageCodec(definitionFields);

/** Codec of {@link PreparedQuery}. */
export const preparedQueryCodec: Codec<PreparedQuery> = messageCodec({
  ...definitionFields,
  createIndex: count(14),
  modifyIndex: count(15),
});

/** Prefix of the keys of global queries. No id begins with it. */
export const GLOBAL_QUERIES: ByteString = 'query/';

/**
 * The key of a global query. It is computed from the name, so that two datacenters that create the
 * same name at the same time create only one item.
 */
export function globalQueryKey(name: string): ByteString {
  return GLOBAL_QUERIES + toByteString(foldCase(name));
}

/**
 * The table of prepared queries. Local queries are indexed by id, name and session, and local
 * templates also by the name prefix that they match. Global queries are indexed by name and by id.
 */
export const queryTable: Table<PreparedQuery, 'name' | 'template' | 'session' | 'globalId'> =
  defineTable({
    name: 'queries',
    number: 26,
    record: preparedQueryCodec,
    key: ({ id, name, isGlobal }) => (isGlobal ? globalQueryKey(name) : tableKey(id)),
    keys: {
      name: ({ name, isGlobal }) => (name === '' || isGlobal ? undefined : tableKey(name)),
      template: ({ name, template, isGlobal }) =>
        template.type === '' || isGlobal ? undefined : tableKey(name),
      session: ({ session, id }) => (session === '' ? undefined : tableKey(session, id)),
      globalId: ({ id, name, isGlobal }) => (isGlobal ? tableKey(id, name) : undefined),
    },
  });

/**
 * Whether a query can be found only by its id, which then acts as a secret. False for a catch-all
 * template: its name is empty too, but it matches every name.
 */
export function isNameless({ name, template }: QueryDefinition): boolean {
  return name === '' && template.type === '';
}
