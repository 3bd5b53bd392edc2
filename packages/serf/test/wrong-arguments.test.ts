import { afterEach, describe, expect, test } from 'vitest';
import { loggedLines } from '../../../test/support/logged-lines.js';
import { createSerf, type Serf, SerfError } from '../src/index.js';

// Passes a value that the type checker refuses but plain JavaScript does not.
const wrong = (value?: unknown): never => value as never;

const running: Serf[] = [];

async function started(): Promise<Serf> {
  const bind = { host: '127.0.0.1', port: 0 };
  const serf = createSerf({ name: 'a', profile: 'local', bind });
  running.push(serf);
  await serf.start();
  return serf;
}

async function refusalOf(call: () => unknown): Promise<unknown> {
  try {
    return await call();
  } catch (error) {
    return error;
  }
}

afterEach(async () => {
  await Promise.all(running.splice(0).map((serf) => serf.stop()));
});

describe('a wrong argument is refused by the call, and the member continues:', () => {
  test.each<[string, (serf: Serf) => unknown, string]>([
    ['no event', (serf) => serf.userEvent(wrong()), 'ARGUMENT] name must be a string; it is undef'],
    ['event 5', (serf) => serf.userEvent(wrong(5)), 'ARGUMENT] name must be a string; it is 5'],
    [
      'a text',
      (serf) => serf.userEvent('n', wrong('t')),
      'payload must be a Uint8Array; it is "t"',
    ],
    ['a number', (serf) => serf.userEvent('n', wrong(7)), 'payload must be a Uint8Array; it is 7'],
    [
      'an object',
      (serf) => serf.userEvent('n', wrong({})),
      'payload must be a Uint8Array; it is an',
    ],
    [
      'an option',
      (serf) => serf.userEvent('n', new Uint8Array(1), wrong({ coalece: true })),
      'CONFIG] there is no option coalece; did you mean coalesce?',
    ],
    [
      'a map of tags',
      (serf) => serf.setTags(wrong(new Map())),
      'tags must be an object; it is a Map',
    ],
    ['no query', (serf) => serf.query(wrong()), 'ARGUMENT] name must be a string; it is undefined'],
    ['no options', (serf) => serf.query('q', wrong(null)), 'CONFIG] options must be an object'],
    [
      'a payload',
      (serf) => serf.query('q', { payload: wrong('t') }),
      'CONFIG] payload must be a U',
    ],
    [
      'a payload in the place of options',
      (serf) => serf.query('q', wrong(Buffer.from('hello'))),
      'CONFIG] the second argument of query is options, one of which is payload',
    ],
    ['a peer 5', (serf) => serf.join(wrong(['b', 5])), 'list of strings; peers[1] is 5'],
    ['bob', (serf) => serf.query('q', { filterNodes: wrong('bob') }), 'filterNodes must be a list'],
    [
      'a number as expression',
      (serf) => serf.query('q', { filterTags: wrong({ role: 5 }) }),
      'CONFIG] filterTags.role must be a string; it is 5',
    ],
    [
      'a mistyped filter',
      (serf) => serf.query('q', wrong({ filterTag: { role: 'x' } })),
      'CONFIG] there is no option filterTag; did you mean filterTags?',
    ],
    [
      'nobody',
      (serf) => serf.forceLeave(wrong()),
      'ARGUMENT] name must be a name of at most 255 bytes; it is undefined',
    ],
    [
      'a name that nobody can have',
      (serf) => serf.forceLeave('é'.repeat(128)),
      'ARGUMENT] name must be a name of at most 255 bytes; it is "é',
    ],
    ['no tags', (serf) => serf.setTags(wrong()), 'ARGUMENT] tags must be an object; it is undef'],
    [
      'a tag',
      (serf) => serf.setTags(wrong({ a: 5 })),
      'ARGUMENT] tags.a must be a string; it is 5',
    ],
    [
      'no peers',
      (serf) => serf.join(wrong()),
      'ADDRESS] peers must be a list of strings; it is undef',
    ],
    [
      'a peer',
      (serf) => serf.join(wrong('host')),
      'ADDRESS] peers must be a list of strings; it is "h',
    ],
    [
      'no key',
      (serf) => serf.keys.install(wrong()),
      'KEY] key must be a Uint8Array or a string in base64, not of type und',
    ],
    [
      'a key that is not base64',
      (serf) => serf.keys.use(wrong('sixteen byte key')),
      'KEY] key must be in base64, and this string has other characters',
    ],
    [
      'a factor',
      (serf) => serf.keys.list({ relayFactor: -1 }),
      'relayFactor must be an integer of 0',
    ],
  ])('%s', async (_, call, message) => {
    const serf = await started();
    const refusal = await refusalOf(() => call(serf));
    expect(refusal).toBeInstanceOf(SerfError);
    expect(String(refusal)).toContain(message);
    await serf.userEvent('still here');
    expect(serf.state).toBe('running');
  });

  test('an answer that is not a Uint8Array', async () => {
    const serf = await started();
    const answering = new Promise<unknown>((resolve) => {
      serf.once('query', (query) => resolve(refusalOf(() => query.respond(wrong('text')))));
    });
    const query = await serf.query('q', { timeoutMs: 50 });
    expect(await answering).toMatchObject({ code: 'INVALID_ARGUMENT' });
    expect((await query.result()).responses).toEqual([]);
  });
});

test.each(['0.0.0.0', '::', '224.0.0.1', 'ff02::1', '255.255.255.255'])(
  'a member that would announce %s, at which nobody can reach it, does not start',
  async (host) => {
    const bind = { host: '127.0.0.1', port: 0 };
    const serf = createSerf({ name: 'a', profile: 'local', bind, advertise: { host, port: 0 } });
    const refusal = `[INVALID_ADDRESS] advertise.host must be the address of one machine; it is "${host}"`;
    await expect(serf.start()).rejects.toThrow(refusal);
  },
);

test('an internal error is named in the error that reports it', async () => {
  const lines = loggedLines();
  let isBroken = false;
  const bind = { host: '127.0.0.1', port: 0 };
  const rng = {
    uint32(): number {
      if (isBroken) throw new Error('the dice are lost');
      return 1;
    },
  };
  const serf = createSerf({ name: 'a', profile: 'local', bind, rng });
  running.push(serf);
  await serf.start();
  const fault = new Promise<unknown>((resolve) => serf.once('fault', resolve));
  isBroken = true;
  await refusalOf(() => serf.query('q'));
  expect(await fault).toMatchObject({
    message: '[INTERNAL_FAULT] the member stopped by a defect: Error: the dice are lost',
  });
  expect(String(lines)).toMatch(/serf member stopped by a defect .*the dice are lost/);
});
