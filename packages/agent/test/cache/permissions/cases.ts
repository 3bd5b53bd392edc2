import { RemoteAuthorizer } from '../../../src/control/remote-authorizer.js';
import { KnownRules } from '../../../src/features/access/acl/known-rules.js';
import { Leaves } from '../../../src/features/mesh/authority/leaves/leaves.js';
import { SharedReads } from '../../../src/features/operations/consul-links/server/shared-reads.js';
import { AgentCache } from '../../../src/kit/http/agent-cache.js';
import { AnswerTracker } from '../../../src/request/cache/answer-tracker.js';
import { EncodedAnswers } from '../../../src/request/cache/encoded-answers.js';
import { LeasedValidator } from '../../../src/request/cache/leased-validator.js';
import { RemoteValidator } from '../../../src/request/cache/remote-validator.js';
import { FarValidator } from '../../../src/request/far/far-validator.js';
import { FollowedAnswers } from '../../../src/request/far/followed-answers.js';
import { SharedQueries } from '../../../src/request/far/shared-queries.js';
import { GivenAnswers } from '../../../src/request/lists/given-answers.js';
import { HeldLists } from '../../../src/request/lists/held-lists.js';
import { EncodedParts, Part } from '../../../src/request/lists/part.js';
import { SelectedLists } from '../../../src/request/lists/selected-lists.js';
import { SharedLists } from '../../../src/request/lists/shared-lists.js';
import { RequestPath } from '../../../src/request/request-path.js';
import { StateReads } from '../../../src/request/state-reads.js';
import { CombinedReads } from '../../../src/surfaces/combined-reads.js';
import { DnsCache } from '../../../src/surfaces/dns/dns-cache.js';
import { LastKnownAnswers } from '../../../src/surfaces/dns/last-known/last-known-answers.js';
import { ReadCache } from '../../../src/surfaces/dns/read-cache.js';
import { ServedCache } from '../../../src/surfaces/dns/served-cache.js';
import { CachedHttpResponse } from '../../../src/surfaces/http/cached-response.js';
import { HttpCache } from '../../../src/surfaces/http/http-cache.js';
import { PartTexts } from '../../../src/surfaces/http/part-texts.js';
import { SharedWaits } from '../../../src/surfaces/http/shared-waits.js';
import { calls, type HitCounter, repeats, saved, skips } from './hit-counters.js';
import {
  dns,
  http,
  httpWithNewUrls,
  inBursts,
  inOutage,
  type Outcome,
  polling,
  type Reader,
  resuming,
  waiting,
} from './readers.js';
import { CLIENT, type SceneOptions, SECRET, SERVER, TOKEN } from './scene.js';

/** A request that meets one cache. */
export interface CacheCase extends SceneOptions {
  readonly cache: { readonly name: string };
  readonly request: string;
  readonly reader: Reader;
  readonly hits: HitCounter;
  /** The time for which the former permissions may still count. Default 0. */
  readonly delayMs?: number;
  /** That time after a policy has lost a permission, if it is shorter. */
  readonly lossDelayMs?: number;
  /** The outcome without the permission, and without the token, if it is not the usual one. */
  readonly lost?: Outcome;
  readonly deleted?: Outcome;
}

const LEASE_MS = 1000;
const TOKEN_TTL_MS = 30_000;
/** A policy reaches dc2, and a report comes back. */
const REPLICATION_MS = 300;
/** The pause between two queries of a `RightsWatch`, and their way. */
const RIGHTS_WATCH_MS = 1100;
/** A link pauses after a blocking query that has ended early with its old index. */
const LINK_PAUSE_MS = 1100;

const INSTANCES = `health/service/${SECRET}`;
const NODES = 'catalog/nodes';
/** The HTTP cache does not keep these reads, so each reaches the caches behind it. */
const UNKEPT_INSTANCES = `${INSTANCES}?consistent`;
const UNKEPT_NODES = `${NODES}?consistent`;
/** With such a rule a token never sees all, so it gets lists of its own. */
const HIDES_ONE = 'node "node7" { policy = "deny" }';

const sentResponses = calls(CachedHttpResponse, 'stamp');

