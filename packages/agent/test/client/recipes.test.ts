// The client's watches, registrations and locks, against real agents on virtual time.
import type { Client, Term } from '@konsul/client';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';

const AGENT = 'dc1-client1';

interface Stage extends Scenario {
  readonly konsul: Client;
  /** A client of the server. */
  readonly other: Client;
  restart(name: string): Promise<void>;
}

function inDatacenter(play: (stage: Stage) => Promise<void>, datacenters = ['dc1']): Promise<void> {
  return inFederation({ datacenters, clientCount: 1 }, async (scenario) => {
    const { federation } = scenario;
    const konsul = federation.agent(AGENT).createClient();
    const other = federation.agent('dc1-server1').createClient();
    const restart = async (name: string): Promise<void> => {
      federation.world.crash(name);
      await federation.sleep(2000);
      federation.world.restart(name);
    };
    await play({ ...scenario, konsul, other, restart });
    await Promise.all([konsul.close(), other.close()]);
  });
}

function gather<Value>(values: AsyncIterable<Value>): { seen: Value[]; ended: Promise<void> } {
  const seen: Value[] = [];
  const ended = (async () => {
    for await (const value of values) seen.push(value);
  })();
  return { seen, ended };
}

function untilAborted({ signal }: Term): Promise<never> {
  return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
}

