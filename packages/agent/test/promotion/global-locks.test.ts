// Locks on global keys through the client library and HTTP, while the primary moves.
import type { Term } from '@konsul/client';
import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import { globalLockTable } from '../../src/features/data/kv/global-lock-table.js';
import { treeOf } from '../../src/store/state.js';
import { type DatacenterCalls, inFederation } from '../federation/simulated-calls.js';
import { type Elected, electedOf, withElections } from './elected-federation.js';

const KEY = 'global/cron';
const THREE = ['dc1', 'dc2', 'dc3'];
const [A, B] = ['a', 'b'].map((digit) => `${digit.repeat(8)}-0000-4000-8000-000000000000`);

const change = (dc: DatacenterCalls, query: string): Promise<api.GlobalLockTerm> =>
  dc.ok(`PUT global/lock/${KEY}?${query}`);

async function switchTo({ at, status, primaryOf }: Elected, to: string): Promise<void> {
  const from = await primaryOf(...THREE);
  const epoch = (await status(from))?.Epoch;
  await at(from).ok(`PUT operator/federation/switch?name=${to}&epoch=${epoch}`);
  await primaryOf(to);
}

/** Locks the key with a session, as Consul's clients do. */
async function lockBySession(dc: DatacenterCalls): Promise<string | undefined> {
  const { ID } = await dc.ok<{ ID: string }>('PUT session/create', { Checks: [] });
  const isHeld = await dc.ok(`PUT kv/${KEY}?acquire=${ID}&flags=3304740253564472344`, '');
  return isHeld === true ? ID : undefined;
}

interface SeenTerm {
  readonly datacenter: string;
  readonly token: number;
  isOpen: boolean;
}

/** Copies of a job, one in each of some datacenters, and the breaches of their promises. */
class Copies {
  readonly terms: SeenTerm[] = [];
  readonly breaches: string[] = [];
  readonly #scenario: Elected;
  readonly #closers: (() => Promise<unknown>)[] = [];

  constructor(scenario: Elected) {
    this.#scenario = scenario;
  }

  start(...agents: readonly string[]): void {
    for (const name of agents) {
      const agent = this.#scenario.federation.agent(name);
      const client = agent.createClient();
      const leading = client.lead(KEY, (term) => this.#serve(agent.datacenter, term));
      const ended = leading.catch((error) => this.breaches.push(`${name}: ${error}`));
      this.#closers.push(() => Promise.all([client.close(), ended]));
    }
  }

  #serve(datacenter: string, { signal, fencingToken: token }: Term): Promise<void> {
    const last = this.terms.at(-1);
    if (last?.isOpen === true) this.breaches.push(`${datacenter} began beside ${last.datacenter}`);
    if (!Number.isSafeInteger(token) || token <= (last?.token ?? 1e15 - 1)) {
      this.breaches.push(`token ${token} follows ${last?.token}`);
    }
    const term = { datacenter, token, isOpen: true };
    this.terms.push(term);
    return new Promise((resolve) => {
      signal.addEventListener('abort', () => {
        term.isOpen = false;
        resolve();
      });
    });
  }

  /** Waits until a copy in one of these datacenters leads. */
  async leaderIn(...datacenters: readonly string[]): Promise<SeenTerm> {
    const open = () => this.terms.find((one) => one.isOpen && datacenters.includes(one.datacenter));
    await this.#scenario.until(async () => this.breaches.length > 0 || open() !== undefined);
    expect(this.breaches).toEqual([]);
    return open() as SeenTerm;
  }

