// One caller asks one agent for one URL, with the agent's cache and without it.
import type { ApiAnswer, SimulatedAgent } from '../../../src/testing/index.js';
import type { AuditCheck } from './audit-check.js';
import { withParameter } from './fleet.js';
import type { Token } from './operator.js';
import type { TokensRun } from './tokens-run.js';

const SAME_ANSWER = 'a cached answer equals the one without a cache';

/** How a request shows its token. The last two add a management token, which must lose. */
export const WAYS = [
  'header',
  'bearer',
  'query',
  'header over bearer',
  'query over header',
] as const;

export interface Caller {
  readonly token: Token;
  readonly way: (typeof WAYS)[number] | 'not shown';
}

export interface Reading {
  readonly sentAtMs: number;
  readonly atMs: number;
  readonly status: number;
  readonly index: number;
  readonly body: string;
  readonly isNearElection: boolean;
  /** The status, the headers that must not differ, and the body. */
  readonly text: string;
}

export interface Place {
  readonly run: TokensRun;
  readonly audit: AuditCheck;
  readonly agent: SimulatedAgent;
  readonly url: string;
}

/** These headers state the time of the answer, and the time since the leader's last heartbeat. */
const TIMED_HEADERS = ['date', 'x-consul-lastcontact'];
/** A long answer is sent in chunks, unless it is cached. */
const FRAMING_HEADERS = ['content-length', 'transfer-encoding'];
/** An error has this prefix if it comes from another agent, so an election adds or removes it. */
const FORWARDED = /^(?:rpc error making call: )+/;
/** This header repeats the consistency mode that the request has asked for. */
const MODE_HEADER = /^x-consul-effective-consistency: .*\n/m;
/** An election can change this header and change it back between two references. */
const LEADER_HEADER = /^x-consul-knownleader: .*\n/m;
const INDEX_HEADER = /^x-consul-index: .*\n/m;
/** The guide's bound for a stale answer that is cached away from its server. */
const STALE_MS = 1000;
/** The bound for an answer of another datacenter is longer by this round trip. */
const ROUND_TRIP_MS = 200;

/**
 * No setting turns the response cache off. But the agent neither caches a URL that is this long,
 * nor lets it share a wait. So the reference comes from the same agent and the same state.
 */
export const UNCACHED: string = `padding=${'x'.repeat(4096)}`;

export class Reader {
  readonly place: Place;
  readonly caller: Caller;
  /** The answers without a cache, the oldest first. */
  readonly references: Reading[] = [];
  /** The answers before and between two changes that the agent has yet to apply, one after the other. */
  catchUp: { readonly old: Reading; readonly between: Reading } | undefined;

  constructor(place: Place, caller: Caller) {
    this.place = place;
    this.caller = caller;
  }

  get latest(): Reading {
    return this.references.at(-1) as Reading;
  }

  async readReference(agent: SimulatedAgent = this.place.agent): Promise<Reading> {
    this.references.push(await new Reader({ ...this.place, agent }, this.caller).send(UNCACHED));
    return this.latest;
  }

