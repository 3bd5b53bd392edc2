import assert from 'node:assert/strict';
import {
  CALL_MS,
  type Product,
  type Watch,
} from '../../../../test/support/lasting-faults/product.js';
import { Holders, watchReads } from '../../../../test/support/lasting-faults/watches.js';
import {
  type ApiAnswer,
  type ApiRequestOptions,
  type SimulatedFederation,
  simulateFederation,
} from '../../src/testing/index.js';

/** Sends a request such as `PUT kv/a` to an agent, and rejects for every status but 200. */
type Call = (at: string, line: string, options?: ApiRequestOptions) => Promise<ApiAnswer>;

interface Scene {
  readonly federation: SimulatedFederation;
  readonly call: Call;
  readonly leader: string;
  readonly at: string;
}

interface Holder {
  readonly name: string;
  readonly address: string;
  readonly id: string;
}

const DEAD = { name: 'dead', address: '192.0.2.1', id: '00000000-0000-4000-8000-000000000001' };
const LIVING = { name: 'living', address: '192.0.2.2', id: '00000000-0000-4000-8000-000000000002' };

interface Kind {
  /** @returns the request that renews the hold. */
  take(put: (path: string, body?: unknown) => Promise<ApiAnswer>, holder: Holder): Promise<string>;
  readonly renewalMs: number;
  /** The path of a list, and the name of a holder in one of its rows. */
  readonly list: string;
  holderIn(row: { Key?: string; Session?: string; Service?: { ID: string } }): string | undefined;
}

const KINDS: Readonly<Record<string, Kind>> = {
  session: {
    async take(put, { name }) {
      const body = { TTL: '10s', Checks: [], NodeChecks: [] };
      const { ID } = (await put('session/create', body)).json<{ ID: string }>();
      await put(`kv/locks/${name}?acquire=${ID}`);
      return `PUT session/renew/${ID}`;
    },
    renewalMs: 5_000,
    list: 'kv/locks/?recurse',
    holderIn: ({ Key, Session }) => Session && Key?.split('/').at(-1),
  },
  instance: {
    async take(put, { name, address }) {
      const service = { ID: name, Name: 'pay', Address: address, Port: 80 };
      await put('agent/service/register', { ...service, Check: { TTL: '10s', Status: 'passing' } });
      return `PUT agent/check/pass/service:${name}`;
    },
    renewalMs: 6_500,
    list: 'health/service/pay?passing',
    holderIn: ({ Service }) => Service?.ID,
  },
  'global lock': {
    async take(put, { name, id }) {
      const path = `global/lock/global/locks/${name}`;
      await put(`${path}?acquire=${id}&ttl=15s`);
      return `PUT ${path}?renew=${id}`;
    },
    renewalMs: 5_000,
    list: 'kv/global/locks/?recurse',
    holderIn: ({ Key }) => Key?.split('/').at(-1),
  },
};

/** The living holder renews at fixed intervals, and repeats no call. */
async function watchHolders({ federation, call, at }: Scene): Promise<Watch> {
  const holders = new Holders(Object.keys(KINDS));
  const from = ({ address }: Holder) => ({ headers: { 'x-forwarded-for': address } });
  const take = (kind: Kind, holder: Holder) =>
    kind.take((path, body) => call(at, `PUT ${path}`, { body, ...from(holder) }), holder);
  const keep = async (renewal: string, everyMs: number): Promise<never> => {
    for (;;) {
      await federation.sleep(everyMs);
      call(at, renewal, from(LIVING)).catch(() => undefined);
    }
  };
  const holdsOf = async ({ list, holderIn }: Kind) => {
    const answer = await federation.agent(at).request('GET', `/v1/${list}&stale`);
    const names = answer.status === 404 ? [] : answer.json<object[]>().map(holderIn);
    return { dead: names.includes(DEAD.name), living: names.includes(LIVING.name) };
  };
  for (const kind of Object.values(KINDS)) {
    await take(kind, DEAD);
    void keep(await take(kind, LIVING), kind.renewalMs);
  }
  await federation.sleep(200);
  for (const kind of Object.values(KINDS))
    assert.deepEqual(await holdsOf(kind), { dead: true, living: true }, kind.list);
  return {
    look(elapsedMs) {
      for (const [name, kind] of Object.entries(KINDS))
        holdsOf(kind).then(
          (holds) => holders.note(name, elapsedMs, holds),
          () => undefined,
        );
    },
    end: () => holders.verdict(),
  };
}