  async close(): Promise<void> {
    await Promise.all(this.#closers.map((close) => close()));
    expect(this.breaches).toEqual([]);
  }
}

describe('a job with copies in all datacenters', () => {
  test('has one leader while primaries are lost and switched', () =>
    withElections({ clientCount: 1 }, async (elected) => {
      const { federation, crash, cutOff, primaryOf, untilVoters } = elected;
      const copies = new Copies(elected);
      copies.start(...THREE);
      for (const fault of [cutOff, crash, cutOff]) {
        const { datacenter } = await copies.leaderIn(...THREE);
        if ((await primaryOf(...THREE)) !== datacenter) await switchTo(elected, datacenter);
        const mend = fault(datacenter);
        await copies.leaderIn(...THREE.filter((name) => name !== datacenter));
        await federation.sleep(5000);
        mend();
        await untilVoters(...THREE);
      }
      await copies.close();
    }));

  test('keeps its term through a switch and an election, and renews without writes', () =>
    withElections({}, async (elected) => {
      const { federation, dc1, dc3, crash } = elected;
      const copies = new Copies(elected);
      copies.start('dc3');
      await copies.leaderIn('dc3');
      copies.start('dc1');
      await federation.sleep(5000);
      const logged = async () => (await dc1.ask('GET snapshot')).headers['x-consul-index'];
      const before = await logged();
      await federation.sleep(20_000);
      // Coordinates and health checks write a little, but the ten renewals do not.
      expect(Number(await logged()) - Number(before)).toBeLessThan(8);
      await switchTo(elected, 'dc2');
      await federation.sleep(15_000);
      crash('dc2');
      await federation.sleep(30_000);
      expect(copies.terms).toMatchObject([{ datacenter: 'dc3', isOpen: true }]);
      expect(await dc3.ok(`GET global/lock/${KEY}`)).toMatchObject({
        Datacenter: 'dc3',
        FencingToken: copies.terms[0]?.token,
        TTL: '10s',
      });
      await copies.close();
    }));

  test('waits for a holder that is cut off during a switch, also without elections', () =>
    inFederation({ datacenters: THREE, clientCount: 1 }, async (scenario) => {
      const elected = electedOf(scenario);
      const { federation } = elected;
      const copies = new Copies(elected);
      copies.start('dc1');
      await copies.leaderIn('dc1');
      copies.start('dc2');
      const others = federation.namesIn(...THREE).filter((name) => name !== 'dc1-client1');
      const mend = federation.world.partition([['dc1-client1'], others]);
      const server = federation.agent('dc1-server1');
      const { Epoch } = (
        await server.request('GET', '/v1/operator/federation')
      ).json<api.FederationStatus>();
      await server.request('PUT', `/v1/operator/federation/switch?name=dc2&epoch=${Epoch}`);
      await copies.leaderIn('dc2');
      mend();
      await copies.close();
    }));
});

describe('a global lock', () => {
  test('is reported only once a majority holds it, and renewed only with a majority', () =>
    withElections({}, async ({ dc1, cutOff }) => {
      expect((await change(dc1, `acquire=${A}&ttl=1m`)).Held).toBe(true);
      const { ID } = await dc1.ok<{ ID: string }>('PUT session/create', { Checks: [] });
      cutOff('dc1');
      // The primary still has its lease.
      const answers = await Promise.all([
        dc1.ask(`PUT global/lock/${KEY}?renew=${A}`),
        dc1.ask(`PUT global/lock/global/other?acquire=${B}`),
        dc1.ask(`PUT kv/global/third?acquire=${ID}`, ''),
      ]);
      expect(answers.map(({ status }) => status)).toEqual([500, 500, 500]);
    }));

  test('gets its whole TTL again from a new leader of the primary', () =>
    inFederation({ serverCount: 3 }, async ({ federation, dc1, dc2, until }) => {
      const first = await change(dc2, `acquire=${A}&ttl=20s`);
      await federation.sleep(15_000);
      expect(await change(dc2, `renew=${A}`)).toEqual(first);
      const renewedAtMs = federation.world.clock.nowMs();
      await dc1.ok('POST operator/raft/transfer-leader');
      await until(async () => (await change(dc2, `acquire=${B}`)).Held);
      expect(federation.world.clock.nowMs() - renewedAtMs).toBeGreaterThan(20_000);
      expect((await change(dc2, `renew=${A}`)).Held).toBe(false);
    }));

  test('is open to local tokens of the home, and of no other datacenter, after an election', () =>
    withElections({}, async ({ dc1, at, cutOff, primaryOf, untilVoters }) => {
      await dc1.ok('PUT acl/policy?durable', {
        Name: 'cron',
        Rules: `key "${KEY}" { policy = "write" }`,
      });
      const local = async (dc: DatacenterCalls): Promise<DatacenterCalls> => {
        const body = { Local: true, Policies: [{ Name: 'cron' }] };
        return dc.as((await dc.ok<api.AclToken>('PUT acl/token', body)).SecretID);
      };
      const job = await local(dc1);
      const term = await change(job, `acquire=${A}&ttl=5m`);
      const mend = cutOff('dc1');
      const primary = await primaryOf('dc2', 'dc3');
      mend();
      await untilVoters(...THREE);
      expect(await change(job, `renew=${A}`)).toEqual(term);
      const other = await local(at(primary));
      expect((await other.ask(`PUT global/lock/${KEY}?release=${A}`)).status).toBe(403);
    }));

  test('outlasts the restore of a backup that lacks it', () =>
    inFederation({ datacenters: ['dc1'] }, async ({ federation, dc1, until }) => {
      const { bytes } = await dc1.ask('GET snapshot');
      const sentAtMs = federation.world.clock.nowMs();
      const first = await change(dc1, `acquire=${A}&ttl=30s`);
      await dc1.ok('PUT snapshot', bytes);
      await until(async () => (await change(dc1, `acquire=${B}`)).Held);
      expect(federation.world.clock.nowMs() - sentAtMs).toBeGreaterThan(30_000);
      expect((await change(dc1, `renew=${B}`)).FencingToken).toBeGreaterThan(first.FencingToken);
    }));

  test('shows as its key, ends with it, and leaves nothing behind', () =>
    inFederation({}, async ({ dc1, dc2, inSync, until }) => {
      const first = await dc2.ok<api.GlobalLockTerm>(`PUT global/lock/${KEY}?acquire=${A}`, 'here');
      expect(await change(dc1, `acquire=${A}`)).toEqual(first);
      expect(await change(dc1, `acquire=${B}`)).toEqual({ Held: false, FencingToken: 0 });
      await change(dc1, `release=${B}`);
      for (const path of [KEY, 'global/c?recurse']) {
        await until(async () => (await dc2.ask(`GET kv/${path}`)).text.includes(`${A}`));
        expect(await dc2.ok(`GET kv/${path}`)).toMatchObject([{ Session: A, Value: btoa('here') }]);
      }
      await dc1.ok(`DELETE kv/${KEY}`);
      expect((await change(dc2, `renew=${A}`)).Held).toBe(false);
      expect((await change(dc1, `acquire=${B}`)).Held).toBe(false);
      await change(dc2, `release=${A}`);
      const second = await change(dc1, `acquire=${B}&ttl=1s`);
      expect(second.FencingToken).toBeGreaterThan(first.FencingToken);
      await until(async () => (await dc1.key(KEY)) === undefined);
      await inSync();
      expect(treeOf(await dc2.state(), globalLockTable).size).toBe(0);
    }));

  test('needs the right to write its key, a UUID, a TTL in bounds and a key that is no data', () =>
    inFederation({}, async ({ dc1, dc2, inSync }) => {
      const Rules = `key "${KEY}" { policy = "write" }\nkey "global/b" { policy = "read" }`;
      await dc1.ok('PUT acl/policy', { Name: 'cron', Rules });
      const token = await dc1.ok<api.AclToken>('PUT acl/token', { Policies: [{ Name: 'cron' }] });
      await dc1.ok('PUT kv/global/data', 'precious');
      await inSync();
      const job = dc2.as(token.SecretID);
      expect((await change(job, `acquire=${A}`)).Held).toBe(true);
      expect((await job.ask(`PUT global/lock/global/b?acquire=${A}`)).status).toBe(403);
      const refusals = {
        [`local?acquire=${A}`]: 'needs a key below global/',
        [`${KEY}?acquire=me`]: 'by a UUID',
        [`${KEY}?acquire=${B}&ttl=25h`]: 'ttl must be 1s to 24h',
        [`${KEY}?acquire=${B}&ttl=soon`]: 'ttl must be a duration',
        [`${KEY}?acquire=${B}&renew=${B}`]: 'exactly one',
        [`global/data?acquire=${B}`]: 'exists and is not a lock',
      };
      for (const [path, text] of Object.entries(refusals)) {
        expect((await dc2.ask(`PUT global/lock/${path}`)).text).toContain(text);
      }
    }));
});

describe('a program that locks with a session of the primary', () => {
  test('and the holder of a global lock exclude each other', () =>
    inFederation({}, async ({ federation, dc1, dc2, until }) => {
      const session = await lockBySession(dc1);
      expect((await change(dc2, `acquire=${A}`)).Held).toBe(false);
      await dc1.ok(`PUT session/destroy/${session}`);
      const endedAtMs = federation.world.clock.nowMs();
      await until(async () => (await change(dc2, `acquire=${A}`)).Held);
      expect(federation.world.clock.nowMs() - endedAtMs).toBeGreaterThan(14_900);
      expect(await lockBySession(dc1)).toBeUndefined();
      await change(dc2, `release=${A}`);
      expect(await lockBySession(dc1)).toBeDefined();
    }));

  test.each(['switch', 'failover'])('has time to notice a %s before a global lock follows', (how) =>
    withElections({}, async (elected) => {
      const { federation, dc1, dc3, cutOff, primaryOf } = elected;
      await dc3.ok(`PUT global/lock/global/other?acquire=${B}`);
      expect(await lockBySession(dc1)).toBeDefined();
      if (how === 'switch') await switchTo(elected, 'dc2');
      else cutOff('dc1');
      await primaryOf('dc2', 'dc3');
      expect(await dc3.ok(`PUT global/lock/global/new?acquire=${B}`)).toMatchObject({ Held: true });
      await federation.sleep(70_000);
      expect((await change(dc3, `acquire=${A}`)).Held).toBe(false);
      await federation.sleep(7000);
      expect((await change(dc3, `acquire=${A}`)).Held).toBe(true);
    }),
  );

  test('can still guard writes by the session id of its term', () =>
    inFederation({}, async ({ federation, dc1 }) => {
      await using client = federation.agent('dc1').createClient();
      const lock = await client.lock(KEY);
      const guarded = [
        { KV: { Verb: 'check-session', Key: KEY, Session: lock.sessionId } },
        { KV: { Verb: 'set', Key: 'global/result', Value: btoa('done') } },
      ];
      await dc1.ok('PUT txn', guarded);
      expect(await lock.release()).toBe(true);
      expect((await dc1.ask('PUT txn', guarded)).status).toBe(409);
    }));
});
