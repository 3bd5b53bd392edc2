import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type HttpAnswer, HttpHarness, parse, until } from './http-harness.js';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness().start();
});

afterEach(() => api.stop());

const ok = { status: 200, body: 'true' };
const notHeld = { status: 200, body: 'false' };
const indexOf = (answer: HttpAnswer): string | undefined => answer.headers['X-Consul-Index'];

test('a header marks a write of a global key that this datacenter does not hold yet', async () => {
  const write = vi.spyOn(api.requester, 'write');
  write.mockImplementationOnce(async (_endpoint, _request, options) => {
    options?.onPending?.();
    return true as never;
  });
  const name = 'X-Konsul-Global-Write';
  expect((await api.put('/v1/kv/global/a', 'x')).headers[name]).toBe('pending');
  expect((await api.put('/v1/kv/global/a', 'x')).headers).not.toHaveProperty(name);
});

describe('one key', () => {
  test('is returned as it was written, with all fields', async () => {
    expect(await api.put('/v1/kv/a/b?flags=7', 'hello')).toMatchObject(ok);
    const answer = await api.get('/v1/kv/a/b');
    expect(answer.body).toBe(
      '[{"LockIndex":0,"Key":"a/b","Flags":7,"Value":"aGVsbG8=","CreateIndex":1,"ModifyIndex":1}]',
    );
    expect(indexOf(answer)).toBe('1');
    expect(answer.headers).not.toHaveProperty('X-Consul-Effective-Consistency');
  });

  test('has the value null if it was written without a value', async () => {
    await api.put('/v1/kv/a');
    expect(parse(await api.get('/v1/kv/a'))).toMatchObject([{ Value: null, Flags: 0 }]);
  });

  test('keeps all 64 bits of its flags', async () => {
    await api.put('/v1/kv/a?flags=18446744073709551615', 'x');
    expect((await api.get('/v1/kv/a')).body).toContain('"Flags":18446744073709551615,');
    expect((await api.get('/v1/kv/a?pretty')).body).toContain('"Flags": 18446744073709551615,\n');
    await api.put('/v1/kv/a?flags=9007199254740993', 'x');
    expect((await api.get('/v1/kv/?recurse')).body).toContain('"Flags":9007199254740993,');
  });

  test("with invalid flags is refused with Go's message", async () => {
    expect(await api.put('/v1/kv/a?flags=x', '')).toMatchObject({
      status: 400,
      body: 'flags: strconv.ParseUint: parsing "x": invalid syntax',
    });
    expect(await api.put('/v1/kv/a?flags=18446744073709551616', '')).toMatchObject({
      status: 400,
      body: 'flags: strconv.ParseUint: parsing "18446744073709551616": value out of range',
    });
  });

  test('that does not exist leads to 404 without a body, but with an index', async () => {
    const answer = await api.get('/v1/kv/gone');
    expect(answer).toMatchObject({ status: 404, body: '' });
    expect(indexOf(answer)).toBe('1');
    expect(await api.get('/v1/kv/gone?raw')).toMatchObject({ status: 404, body: '' });
  });

  test('is identified by its bytes: letter case, slashes, spaces and invalid UTF-8 count', async () => {
    for (const key of [
      'Key',
      'key',
      '/key',
      'key/',
      'a%20b',
      '%ff%fe',
      'ke%79%2Fx',
      'a+b',
      'a%25b',
    ]) {
      await api.put(`/v1/kv/${key.replace(/^\//, '%2F')}`, key);
    }
    for (const key of ['Key', 'key', '/key', 'key/', 'a%20b', '%FF%FE', 'key/x', 'a+b', 'a%25b']) {
      const { status, body } = await api.get(`/v1/kv/${key}?raw`);
      expect(status, key).toBe(200);
      expect(body.toLowerCase().replace('ke%79%2fx', 'key/x')).toBe(key.toLowerCase());
    }
    expect(parse(await api.get('/v1/kv/a%25b'))).toMatchObject([{ Key: 'a%b' }]);
    expect(parse(await api.get('/v1/kv/?keys'))).toHaveLength(9);
  });

  test('with ?raw is returned as plain bytes, which no browser executes', async () => {
    const bytes = Uint8Array.from({ length: 256 }, (_, at) => at);
    await api.put('/v1/kv/a', bytes);
    const answer = await api.get('/v1/kv/a?raw');
    expect(new Uint8Array(answer.bytes)).toEqual(bytes);
    expect(answer.headers).toMatchObject({
      'Content-Type': 'text/plain',
      'X-Content-Type-Options': 'nosniff',
      'Content-Security-Policy': 'sandbox',
      'X-Consul-Index': '1',
    });
  });

  test('must be named', async () => {
    const missing = { status: 400, body: 'Missing key name' };
    expect(await api.get('/v1/kv/')).toMatchObject(missing);
    expect(await api.put('/v1/kv/', 'x')).toMatchObject(missing);
    expect(await api.send('DELETE', '/v1/kv/')).toMatchObject(missing);
  });
});

