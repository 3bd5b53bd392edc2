import { Buffer } from 'node:buffer';
import { seededRng } from '@konsul/runtime';
import { type Answer, encode, TRUNCATED_RESPONSE } from 'dns-packet';
import { expect, test } from 'vitest';
import { DnsRecursor, type DnsRecursorOptions } from './recursor.js';

const chain: Answer[] = [
  ...[0, 1, 2, 3, 4, 5].map((at) => ({
    type: 'CNAME' as const,
    name: `h${at}.example`,
    data: `h${at + 1}.example`,
  })),
  { type: 'A', name: 'h6.example', data: '192.0.2.7' },
];

test.each([
  ['a whole answer', { answers: chain }, ['udp']],
  ['a truncated answer', { answers: chain.slice(0, 3), flags: TRUNCATED_RESPONSE }, ['udp', 'tcp']],
])('a host behind six CNAMEs gets its address after %s', async (_name, overUdp, transports) => {
  const recursor = new DnsRecursor({ rng: seededRng(1) } as DnsRecursorOptions);
  const used: string[] = [];
  recursor.forward = async (_query, transport) => {
    used.push(transport);
    return Buffer.from(
      encode({ type: 'response', ...(transport === 'udp' ? overUdp : { answers: chain }) }),
    );
  };
  const records = await recursor.resolveHost('h0.example.', 'A');
  expect(records.map(({ type }) => type)).toEqual(chain.map(({ type }) => type));
  expect(used).toEqual(transports);
});
