import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { deleteFolder, readFolder } from './folder-keys';
import { type Access, type Obstacle, obstacleOf } from './obstacle';

const AUTHORIZE = 'POST internal/acl/authorize';
let requests: string[];

/** Answers the requests that are named by method and path, and all others with 404. */
function serve(answers: Readonly<Record<string, unknown>>): void {
  vi.stubGlobal('fetch', async (url: string, { method }: RequestInit) => {
    const name = `${method} ${decodeURIComponent(new URL(url).pathname.slice('/v1/'.length))}`;
    requests.push(name);
    const [status, headers] = [name in answers ? 200 : 404, { 'X-Consul-Index': '7' }];
    return new Response(JSON.stringify(answers[name]), { status, headers });
  });
}

const allowing = (...all: boolean[]): object[] => all.map((Allow) => ({ Allow }));
const obstacle = (name: string, access: Access = 'write'): Promise<Obstacle | undefined> =>
  obstacleOf(name, access, new AbortController().signal);

beforeEach(() => {
  requests = [];
  vi.stubGlobal('sessionStorage', { getItem: () => null });
  vi.stubGlobal('location', { search: '' });
  vi.stubGlobal('document', {
    baseURI: 'http://agent/',
    querySelector: () => ({ content: 'v1/' }),
  });
});

afterEach(() => vi.unstubAllGlobals());

test('a folder is deleted only if it has not changed since the question', async () => {
  serve({ 'GET kv/app/': ['app/a', 'app/b/c'], 'DELETE kv/app/': true });
  await expect(deleteFolder('app/', { names: ['app/a'], index: '7' })).rejects.toThrow(
    'has changed',
  );
  expect(requests).not.toContain('DELETE kv/app/');
  await deleteFolder('app/', await readFolder('app/'));
  expect(requests).toContain('DELETE kv/app/');
});

test('the folder to which the agent redirects is neither counted nor deleted', async () => {
  serve({ 'GET kv/app//': ['app/a'] });
  await deleteFolder('app//', { names: ['app/a'], index: '7' });
  expect(requests).toEqual(['GET kv/app//']);
});

test('a token that may not write is an obstacle, and a failed question is none', async () => {
  serve({ [AUTHORIZE]: allowing(false, false) });
  expect((await obstacle('motd'))?.text).toBe('Your token may not change this key.');
  serve({});
  expect(await obstacle('app/motd')).toBeUndefined();
});

test('a mirror protects its keys and the folders around them, but no neighbor', async () => {
  const Copies = [
    { To: 'sites/a/', Datacenter: 'a', State: 'current' },
    { To: 'sites/b/', Datacenter: 'b', State: 'blocked' },
  ];
  serve({ [AUTHORIZE]: allowing(true, true), 'GET mirror': [{ Copies }] });
  expect((await obstacle('sites/a/x'))?.text).toContain('a mirror copies them from a.');
  expect((await obstacle('sites/', 'write-prefix'))?.isCertain).toBe(true);
  for (const name of ['sites/', 'sites/ab', 'sites/b/x']) {
    expect(await obstacle(name)).toBeUndefined();
  }
});

test('a token that may not list mirrors learns of one from its status key', async () => {
  const Value = btoa(JSON.stringify({ ID: '1', From: 'a', State: 'current' }));
  serve({
    [AUTHORIZE]: allowing(true, false, false, true),
    'GET kv/sites/a/': [{ Key: 'sites/a/', Value }],
    'GET kv/sites/b/': [{ Key: 'sites/b/', Value: btoa('null') }],
  });
  expect((await obstacle('sites/a/x'))?.isCertain).toBe(false);
  expect(requests).toEqual([AUTHORIZE, 'GET kv/sites/a/']);
  expect(await obstacle('sites/b/x')).toBeUndefined();
});
