import { expect, test } from 'vitest';
import type { CheckRegistration } from '../../../../../config/definitions.js';
import { checkProblem, dialProblem, type TargetRule } from './target-rule.js';

const EVERYWHERE = ['0.0.0.0/0', '::/0'];
const servers = [
  { hosts: ['127.0.0.1', '10.7.0.1', '2001:db8:0::1'], ports: [8500] },
  { hosts: ['10.7.0.2'], ports: [8300] },
];
const rule: TargetRule = { checkTargets: ['10.7.0.0/16'], servers };

function problemAt(host: string, checkTargets: readonly string[], port = 80): string | undefined {
  return dialProblem({ host, port }, { checkTargets, servers });
}

test('only addresses in check_targets may be dialled, in any spelling', () => {
  for (const host of ['10.7.3.4', '::ffff:10.7.3.4', '::FFFF:a07:304']) {
    expect(problemAt(host, ['10.7.0.0/16']), host).toBeUndefined();
    expect(problemAt(host, ['::ffff:10.7.0.0/112']), host).toBeUndefined();
    for (const others of [[], ['10.8.0.0/16'], ['::/0']]) {
      expect(problemAt(host, others), host).toBe('is not in agentless.check_targets');
    }
  }
});

test('no range opens an address that is not that of one host', () => {
  const ranges = [...EVERYWHERE, '0.0.0.0/32', '::/128', 'fe80::/10'];
  const special = ['0.0.0.0', '0.1.2.3', '::', '::ffff:0.0.0.0', '224.0.0.1', '255.255.255.255'];
  for (const host of [...special, 'ff02::1', 'fe80::1%eth0', '010.0.0.1', '2130706433', 'a', '']) {
    expect(problemAt(host, ranges), host).toBe('is not the address of one host');
  }
});

test.each([
  ['127.0.0.2', '127.0.0.0/8', '126.0.0.0/7'],
  ['::ffff:127.0.0.1', '127.0.0.1/32', '::ffff:0:0/96'],
  ['::1', '::1/128', '::/127'],
  ['169.254.169.254', '169.254.0.0/16', '169.254.0.0/15'],
  ['::ffff:a9fe:a9fe', '::ffff:169.254.0.0/112', '169.254.1.0/24'],
  ['fe80::1', 'fe80::/64', 'fe00::/8'],
  ['fd00:ec2::254', 'fd00:ec2::254/128', 'fd00::/8'],
  ['64:ff9b::a9fe:a9fe', '64:ff9b::/96', '64::/16'],
])('%s needs a range of its own, such as %s', (host, own, other) => {
  expect(problemAt(host, [...EVERYWHERE, other])).toContain('needs a range of its own');
  expect(problemAt(host, [own])).toBeUndefined();
});

test("a server's own ports are closed, and its other ports are open", () => {
  const ranges = [...EVERYWHERE, '127.0.0.0/8', '::1/128'];
  for (const host of ['10.7.0.1', '::ffff:10.7.0.1', '2001:DB8::1', '127.9.9.9', '::1']) {
    expect(problemAt(host, ranges, 8500), host).toBe('is a port of a server');
    expect(problemAt(host, ranges, 8300), host).toBeUndefined();
  }
  expect(problemAt('10.7.0.2', ranges, 8300)).toBe('is a port of a server');
  expect(problemAt('10.7.0.3', ranges, 8500)).toBeUndefined();
});

test.each<CheckRegistration>([
  { ttlMs: 1000 },
  { http: 'https://10.7.1.1/', method: 'head', header: { Authorization: ['Bearer é\t'] } },
  { http: 'http://web.example/' },
  { tcp: '10.7.1.1:80' },
  { grpc: '10.7.1.1:80/web' },
])('servers run %j', (check) => {
  expect(checkProblem(check, '10.9.0.1', rule)).toBeUndefined();
});

const http = 'http://10.7.1.1/';
test.each<[CheckRegistration, string]>([
  [{ args: ['secret'] }, 'run only'],
  [{ args: ['secret'], grpc: '10.7.1.1:80' }, 'run only'],
  [{ udp: '10.7.1.1:53' }, 'run only'],
  [{ h2ping: '10.7.1.1:53' }, 'run only'],
  [{ aliasService: 'secret' }, 'run only'],
  [{ http, method: 'POST' }, 'only GET and HEAD'],
  [{ http, body: 'secret' }, 'only GET and HEAD'],
  [{ http, expectedText: 'secret' }, 'only GET and HEAD'],
  [{ http, header: { 'X-HTTP-Method-Override': ['DELETE'] } }, 'overrides the method'],
  [{ http, header: { A: ['secret\r\nB: c'] } }, 'does not allow'],
  [{ http, header: { 'secret a': [''] } }, 'does not allow'],
  [{ http: 'file:///secret' }, 'not a valid URL'],
  [{ http: 'http://10.7.1.1:secret@10.8.0.1/' }, 'not in agentless.check_targets'],
  [{ http: 'http://0xa9fea9fe/secret' }, 'not in agentless.check_targets'],
  [{ grpc: '[::ffff:10.7.0.1]:8500/secret' }, 'port of a server'],
])('servers do not run %j, and the reason quotes nothing', (check, reason) => {
  expect(checkProblem(check, '10.7.1.1', rule)).toContain(reason);
  expect(checkProblem(check, '10.7.1.1', rule)).not.toContain('secret');
});

test.each(['LocalHost:80', '127.0.0.1:80', '[::1]:80', ':80'])(
  "%s means the instance's address",
  (host) => {
    for (const check of [{ tcp: host }, { grpc: host }, { http: `http://${host}/` }]) {
      expect(checkProblem(check, '10.7.1.1', rule)).toBeUndefined();
      expect(checkProblem(check, '10.8.1.1', rule)).toContain('not in agentless.check_targets');
    }
  },
);

test('without check_targets, a host name is refused too', () => {
  expect(checkProblem({ tcp: 'web:80' }, 'web', { checkTargets: [], servers })).toContain(
    'is empty',
  );
});