export const CASES: readonly CacheCase[] = [
  {
    cache: HttpCache,
    request: 'a read at a server, shared between tokens',
    reader: polling(http(SERVER, INSTANCES)),
    hits: sentResponses,
  },
  {
    cache: HttpCache,
    request: 'a read at a server, kept for one token',
    rules: HIDES_ONE,
    reader: polling(http(SERVER, INSTANCES)),
    hits: sentResponses,
  },
  {
    cache: HttpCache,
    request: 'a stale read at a client agent',
    reader: polling(http(CLIENT, `${INSTANCES}?stale`)),
    hits: sentResponses,
    delayMs: LEASE_MS,
  },
  {
    cache: SharedWaits,
    request: 'blocking queries at a server',
    reader: waiting(SERVER, INSTANCES, 'permissions'),
    hits: repeats(SharedWaits, 'wait'),
  },
  {
    cache: SharedWaits,
    request: 'blocking queries at a client agent',
    reader: waiting(CLIENT, INSTANCES, 'permissions'),
    hits: repeats(SharedWaits, 'wait'),
  },
  {
    cache: CombinedReads,
    request: 'simultaneous reads of a long list',
    hasLongList: true,
    reader: inBursts(http(CLIENT, NODES)),
    hits: saved(calls(CombinedReads, 'run'), calls(HttpCache, 'make')),
  },
  {
    cache: PartTexts,
    request: 'a long list',
    hasLongList: true,
    reader: polling(http(SERVER, UNKEPT_NODES)),
    hits: skips(PartTexts, 'textOf'),
  },
  {
    cache: AgentCache,
    request: '?cached',
    reader: polling(http(CLIENT, `${INSTANCES}?cached`)),
    hits: calls(AgentCache, 'read', ({ isHit }) => isHit),
    delayMs: TOKEN_TTL_MS,
  },
  {
    cache: AgentCache,
    request: '?cached for an unreachable datacenter',
    source: 'dc2',
    reader: inOutage(http(CLIENT, `${INSTANCES}?cached&dc=dc2`)),
    hits: calls(AgentCache, 'read', ({ ageMs }) => ageMs > 0),
    delayMs: TOKEN_TTL_MS,
    lossDelayMs: RIGHTS_WATCH_MS,
    lost: 'failed',
    deleted: 'failed',
  },
  {
    cache: DnsCache,
    request: 'more than 50 equal questions in a second',
    reader: polling(dns(`${SECRET}.service`), { count: 100 }),
    hits: calls(DnsCache, 'find', (found) => found instanceof Uint8Array),
    delayMs: LEASE_MS,
    deleted: 'failed',
  },
  {
    cache: ReadCache,
    request: 'the name of a service',
    reader: polling(dns(`${SECRET}.service`)),
    hits: repeats(ReadCache, 'read', ({ validator }) => validator),
    delayMs: LEASE_MS,
    deleted: 'failed',
  },
  {
    cache: ServedCache,
    request: 'the name of a prepared query',
    reader: polling(dns(`${SECRET}.query`)),
    hits: repeats(ServedCache, 'serve', ({ validator }) => validator),
    delayMs: LEASE_MS,
    deleted: 'failed',
  },
  {
    cache: ServedCache,
    request: 'a global name',
    source: 'dc2',
    reader: polling(dns(`${SECRET}.service.global`)),
    hits: repeats(ServedCache, 'serve', ({ validator }) => validator),
    delayMs: LEASE_MS,
    deleted: 'failed',
  },
  {
    cache: LastKnownAnswers,
    request: 'a service of an unreachable datacenter',
    source: 'dc2',
    config: 'dns_config { use_cache = true }',
    reader: inOutage(dns(`${SECRET}.service.dc2`)),
    hits: calls(LastKnownAnswers, 'over', (fallback) => fallback?.staleAgeMs() !== undefined),
    delayMs: TOKEN_TTL_MS,
    lossDelayMs: RIGHTS_WATCH_MS,
    lost: 'failed',
    deleted: 'failed',
  },
  {
    cache: AnswerTracker,
    request: 'a default read at a client agent',
    reader: polling(http(CLIENT, INSTANCES)),
    hits: calls(RemoteValidator, 'confirm', (freshness) => freshness !== undefined),
  },
  {
    cache: EncodedAnswers,
    request: 'a short read of a client agent',
    reader: polling(httpWithNewUrls(CLIENT, INSTANCES)),
    hits: skips(EncodedAnswers, 'answer'),
  },
  {
    cache: SharedLists,
    request: 'a long list',
    hasLongList: true,
    reader: polling(http(SERVER, UNKEPT_NODES)),
    hits: repeats(SharedLists, 'present'),
  },
  {
    cache: SharedLists,
    request: 'the list of services, for a token that does not see all',
    rules: HIDES_ONE,
    reader: polling(http(SERVER, 'catalog/services?consistent')),
    hits: repeats(SharedLists, 'present'),
  },
  {
    cache: SelectedLists,
    request: 'a long list, for a token that does not see all',
    hasLongList: true,
    rules: HIDES_ONE,
    reader: polling(http(SERVER, UNKEPT_NODES)),
    hits: repeats(SelectedLists, 'of'),
  },
  {
    cache: EncodedParts,
    request: 'a long list for a client agent',
    hasLongList: true,
    reader: inBursts(http(CLIENT, UNKEPT_NODES)),
    hits: saved(calls(Part, 'bytes'), calls(EncodedParts, 'keep')),
  },
  {
    cache: GivenAnswers,
    request: 'a blocking query with a filter',
    reader: resuming(CLIENT, `${NODES}?filter=Node==${SECRET}`),
    hits: calls(GivenAnswers, 'has', (isGiven) => isGiven),
  },
  {
    cache: HeldLists,
    request: 'a long list at a client agent',
    hasLongList: true,
    reader: polling(http(CLIENT, UNKEPT_NODES)),
    hits: repeats(HeldLists, 'keep', ([firstPart]) => firstPart),
  },
  {
    cache: FollowedAnswers,
    request: 'a default read of another datacenter',
    source: 'dc2',
    reader: polling(http(CLIENT, `${INSTANCES}?dc=dc2`)),
    hits: calls(FarValidator, 'countHits'),
    delayMs: REPLICATION_MS,
  },
  {
    cache: FollowedAnswers,
    request: 'a stale read of another datacenter',
    source: 'dc2',
    // A server stops following an answer that changes soon after each read.
    reader: polling(http(CLIENT, `${INSTANCES}?dc=dc2&stale`), { count: 16, pauseMs: 500 }),
    hits: calls(LeasedValidator, 'admit'),
    delayMs: REPLICATION_MS + LEASE_MS,
  },
  {
    cache: SharedQueries,
    request: 'blocking queries for another datacenter',
    source: 'dc2',
    reader: waiting(CLIENT, `${INSTANCES}?dc=dc2`, 'data'),
    hits: saved(
      calls(SharedQueries, 'send'),
      calls(StateReads, 'answer', (_, [, { options }]) => options.isJoinable === true),
    ),
    delayMs: REPLICATION_MS,
  },
  {
    cache: SharedReads,
    request: 'blocking queries for a datacenter of Consul',
    source: 'old',
    reader: waiting(CLIENT, `${INSTANCES}?dc=old`, 'data'),
    hits: repeats(SharedReads, 'watch'),
    delayMs: LINK_PAUSE_MS,
  },
  {
    cache: KnownRules,
    request: 'any request at a server',
    reader: polling(http(SERVER, UNKEPT_INSTANCES)),
    hits: calls(KnownRules, 'get', (entry, [{ secretId }]) => !!entry && secretId === TOKEN),
  },
  {
    cache: RemoteAuthorizer,
    request: "a client agent's own services",
    hasLocalService: true,
    reader: polling(http(CLIENT, 'agent/services')),
    hits: saved(
      calls(RemoteAuthorizer, 'permissionsOf', (_, [token]) => token === TOKEN),
      calls(RequestPath, 'read', (_, [, , options]) => options?.token === TOKEN),
    ),
    delayMs: TOKEN_TTL_MS,
  },
  {
    cache: Leaves,
    request: 'the certificate of a service',
    config: 'connect { enabled = true }',
    reader: polling(http(SERVER, `agent/connect/ca/leaf/${SECRET}`)),
    hits: repeats(Leaves, 'get'),
  },
];