describe('conditions', () => {
  test('a put with ?cas needs the current index, or 0 for a missing key', async () => {
    expect(await api.put('/v1/kv/a?cas=0', '1')).toMatchObject(ok);
    expect(await api.put('/v1/kv/a?cas=0', '2')).toMatchObject(notHeld);
    expect(await api.put('/v1/kv/a?cas=1', '3')).toMatchObject(ok);
    expect(await api.put('/v1/kv/a?cas=18446744073709551615', '4')).toMatchObject(notHeld);
    expect((await api.get('/v1/kv/a?raw')).body).toBe('3');
    expect(await api.put('/v1/kv/a?cas=', '1')).toMatchObject({
      status: 400,
      body: 'cas: strconv.ParseUint: parsing "": invalid syntax',
    });
  });

  test('a delete with ?cas succeeds for a missing key too', async () => {
    await api.put('/v1/kv/a', '1');
    expect(await api.send('DELETE', '/v1/kv/a?cas=0')).toMatchObject(notHeld);
    expect(await api.send('DELETE', '/v1/kv/a?cas=9')).toMatchObject(notHeld);
    expect(await api.send('DELETE', '/v1/kv/a?cas=1')).toMatchObject(ok);
    expect(await api.send('DELETE', '/v1/kv/a?cas=1')).toMatchObject(ok);
  });

  test('parameters that exclude each other are refused', async () => {
    const refused = { status: 400, body: 'Conflicting flags: cas=1&acquire=s\n' };
    expect(await api.put('/v1/kv/a?cas=1&acquire=s', '')).toMatchObject(refused);
    expect(await api.send('DELETE', '/v1/kv/a?recurse&cas=1')).toMatchObject({ status: 400 });
  });
});

describe('several keys', () => {
  beforeEach(async () => {
    for (const key of ['a/2', 'a/1', 'a/b/1', 'b', 'a/b/2']) await api.put(`/v1/kv/${key}`, key);
  });

  test('are returned in byte order, with the highest index among them', async () => {
    const answer = await api.get('/v1/kv/a/?recurse');
    const keys = (parse(answer) as { Key: string }[]).map(({ Key }) => Key);
    expect(keys).toEqual(['a/1', 'a/2', 'a/b/1', 'a/b/2']);
    expect(indexOf(answer)).toBe('5');
    expect(parse(await api.get('/v1/kv/?recurse'))).toHaveLength(5);
    expect(await api.get('/v1/kv/zz?recurse')).toMatchObject({ status: 404, body: '' });
  });

  test('are cut after the separator, which has a misspelled parameter too', async () => {
    expect(parse(await api.get('/v1/kv/a/?keys'))).toEqual(['a/1', 'a/2', 'a/b/1', 'a/b/2']);
    expect(parse(await api.get('/v1/kv/?keys&separator=/'))).toEqual(['a/', 'b']);
    expect(parse(await api.get('/v1/kv/a/?keys&seperator=/'))).toEqual(['a/1', 'a/2', 'a/b/']);
  });

  test('requested with ?recurse and ?keys are returned as names', async () => {
    expect(parse(await api.get('/v1/kv/a/?keys&recurse'))).toEqual([
      'a/1',
      'a/2',
      'a/b/1',
      'a/b/2',
    ]);
  });

  test('lead to 404 if there are none, except for the empty prefix', async () => {
    expect(await api.get('/v1/kv/zz?keys')).toMatchObject({ status: 404, body: '' });
    await api.send('DELETE', '/v1/kv/?recurse');
    expect(await api.get('/v1/kv/?keys')).toMatchObject({ status: 200, body: '[]' });
  });

  test('a deletion succeeds even if the key does not exist, and removes all keys below with ?recurse', async () => {
    expect(await api.send('DELETE', '/v1/kv/gone')).toMatchObject(ok);
    expect(await api.send('DELETE', '/v1/kv/a/b/?recurse')).toMatchObject(ok);
    expect(parse(await api.get('/v1/kv/?keys'))).toEqual(['a/1', 'a/2', 'b']);
  });

  test('an index never decreases when the newest key is deleted', async () => {
    await api.send('DELETE', '/v1/kv/a/b/2');
    expect(Number(indexOf(await api.get('/v1/kv/a/?recurse')))).toBe(6);
    expect(indexOf(await api.get('/v1/kv/a/b/2'))).toBe('6');
  });

  test('a deletion wakes a blocking query for the key', async () => {
    const waiting = api.get('/v1/kv/b?index=4');
    await until(() => api.requester.waiterCount === 1);
    await api.send('DELETE', '/v1/kv/b');
    const answer = await waiting;
    expect(answer.status).toBe(404);
    expect(indexOf(answer)).toBe('6');
  });

  test('writing the same value again changes no index and wakes no blocking query', async () => {
    const waiting = api.get('/v1/kv/b?index=4');
    await until(() => api.requester.waiterCount === 1);
    expect(await api.put('/v1/kv/b', 'b')).toMatchObject(ok);
    expect(api.requester.waiterCount).toBe(1);
    await api.put('/v1/kv/b', 'other');
    expect(parse(await waiting)).toMatchObject([{ ModifyIndex: 7 }]);
  });

  test('another datacenter has separate keys', async () => {
    await api.put('/v1/kv/b?dc=dc2', 'far');
    expect((await api.get('/v1/kv/b?raw&dc=dc2')).body).toBe('far');
    expect((await api.get('/v1/kv/b?raw')).body).toBe('b');
  });
});
