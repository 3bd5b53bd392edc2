import { type CallOptions, methodError, type Peer, RpcError } from '@konsul/rpc';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { type CallPool, createFederationRouter, isRouterError } from '../index.js';

const BODY = Buffer.from('v1');
const bytes = (text: string): Uint8Array => Buffer.from(text);

type Reply = (method: string, options: CallOptions) => Promise<Uint8Array>;

/** Creates a router and the fake servers s1, s2, ... of dc2, one for each function in `replies`. */
function createBench(...replies: readonly Reply[]) {
  const clock = new VirtualClock();
  const called: string[] = [];
  const peers: Peer[] = [];
  const pool: CallPool = {
    call: async (peer, method, _body, options = {}) => {
      called.push(`${method} s${peer.port}`);
      peers.push(peer);
      return await (replies[peer.port - 1] as Reply)(method, options);
    },
  };
  const router = createFederationRouter({ localDatacenter: 'dc1', pool, clock });
  router.addArea('wan');
  replies.forEach((_, index) => {
    const endpoint = { host: '127.0.0.1', port: index + 1 };
    router.serverJoined('wan', { name: `s${index + 1}`, datacenter: 'dc2', endpoint });
  });
  return { router, clock, called, peers };
}

const answers: Reply = async () => bytes('done');
const refusesDial: Reply = async () => {
  throw new RpcError('DIAL_FAILED', 'connection refused');
};
const losesConnection: Reply = async () => {
  throw new RpcError('CONNECTION_CLOSED', 'the connection ended', { mayHaveRun: true });
};
const follows: Reply = async (method) => {
  if (method === 'ping') return bytes('');
  throw methodError('NOT_LEADER', 'another server leads', { isNotRun: true });
};

const codeOf = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => 'no error',
    (error) => error.code,
  );

describe('router.call', () => {
  test('calls a server of the datacenter, which must say that it belongs there', async () => {
    const { router, peers, called } = createBench(answers);
    expect(await router.call('dc2', 'deploy', BODY)).toEqual(bytes('done'));
    expect(called).toEqual(['deploy s1']);
    expect(peers).toEqual([{ host: '127.0.0.1', port: 1, datacenter: 'dc2' }]);
  });

  test('sends a write to the next server if the first one did not get it or did not begin it', async () => {
    for (const reply of [refusesDial, follows]) {
      const { router, called } = createBench(reply, answers);
      expect(await router.call('dc2', 'deploy', BODY)).toEqual(bytes('done'));
      expect(called.filter((call) => call.startsWith('deploy'))).toEqual([
        'deploy s1',
        'deploy s2',
      ]);
      // The router remembers the failure, and sends the next call to s2.
      await router.call('dc2', 'deploy', BODY);
      expect(called.at(-1)).toBe('deploy s2');
    }
  });

  test('repeats a call that may have run only if it is repeatable', async () => {
    const write = createBench(losesConnection, answers);
    expect(await codeOf(write.router.call('dc2', 'deploy', BODY))).toBe('CONNECTION_CLOSED');
    expect(write.called).not.toContain('deploy s2');
    const read = createBench(losesConnection, answers);
    const answer = read.router.call('dc2', 'version', BODY, { isRepeatable: true });
    expect(await answer).toEqual(bytes('done'));
  });

  test('passes on the error of a method, and does not blame the server', async () => {
    const fails: Reply = async () => {
      throw methodError('FULL', 'the disk is full');
    };
    const { router, called } = createBench(fails, answers);
    const call = router.call('dc2', 'deploy', BODY, { isRepeatable: true });
    await expect(call).rejects.toMatchObject({ code: 'REMOTE', remote: { code: 'FULL' } });
    expect(called).toEqual(['deploy s1']);
  });

  test('has one deadline for all attempts', async () => {
    const deadlines: unknown[] = [];
    const bench = createBench(
      async (method, { timeoutMs }) => {
        if (method === 'ping') return bytes('');
        deadlines.push(timeoutMs);
        bench.clock.advanceBy(400);
        throw new RpcError('DIAL_FAILED', 'connection refused');
      },
      async (_, { timeoutMs }) => {
        deadlines.push(timeoutMs);
        throw new RpcError('DEADLINE_EXCEEDED', 'no answer');
      },
      answers,
    );
    const call = bench.router.call('dc2', 'version', BODY, { isRepeatable: true, timeoutMs: 900 });
    expect(await codeOf(call)).toBe('DEADLINE_EXCEEDED');
    expect(deadlines).toEqual([900, 500]);
  });

  test('ends when its caller gives up', async () => {
    const waits: Reply = (_, { signal }) =>
      new Promise((_resolve, reject) => {
        const give = (): void => reject(new RpcError('CANCELLED', 'the caller gave up'));
        signal?.addEventListener('abort', give);
      });
    const { router, called } = createBench(waits, answers);
    const caller = new AbortController();
    const call = router.call('dc2', 'deploy', BODY, { signal: caller.signal });
    caller.abort();
    expect(await codeOf(call)).toBe('CANCELLED');
    expect(called).toEqual(['deploy s1']);
  });

  test('fails at once for a datacenter that is unknown, or that has no living server', async () => {
    const { router, clock } = createBench(refusesDial);
    expect(await codeOf(router.call('dc9', 'deploy', BODY))).toBe('NO_PATH_TO_DATACENTER');
    expect(await codeOf(router.call('dc2', 'deploy', BODY))).toBe('DIAL_FAILED');
    // The router pings the server, which does not answer.
    await new Promise(setImmediate);
    clock.advanceBy(0);
    expect(await codeOf(router.call('dc2', 'deploy', BODY))).toBe('DATACENTER_UNREACHABLE');
  });
});

describe('a router without a ping of its own', () => {
  test('takes any answer as a sign of life', async () => {
    const knowsNoPing: Reply = async () => {
      throw new RpcError('UNKNOWN_METHOD', 'no method ping');
    };
    const route = createBench(knowsNoPing).router.findRoute('dc2');
    expect(await route.isAlive()).toBe(true);
    expect(await createBench(refusesDial).router.findRoute('dc2').isAlive()).toBe(false);
  });

  test('needs a pool, as calls do', async () => {
    const make = () => createFederationRouter({ localDatacenter: 'dc1' });
    expect(make).toThrow('ping must be a function if there is no pool');
    const ping = async (): Promise<boolean> => true;
    const router = createFederationRouter({ localDatacenter: 'dc1', ping });
    const call = router.call('dc2', 'deploy', BODY);
    await expect(call).rejects.toSatisfy((error) => isRouterError(error, 'INVALID_CONFIG'));
  });
});