  /** The answer must equal the reference before it or, after a change, the one that follows it. */
  async compare(): Promise<void> {
    const { run } = this.place;
    const before = this.latest;
    const answer = await this.send('');
    run.count(`answers compared: ${kindOf(answer)}`);
    if (isSame(answer, before)) return;
    const after = await this.readReference();
    if (isSame(answer, after)) return;
    if (isBetween(before, answer, after)) return run.count('excused: an index between two writes');
    if (this.#isCatchingUp(before, answer))
      return run.count('excused: the state between two changes');
    if (this.#wasRecent(answer)) return run.count('excused: a stale answer, under a second old');
    this.fail(SAME_ANSWER, { cached: answer, before, after });
  }

  /** The reference itself is checked against a consistent read, of which a server shares nothing. */
  async compareWithLeader(server: SimulatedAgent): Promise<void> {
    const url = this.place.url.replace(/([?&])stale(&|$)/, '$1');
    const strict = new Reader({ ...this.place, agent: server, url }, this.caller);
    const consistent = await strict.send(`consistent&${UNCACHED}`);
    const isEqual = ({ text }: Reading): boolean =>
      text.replace(MODE_HEADER, '') === consistent.text.replace(MODE_HEADER, '');
    this.place.run.count('answers compared with a consistent read');
    if (isEqual(this.latest) || isEqual(await this.readReference())) return;
    this.fail('an answer equals that of a consistent read', { uncached: this.latest, consistent });
  }

  async send(parameters: string, signal?: AbortSignal): Promise<Reading> {
    const { run, audit, agent, url } = this.place;
    const { token, way } = this.caller;
    const management = run.federation.token;
    const shown = {
      'not shown': {},
      header: { 'x-consul-token': token.secret },
      bearer: { authorization: `Bearer ${token.secret}` },
      query: {},
      'header over bearer': {
        'x-consul-token': token.secret,
        authorization: `Bearer ${management}`,
      },
      'query over header': { 'x-consul-token': management },
    }[way];
    const query = way.startsWith('query') ? `token=${token.secret}` : '';
    const path = `/v1/${withParameter(withParameter(url, query), parameters)}`;
    const { userAgent, onAnswer } = audit.expect(token);
    const headers = { ...shown, 'user-agent': userAgent };
    const sentAtMs = run.nowMs;
    const answer = await agent.request('GET', path, { token: '', headers, signal });
    const { status } = answer;
    const body = answer.text.replace(FORWARDED, '');
    onAnswer(status);
    const index = Number(answer.headers['x-consul-index'] ?? 0);
    const text = headOf(answer) + body;
    const isNearElection = sentAtMs < run.electionUntilMs;
    return { sentAtMs, atMs: run.nowMs, status, index, body, text, isNearElection };
  }

  fail(promise: string, readings: Readonly<Record<string, Reading>>): never {
    const { run, agent, url } = this.place;
    const { token, way } = this.caller;
    return run.fail(
      promise,
      `${token.name} (${way}) asks ${agent.name} for ${url}`,
      ...Object.entries(readings).map(
        ([name, { sentAtMs, atMs, text }]) =>
          `--- ${name}, ${sentAtMs.toFixed()}..${atMs.toFixed()} ms\n${text.slice(0, 1500)}`,
      ),
    );
  }

  /** Whether a stale read has met the agent after the first of two changes, and the one before it had met neither. */
  #isCatchingUp(before: Reading, answer: Reading): boolean {
    const { catchUp } = this;
    if (catchUp === undefined || !this.place.url.includes('stale')) return false;
    return isSame(before, catchUp.old) && isSame(answer, catchUp.between);
  }

  /** Whether a stale answer from another agent's state was still the reference a moment ago. */
  #wasRecent(answer: Reading): boolean {
    const { agent, url } = this.place;
    const isRemote = url.includes('dc=');
    if (!url.includes('stale') || (agent.isServer && !isRemote)) return false;
    const boundMs = STALE_MS + (isRemote ? ROUND_TRIP_MS : 0);
    return this.references.some((one, at) => {
      const next = this.references[at + 1];
      return next !== undefined && isSame(one, answer) && answer.sentAtMs < next.atMs + boundMs;
    });
  }
}

export function isSame(one: Reading, other: Reading): boolean {
  if (!one.isNearElection && !other.isNearElection) return one.text === other.text;
  return one.text.replace(LEADER_HEADER, '') === other.text.replace(LEADER_HEADER, '');
}

/**
 * A new leader writes its own checks in several entries, so an answer can show an index that neither
 * reference has seen. It must lie between theirs, and all else must equal both.
 */
function isBetween(before: Reading, answer: Reading, after: Reading): boolean {
  const bare = (one: Reading): Reading => ({ ...one, text: one.text.replace(INDEX_HEADER, '') });
  return (
    answer.isNearElection &&
    before.index < answer.index &&
    answer.index < after.index &&
    [before, after].every((reference) => isSame(bare(answer), bare(reference)))
  );
}

function headOf({ status, headers }: ApiAnswer): string {
  const lines = Object.entries(headers)
    .filter(([name]) => !FRAMING_HEADERS.includes(name))
    .map(([name, value]) => `${name}: ${TIMED_HEADERS.includes(name) ? '*' : value}\n`);
  return `${status}\n${lines.sort().join('')}`;
}

function kindOf({ status, text }: Reading): string {
  const isFiltered = text.includes('x-consul-results-filtered-by-acls: true');
  return `${status}${isFiltered ? ', filtered' : ''}`;
}
