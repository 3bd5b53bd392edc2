import { expect, onTestFinished, test, vi } from 'vitest';
import { type Client, createClient, type HttpRequest } from '../src/index.js';
import { createHttpTransport } from '../src/node/connection.js';

/** A client as JavaScript sees it, and the requests that it has sent. */
// biome-ignore lint/suspicious/noExplicitAny: these calls are the ones that the types forbid.
function untyped(options: object = {}): { konsul: any; sent: HttpRequest[] } {
  const sent: HttpRequest[] = [];
  const konsul: Client = createClient({
    ...options,
    transport: async (request) => {
      sent.push(request);
      return { status: 200, headers: {}, body: Buffer.from('[]') };
    },
  });
  onTestFinished(() => konsul.close());
  return { konsul, sent };
}

const DELETE = 'DELETE /v1/kv/*key';
const SERVICES = 'GET /v1/catalog/services';
const params = { key: 'a' };
const schema = { '~standard': { validate: () => ({ value: 1 }) } };

test.each(['dc', 'DC', 'datacenter', 'Datacenter', 'dataCenter', 'data_center'])(
  'every call honours %s',
  async (name) => {
    const { konsul, sent } = untyped();
    const options = { [name]: 'dc2' };
    for (const method of ['get', 'list', 'keys', 'delete', 'deleteTree'])
      await konsul.kv[method]('a', options);
    await konsul.kv.put('a', '', options);
    for (const method of ['call', 'find', 'request']) {
      await konsul[method](DELETE, { params, ...options });
      await konsul[method](DELETE, { params, query: options });
    }
    await konsul.kv.watch('a', options).next();
    await konsul.kv.watchTree('a', options).next();
    await konsul.watch(SERVICES, options).next();
    (await konsul.kv.live('a', schema, options)).close();
    expect(sent).toHaveLength(16);
    expect(sent.filter(({ target }) => !/[?&]dc=dc2(&|$)/.test(target))).toEqual([]);
  },
);

test('the spellings of other clients are honoured', async () => {
  const { konsul, sent } = untyped({ timeout: 7 });
  await konsul.kv.get('a', { AllowStale: true, timeout: 5 });
  await konsul.kv.put('a', '', { ModifyIndex: 3, Flags: 1 });
  await konsul.kv.deleteTree('a', { recurse: true });
  await konsul.call('GET /v1/health/service/*name', { params: { name: 'a' }, passing: true });
  expect(sent.map(({ target, timeoutMs }) => `${target} ${timeoutMs}`)).toEqual([
    '/v1/kv/a?stale=true 5',
    '/v1/kv/a?cas=3&flags=1 7',
    '/v1/kv/a?recurse=true 7',
    '/v1/health/service/a?passing=true 7',
  ]);
});

test.each<[string, unknown[], string]>([
  ['kv.deleteTree', ['a', { datacentre: 'dc2' }], 'did you mean datacenter?'],
  ['kv.deleteTree', ['a', 'dc2'], 'must be an object'],
  ['kv.deleteTree', ['a', { cas: 1 }], 'use a transaction'],
  ['kv.deleteTree', ['a', { recurse: false }], 'deletes every key'],
  ['kv.deleteTree', ['a', { query: { dc: 'dc2' } }], 'give datacenter as options'],
  ['kv.deleteTree', ['a', { dc: 'dc1', datacenter: 'dc2' }], 'give only one'],
  ['kv.delete', ['a', { recurse: true }], 'use kv.deleteTree'],
  ['kv.put', ['a', '', { session: 's' }], 'use acquire or release'],
  ['kv.put', ['a', '', { acquire: '' }], 'acquire must be the id of a session'],
  ['call', [DELETE, { params, cas: 1 }], 'use query.cas'],
  ['call', [DELETE, { params, dc: 'dc1', query: { dc: 'dc2' } }], 'two values for dc'],
  ['lock', ['a', { datacenter: 'dc2' }], 'datacenter of the agent'],
  ['register', [{ name: 'a', check: {} }], 'use health and ttl'],
])('%s refuses %j, and sends nothing', async (path, given, text) => {
  const { konsul, sent } = untyped();
  const [method = '', owner] = path.split('.').reverse();
  await expect((owner ? konsul.kv : konsul)[method](...given)).rejects.toThrow(text);
  expect(sent).toEqual([]);
});

test('another option gets one warning', async () => {
  const emit = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  onTestFinished(() => emit.mockRestore());
  const { konsul, sent } = untyped();
  for (const _ of [1, 2]) await konsul.kv.delete('a', { comment: 'secret' });
  expect(sent).toHaveLength(2);
  expect(emit.mock.calls.map(([text]) => text)).toEqual([
    expect.stringMatching(/^kv.delete has no option comment, and ignores it(?!.*secret)/),
  ]);
});

test.each<[object, string]>([
  [{ host: 'a', port: 8500 }, 'use agent'],
  [{ dc: 'dc2' }, 'give datacenter to each call'],
  [{ address: 'b' }, 'no option address; use agent'],
  [{ token: 'a', tokenFile: 'b' }, 'give token or tokenFile, not both'],
  [{ tokenFile: '6a1253d2-1785-24fd-91c2-f8e78c745511' }, 'the path of a file, not its content'],
  [{ TLS: { CAFile: 'none.pem' } }, 'tls.caFile: ENOENT'],
])('createClient refuses %j', (options, text) => {
  expect(() => createClient({ env: {}, ...options })).toThrow(text);
});

test('watches end by await using', async () => {
  const { konsul } = untyped();
  const watches = [konsul.kv.watch('a'), konsul.kv.watchTree('a'), konsul.watch(SERVICES)];
  for (const watch of watches) {
    await using used = watch;
    expect(await used.next()).toMatchObject({ done: false });
  }
  for (const watch of watches) expect(await watch.next()).toMatchObject({ done: true });
});

test('a datacenter and a condition also count if the options inherit them', async () => {
  const { konsul, sent } = untyped();
  const options = Object.create({ dc: 'dc2', cas: 7 });
  await konsul.kv.put('a', '', options);
  await konsul.kv.deleteTree('a', Object.create({ dc: 'dc2' }));
  expect(sent.map(({ target }) => target)).toEqual([
    '/v1/kv/a?cas=7&dc=dc2',
    '/v1/kv/a?recurse=true&dc=dc2',
  ]);
});

test('createHttpTransport refuses an address that it would not call', () => {
  expect(() => createHttpTransport({ address: 'b' } as never)).toThrow('use agent');
});