function watchDefaultReads({ federation, call, leader, at }: Scene): Promise<Watch> {
  const { clock } = federation.world;
  const read = async (query: string) => Number((await call(leader, `GET kv/n?raw${query}`)).text);
  return watchReads(clock, {
    write: (value) => call(at, 'PUT kv/n', { body: String(value), timeoutMs: 200 }),
    // The leader answers a repeated request from its cache.
    reads: [() => read(''), () => read(`&uncached=${clock.nowMs()}`)],
  });
}

function callsTo(federation: SimulatedFederation): Call {
  return async (at, line, options) => {
    const [method = '', path = ''] = line.split(' ');
    const agent = federation.agent(at);
    const answer = await agent.request(method, `/v1/${path}`, { timeoutMs: CALL_MS, ...options });
    if (answer.status !== 200) throw new Error(`${line}: ${answer.status} ${answer.text}`);
    return answer;
  };
}

async function awaitFailover(federation: SimulatedFederation, call: Call): Promise<void> {
  type Status = { Election?: { FailureTolerance: number } };
  const status = async () => (await call('dc1', 'GET operator/federation')).json<Status>();
  while ((await status()).Election?.FailureTolerance !== 1) await federation.sleep(1_000);
}

/** The servers of dc1. In a federation it is the primary, and the calls are about global data. */
function agentsWith(watch: (scene: Scene) => Promise<Watch>, datacenters = ['dc1']): Product {
  const isFederation = datacenters.length > 1;
  const failover = isFederation ? 'global_data { automatic_failover = true }' : '';
  const key = isFederation ? 'kv/global/key' : 'kv/key';
  return async ({ seed, serverCount, onLog }) => {
    const backedOff = new Set<string>();
    let leader: string | undefined;
    let nowMs = () => 0;
    const federation = await simulateFederation({
      seed,
      datacenters,
      serverCount,
      clientCount: isFederation ? 0 : 1,
      acl: false,
      config: ({ isServer }) =>
        isServer ? `agentless { callers = ["10.0.0.0/24"] }\n${failover}` : '',
      world: { tracesNetwork: false, trapsAmbient: false },
      onLog({ name, datacenter }, line) {
        if (datacenter === 'dc1' && line.includes('cluster leadership acquired')) leader = name;
        if (line.includes('electionTimeoutMs=')) backedOff.add(name);
        onLog?.(nowMs(), name, line);
      },
    });
    const { world, agents } = federation;
    const call = callsTo(federation);
    nowMs = () => world.clock.nowMs();
    if (isFederation) await federation.run(() => awaitFailover(federation, call));
    type Self = { Stats: { raft: { term: string } } };
    return {
      world,
      names: federation.namesIn('dc1').filter((name) => federation.agent(name).isServer),
      machines: agents.map(({ name }) => name),
      scale: 1,
      leader: () => leader,
      isBackedOff: (name) => backedOff.has(name),
      term: async (at) => Number((await call(at, 'GET agent/self')).json<Self>().Stats.raft.term),
      write: (at) => call(at, `PUT ${key}`, { body: 'value' }),
      // The client agent serves its list from its cache.
      read: (at) =>
        Promise.all([call(at, `GET ${key}`), isFederation || call('dc1', 'GET catalog/services')]),
      watch: (at) => watch({ federation, call, leader: leader as string, at }),
      run: federation.run,
    };
  };
}

export const AGENT_PRODUCTS: Readonly<Record<string, Product>> = {
  agent: agentsWith(watchHolders),
  'agent-reads': agentsWith(watchDefaultReads),
  federation: agentsWith(watchHolders, ['dc1', 'dc2', 'dc3']),
};
