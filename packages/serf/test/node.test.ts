import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@konsul/runtime';
import { Keyring } from '@konsul/swim';
import { afterEach, describe, expect, test } from 'vitest';
import { freePort } from '../../../test/support/free-port.js';
import { createSerf, isSerfError, type Serf, SerfError, type SerfOptions } from '../src/index.js';

const running: Serf[] = [];
const text = (value: string): Uint8Array => new TextEncoder().encode(value);

async function started(name: string, options: Partial<SerfOptions> = {}): Promise<Serf> {
  const serf = createSerf({
    name,
    profile: 'local',
    bind: { host: '127.0.0.1', port: 0 },
    tuning: { leavePropagateDelayMs: 50 },
    ...options,
  });
  running.push(serf);
  await serf.start();
  return serf;
}

function addressOf(serf: Serf): string {
  const { host, port } = serf.localMember().endpoint;
  return `${host}:${port}`;
}

afterEach(async () => {
  await Promise.all(running.splice(0).map((serf) => serf.stop()));
});

describe('members over UDP and TCP', () => {
  test('log the reason when they refuse data of a peer', async () => {
    const warnings: unknown[] = [];
    const logger = {
      ...silentLogger,
      warn: (_: string, fields?: unknown) => void warnings.push(fields),
    };
    const [a, b] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)].map(
      (key) => new Keyring([key]),
    );
    const locked = await started('a', { keyring: a as Keyring, logger });
    const other = await started('b', { keyring: b as Keyring });
    await expect(other.join([addressOf(locked)])).rejects.toThrow('have both sides the same key?');
    expect(warnings).toEqual([
      expect.objectContaining({
        reason: 'decrypt-failed',
        hint: 'have both sides the same key?',
      }),
    ]);
  });

  test('join as soon as another member is there, and do not count their own address', async () => {
    const first = await started('a');
    const port = await freePort();
    const peers = [addressOf(first), `127.0.0.1:${port}`];
    const joining = first.retryJoin(peers, { intervalMs: 50, ignoreOldEvents: true });
    expect(await first.join(peers)).toBe(1);
    await started('b', { bind: { host: '127.0.0.1', port } });
    expect(await joining).toBe(1);
    expect(first.member('b')?.status).toBe('alive');
  });

  test('stop trying to join on request, or when they are stopped', async () => {
    const serf = await started('a');
    const controller = new AbortController();
    const reported = serf.retryJoin([addressOf(serf)], { signal: controller.signal });
    controller.abort(new Error('enough'));
    await expect(reported).rejects.toThrow('enough');
    const stopped = serf.retryJoin([addressOf(serf)]);
    await serf.stop();
    await expect(stopped).rejects.toMatchObject({ code: 'NOT_RUNNING' });
    const other = await started('b');
    for (const peers of [['http://a/b'], []]) {
      await expect(other.retryJoin(peers)).rejects.toMatchObject({ code: 'INVALID_ADDRESS' });
    }
  });

  test('join, exchange events and queries, change tags, and leave', async () => {
    const key = new Uint8Array(32).fill(7);
    const a = await started('a', { keyring: new Keyring([key]), tags: { role: 'web' } });
    const b = await started('b', { keyring: new Keyring([key]) });
    const joined = new Promise<void>((resolve) => {
      a.on('member-join', (members) => {
        if (members.some(({ name }) => name === 'b')) resolve();
      });
    });
    expect(await b.join([addressOf(a)])).toBe(1);
    await joined;
    expect(b.member('a')).toMatchObject({ status: 'alive', tags: { role: 'web' } });
    expect(b.member('a')?.serfVersions).toEqual({ min: 2, max: 5, current: 5 });

    const event = new Promise<string>((resolve) => {
      b.once('user-event', ({ name, payload }) => resolve(`${name} ${Buffer.from(payload)}`));
    });
    await a.userEvent('deploy', text('v1'));
    expect(await event).toBe('deploy v1');

    for (const serf of [a, b]) serf.on('query', (query) => void query.respond(text(query.name)));
    const query = await a.query('uptime', { wantsAck: true });
    const replies: string[] = [];
    for await (const reply of query) replies.push(`${reply.type} ${reply.from}`);
    expect(replies.sort()).toEqual(['ack a', 'ack b', 'response a', 'response b']);
    expect(query.isFinished).toBe(true);

    const updated = new Promise<void>((resolve) => a.once('member-update', () => resolve()));
    await b.setTags({ role: 'db' });
    await updated;
    expect(a.member('b')?.tags).toEqual({ role: 'db' });

    const { responseCount, primaryKeys } = await a.keys.list();
    expect([responseCount, [...primaryKeys.values()]]).toEqual([2, [2]]);

    const left = new Promise<void>((resolve) => a.once('member-leave', () => resolve()));
    await b.leave();
    await left;
    expect(a.member('b')?.status).toBe('left');
    expect(b.state).toBe('left');
  });

  test('store the members of their pool in a file', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'konsul-serf-'));
    try {
      const a = await started('a');
      const snapshotPath = join(directory, 'local.snapshot');
      const b = await started('b', { snapshotPath });
      await b.join([addressOf(a)]);
      await b.stop();
      expect(await readFile(snapshotPath, 'utf8')).toContain(`alive: a ${addressOf(a)}\n`);
      const back = await started('b', { snapshotPath });
      await expect.poll(() => back.member('a')?.status).toBe('alive');
      expect(back.memberCount).toBe(2);
      await back.stop();
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test('save each change of their keys separately, and report a failure', async () => {
    let savingCount = 0;
    let savingCountMax = 0;
    const serf = await started('a', {
      keyring: new Keyring([new Uint8Array(16).fill(1)]),
      onKeyringChange: async (keyring) => {
        savingCount += 1;
        savingCountMax = Math.max(savingCountMax, savingCount);
        await new Promise<void>((resolve) => setImmediate(resolve));
        savingCount -= 1;
        if (keyring.size > 3) throw new Error('disk is full');
      },
    });
    const install = (byte: number) => serf.keys.install(new Uint8Array(16).fill(byte));
    const results = await Promise.all([install(2), install(3)]);
    expect(results.map(({ errorCount }) => errorCount)).toEqual([0, 0]);
    expect(savingCountMax).toBe(1);
    await expect(install(4)).rejects.toMatchObject({
      tally: { errorCount: 1, messages: new Map([['a', 'disk is full']]) },
    });
  });

  test('may belong to several pools in one process', async () => {
    const [lan, wan, other] = [await started('a'), await started('a.dc1'), await started('b.dc2')];
    await other.join([addressOf(wan)]);
    expect([lan.memberCount, wan.memberCount, other.memberCount]).toEqual([1, 2, 2]);
  });
});

