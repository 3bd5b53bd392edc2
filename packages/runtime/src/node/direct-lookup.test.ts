import { expect, test } from 'vitest';
import { lookUpDirectly, type ResolverMachine } from './direct-lookup.js';

const HOSTS = '127.0.0.1 localhost\n::1\tLocalhost ip6 # db\n#10.0.0.9 db\n10.0.0.8 db.old\n';
/** An address or an error code for each question. Other names do not exist. */
const RECORDS: Record<string, string> = {
  'A web.two': '10.0.0.1',
  'AAAA web.two': 'fd00::1',
  'A far.one': 'ETIMEOUT',
  'A broken.one': 'ESERVFAIL',
  'A broken.two': '10.0.0.2',
  'A localhost.one': '10.0.0.3',
};

interface Setting extends Partial<ResolverMachine> {
  readonly family?: number;
  readonly sources?: string;
  readonly resolver?: string;
}

async function lookUp(name: string, setting: Setting = {}) {
  const { family = 0, sources = 'files dns', resolver = 'search one two', ...machine } = setting;
  const files: Record<string, string> = {
    '/etc/hosts': HOSTS,
    '/etc/nsswitch.conf': `passwd: ldap\nhosts: ${sources} # ldap`,
    '/etc/resolv.conf': resolver,
  };
  const asked = new Set<string>();
  const resolve = (type: string) => async (candidate: string) => {
    asked.add(candidate);
    const record = RECORDS[`${type} ${candidate}`] ?? 'ENOTFOUND';
    if (record.startsWith('E')) throw Object.assign(new Error(), { code: record });
    return [record];
  };
  const found = await lookUpDirectly(name, family, new AbortController().signal, {
    platform: 'linux',
    env: {},
    hostname: () => 'self',
    readText: (path) => files[path] ?? '',
    createResolver: () => ({ resolve4: resolve('A'), resolve6: resolve('AAAA'), cancel() {} }),
    ...machine,
  });
  return [
    found === 'silent' ? found : found.map(({ address }) => address).join(),
    [...asked].join(),
  ];
}

const DESKTOP = 'files myhostname mdns4_minimal [NOTFOUND=return] dns';

test.each<[name: string, setting: Setting, found: string, asked: string]>([
  ['LOCALHOST', {}, '127.0.0.1,::1', ''],
  ['localhost', { family: 6 }, '::1', ''],
  ['localhost', { platform: 'win32' }, '::1,127.0.0.1', ''],
  ['localhost', { sources: 'dns files' }, '10.0.0.3', 'localhost.one'],
  ['db', {}, '', 'db.one,db.two,db'],
  ['web', {}, '10.0.0.1,fd00::1', 'web.one,web.two'],
  ['web', { family: 4 }, '10.0.0.1', 'web.one,web.two'],
  ['web.', {}, '', 'web.'],
  ['a.b', {}, '', 'a.b,a.b.one,a.b.two'],
  ['a.b', { resolver: 'search one\noptions ndots:5' }, '', 'a.b.one,a.b'],
  ['a.b', { env: { RES_OPTIONS: 'ndots:2', LOCALDOMAIN: 'own' } }, '', 'a.b.own,a.b'],
  ['a', { resolver: 'search one\ndomain two' }, '', 'a.two,a'],
  ['a', { resolver: '', hostname: () => 'self.own' }, '', 'a.own,a'],
  ['far', {}, 'silent', 'far.one'],
  ['broken', {}, '', 'broken.one'],
  ['web', { sources: 'files ldap dns' }, '', ''],
  ['web', { sources: 'files resolve dns' }, '', ''],
  ['web', { platform: 'darwin' }, '', ''],
  ['self', { sources: DESKTOP }, '', ''],
  ['printer.local', { sources: DESKTOP }, '', ''],
  ['web.two', { sources: DESKTOP }, '10.0.0.1,fd00::1', 'web.two'],
  ['a', { sources: 'files resolve', resolver: 'nameserver 127.0.0.53\nsearch .' }, '', 'a'],
])('%s with %j gives "%s"', async (name, setting, found, asked) => {
  expect(await lookUp(name, setting)).toEqual([found, asked]);
});
