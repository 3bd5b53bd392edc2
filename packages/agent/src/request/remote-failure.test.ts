import { methodError } from '@konsul/rpc';
import { expect, test } from 'vitest';
import { toHttpError } from '../kit/http/http-error.js';
import { fromRpcError, toMethodError } from './remote-failure.js';
import { leaderOverloaded, RequestError, unknownEndpoint } from './request-error.js';

const overOneHop = (error: unknown): RequestError => fromRpcError(toMethodError(error));

/** The router's own refusals have only a code and a text. */
const withoutReason = ({ code, detail }: RequestError): RequestError =>
  fromRpcError(methodError(code, detail));

test('a reason survives several hops and a new text, and so does the code', () => {
  const arrived = overOneHop(overOneHop(unknownEndpoint('A.B')).withDetail('other words'));
  expect(arrived).toMatchObject({ code: 'INVALID', reason: 'UNSUPPORTED' });
});

test('the text of an agent that sends reasons decides nothing', () => {
  expect(overOneHop(new RequestError('DENIED', 'ACL not found')).reason).toBe('DENIED');
  expect(overOneHop(new Error('No cluster leader')).reason).toBe('INTERNAL');
});

test.each([
  unknownEndpoint('A.B'),
  leaderOverloaded(),
  new RequestError('DENIED', 'ACL not found', { reason: 'UNKNOWN_TOKEN' }),
  new RequestError('UNKNOWN_OUTCOME', "its repetition failed: rpc: can't find method A.B"),
  new RequestError('DATACENTER_UNREACHABLE', 'No cluster leader'),
])('the reason $reason is found again from the text', (error) => {
  expect(overOneHop(withoutReason(error)).reason).toBe(error.reason);
});

test('a limit of the leader has status 503, and any other one 429', () => {
  expect(toHttpError(overOneHop(leaderOverloaded()))).toMatchObject({
    status: 503,
    headers: { 'X-Konsul-Error': 'LEADER_RATE_LIMITED' },
  });
  expect(toHttpError(overOneHop(new RequestError('RATE_LIMITED', 'busy')))?.status).toBe(429);
});

test('a reason of a later release is passed on, unless it is unfit for a header', () => {
  const reasonOf = (reason: string): string =>
    fromRpcError(methodError('INVALID', 'no', { reason })).reason;
  expect(reasonOf('SOMETHING_NEW')).toBe('SOMETHING_NEW');
  expect(reasonOf('A\r\nSet-Cookie: b')).toBe('INVALID');
});