describe('a program that uses a member', () => {
  const codeOf = async (action: () => Promise<unknown>): Promise<string> => {
    try {
      await action();
      return 'none';
    } catch (error) {
      return isSerfError(error) ? error.code : String(error);
    }
  };

  test('learns which peers refused a join, with a readable reason', async () => {
    const serf = await started('a');
    await expect(serf.join(['127.0.0.1:1'])).rejects.toMatchObject({
      joinFailures: [{ peer: { host: '127.0.0.1', port: 1 } }],
    });
    await expect(serf.join(['no port here'])).rejects.toMatchObject({
      detail: expect.not.stringContaining('INVALID_ADDRESS'),
      joinFailures: [],
    });
  });

  test('gets errors with a code and a reason', async () => {
    const serf = await started('a');
    expect(await codeOf(() => serf.start())).toBe('ALREADY_STARTED');
    expect(await codeOf(() => serf.join(['127.0.0.1:1']))).toBe('JOIN_FAILED');
    expect(await codeOf(() => serf.join(['no port here']))).toBe('INVALID_ADDRESS');
    expect(await codeOf(() => serf.userEvent('x', new Uint8Array(600)))).toBe('TOO_LARGE');
    expect(await codeOf(() => serf.query('x', { payload: new Uint8Array(2_000) }))).toBe(
      'TOO_LARGE',
    );
    expect(await codeOf(() => serf.query('_serf_conflict'))).toBe('RESERVED_NAME');
    expect(await codeOf(() => serf.query('x', { relayFactor: 256 }))).toBe('INVALID_CONFIG');
    expect(await codeOf(() => serf.setTags({ big: 'x'.repeat(600) }))).toBe('TOO_LARGE');
    expect(await codeOf(() => serf.keys.install(new Uint8Array(5)))).toBe('INVALID_KEY');
    await serf.stop();
    await serf.stop();
    expect(serf.state).toBe('stopped');
    expect(await codeOf(() => serf.userEvent('x'))).toBe('NOT_RUNNING');
  });

  test('can recognise errors of this package, even from another copy of it', () => {
    const error: unknown = new SerfError('TIMEOUT', 'late');
    expect([isSerfError(error), isSerfError(error, 'TIMEOUT')]).toEqual([true, true]);
    expect([isSerfError(error, 'TOO_LARGE'), isSerfError(new Error('late'))]).toEqual([
      false,
      false,
    ]);
    const foreign = Object.assign(new Error('late'), { name: 'SerfError', code: 'TIMEOUT' });
    expect(isSerfError(foreign, 'TIMEOUT')).toBe(true);
  });

  test.each([
    [{ timeoutMs: Number.NaN }, /timeoutMs must be a number of 1 to 86400000; it is NaN/],
    [{ timeoutMs: -5 }, /timeoutMs .* it is -5/],
    [{ timeoutMs: Number.POSITIVE_INFINITY }, /timeoutMs/],
    [{ relayFactor: 1.5 }, /relayFactor must be an integer of 0 to 255; it is 1.5/],
    [
      { filterTags: { role: '(' } },
      /filterTags.role must be an expression; "\(" is none: missing \)/,
    ],
  ])('cannot send a query with %j', async (options, message) => {
    const serf = await started('a');
    await expect(serf.query('x', options)).rejects.toThrow(message);
    await expect(serf.query('x', options)).rejects.toSatisfy((error) =>
      isSerfError(error, 'INVALID_CONFIG'),
    );
  });

  test('joins through those peers whose names can be resolved', async () => {
    const lookup = () => Promise.reject(new Error('no such host'));
    const a = await started('a');
    const b = await started('b', { lookup });
    expect(await b.join(['nowhere.example:7946', addressOf(a)])).toBe(1);
    expect(await codeOf(() => b.join(['nowhere.example:7946']))).toBe('INVALID_ADDRESS');
  });

  test('may stop a member while it starts', async () => {
    const serf = createSerf({ name: 'a', bind: { host: '127.0.0.1', port: 0 } });
    const starting = codeOf(() => serf.start());
    await serf.stop();
    expect(await starting).toBe('NOT_RUNNING');
    expect(serf.state).toBe('stopped');
  });

  test('gets no result from a member that was not started', async () => {
    const serf = createSerf({ name: 'a', wire: { label: '' } });
    expect(serf.state).toBe('new');
    expect(() => serf.localMember()).toThrow(/\[NOT_RUNNING\]/);
    expect(await codeOf(() => serf.leave())).toBe('NOT_RUNNING');
    await serf.stop();
  });

  test.each<[object | undefined, string]>([
    [undefined, 'options must be an object; it is undefined'],
    [{}, 'name must be a string of 1 to 255 bytes; it is undefined'],
    [{ name: 'a', tag: {} }, 'there is no option tag; did you mean tags?'],
    [{ name: 'a', tags: { role: 5 } }, 'tags.role must be a string; it is 5'],
    [{ name: 'a', onNameLost: 'exit' }, 'onNameLost must be one of stop, report; it is "exit"'],
    [{ name: 'a', transport: {} }, 'transport.datagrams must be an object with the methods'],
    [
      { name: 'a', wire: { keyring: new Keyring() } },
      'there is no option wire.keyring; did you mean keyring?',
    ],
    [{ name: 'a', probeIntervalMs: 5 }, 'did you mean swim.probeIntervalMs?'],
    [
      { name: 'a', wire: { lable: 'x' } },
      'there is no option wire.lable; did you mean wire.label?',
    ],
    [{ name: 'a', swim: { probeInterval: 5 } }, 'did you mean probeIntervalMs?'],
    [{ name: 'a', swim: { name: 'b' } }, 'there is no option swim.name; did you mean name?'],
    [{ name: 'a', disk: {} }, 'disk must have the methods open, readFile'],
  ])('gets the name of the wrong option in %o', (options, message) => {
    const create = () => createSerf(options as SerfOptions);
    expect(create).toThrow('[INVALID_CONFIG]');
    expect(create).toThrow(message);
    expect(create).toThrow(SerfError);
  });

  test('may pass wire options that contain no keyring', () => {
    expect(
      createSerf({ name: 'a', wire: { label: 'x', keyring: undefined } as object }),
    ).toBeDefined();
  });

  test('cannot start a member that its own rules refuse', async () => {
    const refused = started('a', { swim: { allowedCidrs: ['10.0.0.0/8'] } });
    await expect(refused).rejects.toThrow(
      '[INVALID_CONFIG] swim.allowedCidrs refuses what this member announces',
    );
  });

  test('may provide metrics and a logger that throw', async () => {
    const refuse = (): never => {
      throw new Error('not so');
    };
    const metrics = { increment: refuse, gauge: refuse, sample: refuse };
    const logger = { debug: refuse, info: refuse, warn: refuse, error: refuse };
    const serf = await started('a', { metrics, logger });
    await serf.userEvent('still here');
    expect(serf.state).toBe('running');
  });

  test('cannot start a member with tags that are too long for gossip', async () => {
    const serf = createSerf({ name: 'a', tags: { big: 'x'.repeat(600) }, wire: { label: '' } });
    expect(await codeOf(() => serf.start())).toBe('TOO_LARGE');
  });

  test('may answer a query without waiting, even too late', async () => {
    const serf = await started('a');
    const asked = new Promise<() => Promise<void>>((resolve) => {
      serf.once('query', (query) => resolve(() => query.respond(text('late'))));
    });
    await serf.query('hurry');
    const respond = await asked;
    await serf.stop();
    void respond();
    expect(await codeOf(respond)).toBe('NOT_RUNNING');
  });

  test('finds a refused answer in the log if it does not wait for it', async () => {
    const silent = (): void => undefined;
    const warned = new Promise<string>((resolve) => {
      const warn = (message: string, { error }: { error?: unknown } = {}): void =>
        resolve(`${message}: ${String(error)}`);
      const logger = { debug: silent, info: silent, warn, error: silent };
      void started('a', { logger }).then(async (serf) => {
        serf.once('query', (query) => void query.respond(new Uint8Array(5_000)));
        await serf.query('how much');
      });
    });
    expect(await warned).toMatch(/^an answer was refused: .*TOO_LARGE/);
  });

  test('sees a running query end when the member stops', async () => {
    const serf = await started('a');
    const query = await serf.query('nobody answers');
    await serf.stop();
    expect(await query.result()).toEqual({ acks: [], responses: [] });
  });
});
