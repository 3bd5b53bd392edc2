import { expect, test } from 'vitest';
import { withinNetworks } from '../../../config/address-ranges.js';
import {
  cleanAddress,
  cleanCaller,
  forwardedAddress,
  isAgentlessNodeName,
  nodeOf,
} from './addresses.js';

const nodeFor = (address: string): string => nodeOf(cleanAddress(address));

test.each([
  ['10.7.0.1', '::ffff:10.7.0.1', '[::FFFF:a07:1]'],
  ['2001:db8::1', '[2001:DB8::1]', '2001:0db8:0:0:0:0:0:0001'],
  ['web-1.example.com', 'WEB-1.Example.com', 'web-1.example.com.'],
])('all spellings of %s have one node', (...spellings) => {
  expect(new Set(spellings.map(nodeFor)).size).toBe(1);
});

test('different addresses have different nodes, whose names are reserved labels of DNS', () => {
  const long = 'x'.repeat(200);
  const addresses = ['10.7.0.1', '10-7-0-1', '010.7.0.1', 'a.b', 'a-b', 'a_b', '1::', '::1:0', '.'];
  const nodes = [...addresses, 'fe80::1%a', 'fe80::1%b', `${long}.a`, `${long}.b`].map(nodeFor);
  expect(nodes[0]).toBe('agentless-10-7-0-1');
  expect(new Set(nodes).size).toBe(nodes.length);
  for (const node of nodes) {
    expect(node).toMatch(/^[a-z\d-]{1,63}$/);
    expect(isAgentlessNodeName(node.toUpperCase())).toBe(true);
  }
  expect(['agentless', 'agentless-1', 'agentless-web-01'].filter(isAgentlessNodeName)).toEqual([]);
});

test.each([
  [' 10.7.0.1:51234', '10.7.0.1'],
  ['[2001:db8::1]:443', '2001:db8::1'],
  ['2001:db8::1', '2001:db8::1'],
  ['::ffff:10.7.0.1', '10.7.0.1'],
])('the caller "%s" has the address %s', (given, address) => {
  expect(cleanCaller(given)).toBe(address);
});

test('a network holds its addresses in both spellings, and no host name', () => {
  const isWithin = withinNetworks(['10.0.0.0/24', '::ffff:10.1.0.0/112', 'fd00::/8']);
  const inside = ['10.0.0.9', '::ffff:10.0.0.9', '10.1.2.3', 'FD00::1'];
  const outside = ['10.0.1.9', 'fe00::1', '', 'localhost', '167772161'];
  expect([...inside, ...outside].filter(isWithin)).toEqual(inside);
});

test.each([
  ['10.9.9.9, 10.7.0.1', '10.7.0.1'],
  ['10.9.9.9, 10.7.0.1, 34.1.0.5:443,34.1.0.6', '10.7.0.1'],
  ['34.1.0.5, 10.7.0.1', '10.7.0.1'],
  ['34.1.0.4, 34.1.0.5', '34.1.0.4'],
  ['10.7.0.1, unknown, 34.1.0.5', ''],
  ['', ''],
])('X-Forwarded-For "%s" names the caller "%s"', (header, caller) => {
  expect(forwardedAddress(header, ['34.1.0.0/16'])).toBe(caller);
});