describe('keys', () => {
  test('are written, listed and deleted, with any name and flags', () =>
    inDatacenter(async ({ konsul: { kv } }) => {
      const key = 'a/../grüße ?#%/x';
      expect(await kv.put(`/${key}`, 'ä', { flags: 2n ** 64n - 1n })).toBe(true);
      const entry = await kv.get(key);
      expect(entry).toMatchObject({ key, text: 'ä', flags: 2n ** 64n - 1n });
      expect(await kv.put(key, '', { cas: 0 })).toBe(false);
      expect(await kv.put('a/b', Uint8Array.of(255))).toBe(true);
      expect((await kv.list('a/')).map(({ bytes }) => [...bytes])).toEqual([[195, 164], [255]]);
      expect(await kv.keys('a/', { separator: '/' })).toEqual(['a/../', 'a/b']);
      expect(await kv.delete(key, { cas: entry?.modifyIndex })).toBe(true);
      await expect(kv.deleteTree('/')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
      await expect(kv.put('a', {} as string)).rejects.toThrow(
        'value must be a string or a Uint8Array',
      );
      await kv.deleteTree('a/');
      expect([await kv.list('a'), await kv.keys('a'), await kv.get('a/b')]).toEqual([
        [],
        [],
        undefined,
      ]);
    }));

  test('are changed in the datacenter and under the lock that the options name', () =>
    inDatacenter(
      async ({ konsul: { kv }, other }) => {
        await Promise.all([kv.put('app/a', '1'), kv.put('app/a', '2', { dc: 'dc2' })]);
        await kv.deleteTree('app/', { datacenter: 'dc2' });
        expect([await kv.keys('app/'), await kv.keys('app/', { dc: 'dc2' })]).toEqual([
          ['app/a'],
          [],
        ]);

        const { ID } = await other.call('PUT /v1/session/create', { body: {} });
        const lock = await other.lock('l', { value: 'held' });
        expect(await kv.put('l', 'taken', { acquire: ID })).toBe(false);
        expect((await kv.get('l'))?.text).toBe('held');
        await lock.release();
        expect(await kv.put('l', 'taken', { acquire: ID })).toBe(true);
        expect(await kv.put('l', 'free', { release: ID })).toBe(true);
      },
      ['dc1', 'dc2'],
    ));

  test('a call to a paused agent ends, but a blocking query may take longer', () =>
    inDatacenter(async ({ konsul, federation }) => {
      await konsul.kv.put('a', '1');
      const query = { index: (await konsul.kv.get('a'))?.modifyIndex, wait: '2m' };
      const waiting = konsul.call('GET /v1/kv/*key', { params: { key: 'a' }, query });
      expect(await waiting).toHaveLength(1);
      federation.world.pause(AGENT);
      const reading = Promise.race([konsul.kv.get('a'), federation.sleep(31_000)]);
      await expect(reading).rejects.toMatchObject({ code: 'UNREACHABLE' });
    }));

  test('a watch outlasts restarts and a restore, and yields only changes', () =>
    inDatacenter(async ({ konsul, other, restart, until, federation }) => {
      const { seen, ended } = gather(konsul.kv.watch('a'));
      const shows = (...texts: (string | undefined)[]) =>
        until(
          async () => JSON.stringify(seen.map((entry) => entry?.text)) === JSON.stringify(texts),
        );
      const put = (text: string) => until(() => other.kv.put('a', text).catch(() => false));
      await shows(undefined);
      await put('1');
      const backup = await other.request('GET /v1/snapshot');
      await shows(undefined, '1');
      await restart(AGENT);
      await restart('dc1-server1');
      await federation.sleep(60_000);
      await put('2');
      await shows(undefined, '1', '2');
      await other.call('PUT /v1/snapshot', { body: backup.body });
      await shows(undefined, '1', '2', '1');
      await konsul.close();
      await ended;
    }));

  test('a watch reports a refused token and a wrong datacenter', () =>
    inDatacenter(async ({ konsul, federation }) => {
      const denied = federation.agent(AGENT).createClient({ token: '' }).kv.watch('a').next();
      await expect(denied).rejects.toMatchObject({ code: 'DENIED', status: 403 });
      await expect(konsul.kv.watch('a', { dc: 'nowhere' }).next()).rejects.toThrow(/datacenter/);
    }));

  test('a live value skips values that do not fit, and says why', () =>
    inDatacenter(async ({ konsul, other, until }) => {
      const schema = z.object({ limit: z.number() });
      await expect(konsul.kv.live('c', schema)).rejects.toThrow('the key "c" does not exist');
      await other.kv.put('c', Buffer.from('\ufeff{"limit": 1}\r\n'));
      const live = await konsul.kv.live('c', schema);
      const { seen, ended } = gather(live);
      await other.kv.put('c', '{"limit": "many"}');
      await until(async () => live.error !== undefined);
      expect(live.error?.message).toMatch(
        /^\[INVALID_VALUE\] the key "c" does not fit the schema: limit: /,
      );
      expect(live.value).toEqual({ limit: 1 });
      await other.kv.put('c', '{"limit": 2}');
      await until(async () => live.error === undefined);
      live.close();
      await ended;
      expect(seen).toEqual([{ limit: 1 }, { limit: 2 }]);
    }));

  test('a live value may be plain text, or have a default', () =>
    inDatacenter(async ({ konsul: { kv } }) => {
      await kv.put('n', '12');
      expect((await kv.live('n', z.string())).value).toBe('12');
      expect((await kv.live('n', z.number())).value).toBe(12);
      expect((await kv.live('none', z.string().default('on'))).value).toBe('on');
    }));
});

describe('a registration', () => {
  const passing = async (client: Client): Promise<string> => {
    const call = { params: { name: 'orders' }, query: { passing: true } };
    const entries = await client.call('GET /v1/health/service/*name', call);
    return entries.map(({ Service }) => Service.ID).join();
  };

  test('stays healthy, returns after the agent has lost it, and ends with the client', () =>
    inDatacenter(async ({ konsul, other, until, federation }) => {
      const registration = await konsul.register({ name: 'orders', port: 80 });
      await federation.sleep(30_000);
      expect(await passing(other)).toBe('orders-80');
      federation.world.crash(AGENT);
      await until(async () => registration.error !== undefined);
      await federation.sleep(90_000);
      federation.world.restart(AGENT);
      await until(async () => (await passing(other)) === 'orders-80');
      await konsul.call('PUT /v1/agent/service/deregister/*id', { params: { id: 'orders-80' } });
      await until(async () => 'orders-80' in (await konsul.call('GET /v1/agent/services')));
      await konsul.close();
      await until(async () => (await passing(other)) === '');
    }));

  test.each([
    ['gives false', () => false],
    ['gives null', () => null as never],
    ['throws', () => Promise.reject(new Error('no database'))],
    ['hangs', () => new Promise<boolean>(() => undefined)],
  ])('is critical while its health function %s', (_, sick) =>
    inDatacenter(async ({ konsul, other, until }) => {
      let health: () => boolean | Promise<boolean> = () => true;
      await konsul.register({ name: 'orders', ttl: '5m', health: () => health() });
      await until(async () => (await passing(other)) === 'orders');
      health = sick;
      await until(async () => (await passing(other)) === '');
      health = () => true;
      await until(async () => (await passing(other)) === 'orders');
    }),
  );

  test('has an id of its own for each address and port, also those of its definition', () =>
    inDatacenter(async ({ konsul }) => {
      const name = 'orders';
      await konsul.register({ name, port: 80, address: '10.9.0.1' });
      await konsul.register({ name, port: 80, address: 'fd00::2' });
      await konsul.register({ name, definition: { Port: 81 } });
      await konsul.register({ name, definition: { ID: 'own' } });
      expect(Object.keys(await konsul.call('GET /v1/agent/services')).sort()).toEqual([
        'orders-10.9.0.1-80',
        'orders-81',
        'orders-fd00::2-80',
        'own',
      ]);
    }));

  test('leaves no instance if its signal aborts the health function or the request', () =>
    inDatacenter(async ({ konsul, federation }) => {
      for (const isAsking of [true, false]) {
        const controller = new AbortController();
        const health = (): true => {
          if (isAsking) controller.abort('late');
          else void federation.sleep(0).then(() => controller.abort('late'));
          return true;
        };
        const { signal } = controller;
        await expect(konsul.register({ name: 'orders', health, signal })).rejects.toBe('late');
        expect(await konsul.call('GET /v1/agent/services')).toEqual({});
      }
    }));

  test('passes with a health function that returns nothing', () =>
    inDatacenter(async ({ konsul, other, until }) => {
      await konsul.register({ name: 'orders', health: (async () => undefined) as never });
      await until(async () => (await passing(other)) === 'orders');
    }));

  test('stays when the copy that it has replaced on its port is closed', () =>
    inDatacenter(async ({ konsul, federation }) => {
      const old = federation.agent(AGENT).createClient();
      await old.register({ name: 'orders', port: 80 });
      const registration = await konsul.register({ name: 'orders', port: 80 });
      await old.close();
      expect(Object.keys(await konsul.call('GET /v1/agent/services'))).toEqual(['orders-80']);
      await registration.deregister();
      expect(await konsul.call('GET /v1/agent/services')).toEqual({});
    }));

  test('waits for an agent that is not up yet, if it is told to', () =>
    inDatacenter(async ({ konsul, federation }) => {
      federation.world.crash(AGENT);
      const name = 'orders';
      await expect(konsul.register({ name })).rejects.toMatchObject({ code: 'UNREACHABLE' });
      await expect(konsul.register({ name, waitForAgent: '5s' })).rejects.toThrow('UNREACHABLE');
      const patient = federation.agent(AGENT).createClient({ waitForAgent: true });
      const starting = Promise.all([
        konsul.register({ name, waitForAgent: true }),
        patient.kv.live('a', z.string().default('none')),
      ]);
      await federation.sleep(60_000);
      federation.world.restart(AGENT);
      expect(await starting).toMatchObject([{ id: 'orders' }, { value: 'none' }]);
      await patient.close();
    }));

  test('is refused with the reason', () =>
    inDatacenter(async ({ konsul, federation }) => {
      await expect(konsul.register({ name: 'a', ttl: 10 })).rejects.toThrow(
        'ttl must be a duration of 1s to 24h',
      );
      const anonymous = federation.agent(AGENT).createClient({ token: '' });
      await expect(anonymous.register({ name: 'a' })).rejects.toMatchObject({ code: 'DENIED' });
    }));
});

describe('a lock', () => {
  test('passes on at once when it is released, and leaves no session', () =>
    inDatacenter(async ({ konsul, other, federation }) => {
      const first = await konsul.lock('l', { value: 'first' });
      const waiting = other.lock('l');
      expect(await Promise.race([waiting, federation.sleep(45_000)])).toBeUndefined();
      expect(first.signal.aborted).toBe(false);
      expect(await other.kv.get('l')).toMatchObject({ text: 'first', session: first.sessionId });
      expect(await first.release()).toBe(true);
      const second = await Promise.race([waiting, federation.sleep(100)]);
      expect(second?.fencingToken).toBeGreaterThan(first.fencingToken);
      expect(first.signal.aborted).toBe(true);
      await second?.release();
      expect(await other.call('GET /v1/session/list')).toEqual([]);
    }));

  test('is lost when its key is deleted, and the next token is still higher', () =>
    inDatacenter(async ({ konsul, other, until }) => {
      const first = await konsul.lock('l');
      await other.kv.delete('l');
      await until(async () => first.signal.aborted);
      expect(first.signal.reason).toMatchObject({ code: 'LOCK_LOST' });
      expect((await other.lock('l')).fencingToken).toBeGreaterThan(first.fencingToken);
    }));

  test('is given up before the next holder starts, when its session is destroyed unseen', () =>
    inDatacenter(async ({ konsul, other, federation }) => {
      const first = await konsul.lock('l');
      const waiting = other.lock('l');
      federation.world.pause(AGENT);
      await other.call('PUT /v1/session/destroy/*id', { params: { id: first.sessionId } });
      await waiting;
      expect(first.signal.aborted).toBe(true);
    }));

  test('refuses a key with data, and a short TTL', () =>
    inDatacenter(
      async ({ konsul, other, federation }) => {
        await konsul.kv.put('data', 'precious');
        await expect(konsul.lock('data')).rejects.toThrow(
          'the key "data" exists and is not a lock',
        );
        const short = konsul.lock('l', { ttl: '2s' });
        await expect(Promise.race([short, federation.sleep(1000)])).rejects.toThrow(
          /ttl is below the servers' session_ttl_min: .*between \[10s/,
        );
        const far = federation.agent('dc2').createClient();
        await far.kv.put('global/data', 'precious');
        await expect(far.lock('global/data')).rejects.toThrow('exists and is not a lock');
        expect((await other.kv.get('data'))?.text).toBe('precious');
        expect(await other.call('GET /v1/session/list')).toEqual([]);
      },
      ['dc1', 'dc2'],
    ));

  test('stops waiting with its signal', () =>
    inDatacenter(async ({ konsul, other, federation }) => {
      await other.lock('l');
      const controller = new AbortController();
      void federation.sleep(5000).then(() => controller.abort('late'));
      await expect(konsul.lock('l', { signal: controller.signal })).rejects.toBe('late');
      expect(await other.call('GET /v1/session/list')).toHaveLength(1);
    }));
});

describe('a leader', () => {
  test('hands on the result or the error of its work, and frees the key', () =>
    inDatacenter(async ({ konsul }) => {
      expect(await konsul.lead('l', () => 7)).toBe(7);
      await expect(konsul.lead('l', () => Promise.reject(new Error('bug')))).rejects.toThrow('bug');
      expect((await konsul.kv.get('l'))?.session).toBeUndefined();
    }));

  test('keeps the key until its work has ended, when its client is closed', () =>
    inDatacenter(async ({ konsul, other, federation, until }) => {
      const events: string[] = [];
      const leading = konsul.lead('l', async (term) => {
        events.push('first');
        await untilAborted(term).catch(() => federation.sleep(5000));
        events.push('first ends');
      });
      await until(async () => events.length > 0);
      await Promise.all([other.lead('l', () => events.push('second')), konsul.close()]);
      expect(events).toEqual(['first', 'first ends', 'second']);
      expect(await leading).toBeUndefined();
    }));

  test.each([
    ['axios', { name: 'CanceledError', code: 'ERR_CANCELED', message: 'canceled' }],
    ['grpc-js', { code: 1, details: 'Cancelled on client' }],
    ['a wrapper', { cause: new AggregateError([new DOMException('', 'AbortError')]) }],
  ])('stands again if its work ends with the error of %s for an aborted signal', (_, fields) =>
    inDatacenter(async ({ konsul, other }) => {
      let termCount = 0;
      const result = await konsul.lead('l', async (term) => {
        if (++termCount === 2) return 'again';
        await Promise.allSettled([untilAborted(term), other.kv.delete('l')]);
        throw Object.assign(new Error(), fields);
      });
      expect(result).toBe('again');
    }),
  );

  test('may close its own client', () =>
    inDatacenter(async ({ konsul }) => {
      expect(await konsul.lead('l', () => konsul.close())).toBeUndefined();
    }));

  test('stands again after an outage', () =>
    inDatacenter(async ({ konsul, federation, until }) => {
      const terms: Term[] = [];
      void konsul.lead('l', (term) => {
        terms.push(term);
        return untilAborted(term);
      });
      await until(async () => terms.length === 1);
      federation.world.crash('dc1-server1');
      await federation.sleep(45_000);
      expect(terms.map(({ signal }) => signal.aborted)).toEqual([true]);
      federation.world.restart('dc1-server1');
      await until(async () => terms.length === 2);
    }));
});
