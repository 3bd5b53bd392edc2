import { decode, encode } from 'dns-packet';
import { expect, test } from 'vitest';
import { decodeQuery } from './query.js';
import { asStale, emptyResponse, RCODE, type Rcode } from './response.js';
import { encodeTrimmed } from './trim.js';

const NAME = 'WeB.service.consul';

function staleAnswer(
  additionals: readonly object[],
  rcode: Rcode = RCODE.noError,
): ReturnType<typeof decode> {
  const questions = [{ name: NAME, type: 'A' as const }];
  const decoded = decodeQuery(encode({ type: 'query', questions, additionals } as never));
  if (decoded.type !== 'query') throw new Error('the query is invalid');
  const answers = [{ type: 'A', name: `${NAME}.`, ttlSeconds: 600, address: '10.0.0.1' }] as const;
  const response = asStale({ ...emptyResponse(decoded.query, rcode), answers }, 75_000);
  const limits = { udpAnswerLimit: 3, isTruncationShown: true, isCompressed: true };
  return decode(Buffer.from(encodeTrimmed(response, { transport: 'udp', ...limits })));
}

test('a stale answer has a short TTL, and no extended error for a query without EDNS', () => {
  expect(staleAnswer([])).toMatchObject({ answers: [{ name: NAME, ttl: 5 }], additionals: [] });
});

test('the extended error "stale answer" states the age, beside the client subnet', () => {
  const subnet = { code: 8, ip: '10.1.2.0', sourcePrefixLength: 24 };
  const opt = { type: 'OPT', name: '.', udpPayloadSize: 1232, options: [subnet] };
  const error = { code: 15, data: Buffer.from('\0\u{3}75 s old') };
  expect(staleAnswer([opt]).additionals).toMatchObject([{ options: [subnet, error] }]);
});

test('a stale NXDOMAIN has an extended error of its own', () => {
  const { additionals } = staleAnswer([{ type: 'OPT', name: '.' }], RCODE.nameError);
  expect(additionals).toMatchObject([{ options: [{ data: Buffer.from('\0\u{13}75 s old') }] }]);
});
