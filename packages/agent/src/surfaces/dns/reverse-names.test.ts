import { seededRng, sleep } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { decode, encode, RECURSION_DESIRED, TRUNCATED_RESPONSE } from 'dns-packet';
import { expect, test } from 'vitest';
import { defaultSettings } from '../../config/defaults.js';
import type { DnsBackend, DnsOutcome, DnsPointer } from './backend.js';
import { found, MISSING, SILENT } from './outcome.js';
import { DnsResolver } from './resolver.js';
import { DnsServer } from './server.js';

const name = '1.0.0.10.in-addr.arpa';
const OWN = found<DnsPointer>({ kind: 'node', name: 'n1', datacenter: 'dc1' });
/** The recursor's responses. The last four bits of the flags are the response code. */
const OUTSIDE = {
  record: encode({ type: 'response', answers: [{ type: 'PTR', name, data: 'outside.example' }] }),
  NXDOMAIN: encode({ type: 'response', flags: 3 }),
  empty: encode({ type: 'response' }),
  truncated: encode({ type: 'response', flags: TRUNCATED_RESPONSE }),
  nothing: undefined,
};

interface Given {
  readonly delayMs?: number;
  readonly staleAgeMs?: number;
  readonly flags?: number;
}

/** The response, with the whole seconds that it took, and `own` if the agent made it. */
async function resolve(
  outcome: DnsOutcome<DnsPointer>,
  outside: keyof typeof OUTSIDE,
  { delayMs = 0, staleAgeMs, flags = RECURSION_DESIRED }: Given,
): Promise<string> {
  const clock = new VirtualClock();
  const backend = { pointer: () => sleep(clock, delayMs).then(() => outcome) };
  const common = { settings: defaultSettings.dns, clock };
  let text = '';
  let receive = (_from: object, _bytes: Uint8Array): void => undefined;
  const send = (_to: object, bytes: Uint8Array): void => {
    const packet = decode(Buffer.from(bytes));
    const data = packet.answers?.map((one) => Reflect.get(one, 'data')).join();
    const maker = packet.id === 7 ? 'own ' : '';
    text = `${maker}${data || Reflect.get(packet, 'rcode')} ${Math.floor(clock.nowMs() / 1000)} s`;
  };
  await new DnsServer({
    datagrams: { listen: async (handler: typeof receive) => (receive = handler), send } as never,
    streams: { listen: async () => undefined } as never,
    recursor: { forward: async () => OUTSIDE[outside] } as never,
    resolver: new DnsResolver({
      backend: backend as unknown as DnsBackend,
      domains: ['consul.'],
      rng: seededRng(1),
      hasRecursor: true,
      staleAgeMs: () => staleAgeMs,
      ...common,
    }),
    ...common,
  }).start();
  receive({ host: '192.0.2.1' }, encode({ id: 7, flags, questions: [{ name, type: 'PTR' }] }));
  for (let count = 0; count < 100 && text === ''; count += 1) {
    await new Promise(setImmediate);
    clock.advanceBy(100);
  }
  return text;
}

test.each<[DnsOutcome<DnsPointer>, keyof typeof OUTSIDE, Given, string]>([
  [OWN, 'record', {}, 'own n1.node.dc1.consul 0 s'],
  [MISSING, 'NXDOMAIN', {}, 'NXDOMAIN 0 s'],
  [SILENT, 'record', {}, 'outside.example 0 s'],
  [SILENT, 'record', { delayMs: 7000 }, 'outside.example 1 s'],
  [SILENT, 'truncated', {}, 'NOERROR 0 s'],
  [SILENT, 'NXDOMAIN', {}, 'own SERVFAIL 0 s'],
  [SILENT, 'empty', {}, 'own SERVFAIL 0 s'],
  [SILENT, 'record', { flags: 0 }, 'own SERVFAIL 0 s'],
  [MISSING, 'record', { flags: 0 }, 'own REFUSED 0 s'],
  [OWN, 'NXDOMAIN', { delayMs: 3000 }, 'own n1.node.dc1.consul 3 s'],
  [MISSING, 'NXDOMAIN', { delayMs: 3000 }, 'NXDOMAIN 3 s'],
  [OWN, 'record', { delayMs: 1700, staleAgeMs: 1 }, 'own n1.node.dc1.consul 1 s'],
  [MISSING, 'record', { staleAgeMs: 1 }, 'outside.example 0 s'],
  [MISSING, 'NXDOMAIN', { staleAgeMs: 1 }, 'own NXDOMAIN 0 s'],
  [MISSING, 'nothing', { staleAgeMs: 1 }, 'own SERVFAIL 0 s'],
])('the catalog has %j, the recursor %s, with %j: %s', async (outcome, outside, given, text) => {
  expect(await resolve(outcome, outside, given)).toBe(text);
});
