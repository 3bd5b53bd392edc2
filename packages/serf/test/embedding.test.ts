import { type EventEmitter, on, once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { inspect } from 'node:util';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { freePort } from '../../../test/support/free-port.js';
import { loadKeyring } from '../src/cli/agent/keyring-file.js';
import { createSerf, Keyring, type Serf, type SerfOptions } from '../src/index.js';

const running: Serf[] = [];
afterEach(() => Promise.all(running.splice(0).map((serf) => serf.stop())));

async function started(name: string, options: Partial<SerfOptions> = {}): Promise<Serf> {
  const bind = { host: '127.0.0.1', port: 0 };
  const tuning = { leavePropagateDelayMs: 1 };
  const serf = createSerf({ name, profile: 'local', bind, tuning, ...options });
  running.push(serf);
  await serf.start();
  return serf;
}

const addressOf = (serf: Serf): string => `127.0.0.1:${serf.localMember().endpoint.port}`;

describe('a lone member that still tries to join', () => {
  test.each([0, 1, 3, 20])('ends its attempts if it leaves after %i turns', async (turnCount) => {
    const serf = await started('a');
    const joining = serf.retryJoin([addressOf(serf), `127.0.0.1:${await freePort()}`]);
    for (let turn = 0; turn < turnCount; turn += 1) await setImmediate();
    await serf.leave();
    await expect(serf.retryJoin([addressOf(serf)])).rejects.toMatchObject({ code: 'NOT_RUNNING' });
    await serf.stop();
    expect(await joining).toBe(0);
  });

  test('causes no unhandled rejection if it is stopped, or the attempts are aborted', async () => {
    const onUnhandled = vi.fn();
    process.on('unhandledRejection', onUnhandled);
    {
      await using serf = await started('a');
      const controller = new AbortController();
      void serf.retryJoin([addressOf(serf)], { signal: controller.signal });
      void serf.retryJoin([addressOf(serf)]);
      controller.abort();
    }
    await setImmediate();
    process.off('unhandledRejection', onUnhandled);
    expect(running[0]?.state).toBe('stopped');
    expect(onUnhandled).not.toHaveBeenCalled();
  });
});

test('once and on of node:events deliver events, and end by their signal', async () => {
  const serf = await started('a');
  const emitter = serf as unknown as EventEmitter;
  const first = once(emitter, 'user-event');
  const all = on(emitter, 'user-event');
  await serf.userEvent('one');
  await serf.userEvent('two');
  expect(await first).toMatchObject([{ name: 'one' }]);
  const names: string[] = [];
  for await (const [{ name }] of all) if (names.push(name) === 2) break;
  expect(names).toEqual(['one', 'two']);
  const controller = new AbortController();
  const never = once(emitter, 'left', { signal: controller.signal });
  controller.abort();
  await expect(never).rejects.toMatchObject({ name: 'AbortError' });
});

test('a query ends by its signal, by `await using`, and takes `timeout` for `timeoutMs`', async () => {
  const serf = await started('a');
  const controller = new AbortController();
  const aborted = await serf.query('q', { timeoutMs: 3_600_000, signal: controller.signal });
  controller.abort();
  expect(await aborted.result()).toEqual({ acks: [], responses: [] });
  await expect(serf.query('q', { signal: controller.signal })).rejects.toThrow('aborted');

  const long = await serf.query('q', { timeout: 7_200_000 } as never);
  expect(long.deadlineMs - aborted.deadlineMs).toBeGreaterThanOrEqual(3_600_000);
  await long[Symbol.asyncDispose]();
  expect(await long.result()).toEqual({ acks: [], responses: [] });
  await expect(serf.query('q', { filterTag: {} } as never)).rejects.toThrow('filterTags?');
});

describe('keys', () => {
  const bytes = Buffer.from(Array.from({ length: 32 }, (_, at) => 251 - at * 7));
  const key = bytes.toString('base64');
  const other = Buffer.alloc(16, 9).toString('base64');

  test.each([
    ['base64', key],
    ['a line of a file', `\uFEFF${key}\r\n`],
    ['base64url', bytes.toString('base64url')],
    ['bytes', bytes],
    ['a list', [key, other]],
    ['a keyring file', `${JSON.stringify([key, other], null, 2)}\n`],
  ])('as %s open an encrypted pool', async (_, keyring) => {
    const first = await started('a', { keyring: new Keyring([bytes]) });
    const second = await started('b', { keyring });
    expect(await second.join([addressOf(first)])).toBe(1);
  });

  test('in base64 can be rotated, and the hook gets the keyring', async () => {
    const saved: number[] = [];
    const onKeyringChange = async ({ size }: Keyring): Promise<void> => void saved.push(size);
    const serf = await started('a', { keyring: key, onKeyringChange });
    await serf.keys.install(other);
    await serf.keys.use(other);
    await serf.keys.remove(key);
    expect(saved).toEqual([2, 2, 1]);
  });

  const create = (options: object) => () => createSerf({ name: 'a', ...options });
  const hex = bytes.toString('hex');
  test.each<[string, () => unknown]>([
    ['not of 30', create({ keyring: key.slice(0, 40) })],
    ['other characters', create({ keyring: `"${key}"` })],
    ["Buffer.from(key, 'hex')", create({ keyring: hex })],
    ['pass them as a string', create({ keyring: Buffer.from(key) })],
    ['an empty string', create({ keyring: '' })],
    ['the list is empty', create({ keyring: [] })],
    ['not of type undefined', create({ keyring: [undefined] })],
    ['not of type object', create({ keyring: { key } })],
    ['a list in JSON', create({ keyring: `[${key}]` })],
    ['wire must be an object', create({ wire: key })],
    ['options must be an object', () => createSerf(key as never)],
    [
      'not valid JSON',
      () =>
        loadKeyring({ encryptKey: '', keyringFile: 'k' }, { readFile: async () => `[x${key}]` }),
    ],
  ])('that are wrong are refused with "%s", and not shown', async (reason, call) => {
    const error = await (async () => call())().then(String, (thrown) => inspect(thrown));
    expect(error).toContain(reason);
    for (const secret of [key, hex]) expect(error).not.toContain(secret.slice(0, 6));
  });
});
