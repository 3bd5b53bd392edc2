import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { idleAddresses } from './idle-addresses.js';
import { machineAddresses, networkTables } from './machine-addresses.js';

const leaf = (address: string, ...routes: string[]) =>
  `     |-- ${address}\n${routes.map((route) => `        ${route}\n`).join('')}`;
const LEAVES = [
  '  +-- 0.0.0.0/0 3 0 5\n',
  leaf('10.0.0.5', '/32 host LOCAL'),
  leaf('10.9.0.1', '/32 link UNICAST', '/32 host LOCAL'),
  leaf('10.20.0.0', '/16 host LOCAL'),
  leaf('172.17.0.0', '/16 link UNICAST'),
  leaf('172.17.0.1', '/32 host LOCAL'),
  leaf('172.17.255.255', '/32 link BROADCAST'),
].join('');
const TABLES = {
  trie: `Main:\n${LEAVES}Local:\n${LEAVES}`,
  routes: [
    'Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT',
    'wide\t00000000\t00000000\t0001\t0\t0\t0\t00000000\t0\t0\t0',
    'wide\t000010AC\t00000000\t0001\t0\t0\t0\t0000F0FF\t0\t0\t0',
    'wide\t0000090A\t010010AC\t0003\t0\t0\t0\t00FFFFFF\t0\t0\t0',
    'eth0\t000011AC\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0',
    'docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0',
  ].join('\n'),
  ipv6: [
    'fd000000000000000000000000000001 02 40 00 80  docker0',
    'fd010000000000000000000000000005 03 40 00 80     eth0\n',
  ].join('\n'),
};

test('idle addresses get the interface of the narrowest direct route without a carrier', () => {
  const own = { isIpv6: false, isLoopback: false };
  expect(idleAddresses(TABLES, [{ ...own, interfaceName: 'eth0', address: '10.0.0.5' }])).toEqual([
    { ...own, interfaceName: '', address: '10.9.0.1' },
    { ...own, interfaceName: 'docker0', address: '172.17.0.1', prefixLength: 16 },
    { ...own, interfaceName: 'docker0', address: 'fd00::1', prefixLength: 64, isIpv6: true },
  ]);
});

test('a system without the tables has no idle addresses', () => {
  expect(idleAddresses({ trie: '', routes: '', ipv6: '' }, [])).toEqual([]);
});

test("the list is Node's, in its order, and idle addresses follow only on request", () => {
  const ofNode = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
  const listed = machineAddresses();
  expect(listed.map(({ address, isLoopback }) => [address, isLoopback])).toEqual(
    ofNode.map(({ address, internal }) => [address, internal]),
  );
  expect(machineAddresses({ includesIdle: true }).slice(0, listed.length)).toEqual(listed);
});

test('a huge routing table is left out, and the other tables are read whole', () => {
  const directory = mkdtempSync(join(tmpdir(), 'konsul-tables-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const ipv6 = 'a line\n'.repeat(20_000);
  writeFileSync(join(directory, 'if_inet6'), ipv6);
  writeFileSync(join(directory, 'fib_trie'), 'small');
  expect(networkTables(directory)).toEqual({ trie: 'small', routes: '', ipv6 });

  writeFileSync(join(directory, 'fib_trie'), Buffer.alloc(2 * 1024 * 1024, 'x'));
  writeFileSync(join(directory, 'route'), 'of no use without the trie');
  const { trie, routes } = networkTables(directory);
  expect([trie.length, routes]).toEqual([0, '']);
});
