import { SerfError } from '@konsul/serf';
import { expect, test } from 'vitest';
import { joinReason, joinReasons } from './join-reason.js';

const peer = { host: '10.0.0.1', port: 8301 };

function joinFailed(...details: readonly string[]): SerfError {
  const joinFailures = details.map((detail) => ({
    peer,
    reason: 'rejected' as const,
    detail,
    codes: detail.match(/not-encrypted$/) ?? [],
  }));
  return new SerfError('JOIN_FAILED', 'no peer agreed: …', { joinFailures });
}

test.each([
  ['dial tcp 10.0.0.1:8301: i/o timeout', 'dial tcp 10.0.0.1:8301: i/o timeout'],
  ["Member 'x' part of wrong datacenter 'dc2'", "Member 'x' part of wrong datacenter 'dc2'"],
  ["Member 'decrypt-failed' is not a server", "Member 'decrypt-failed' is not a server"],
  [
    'unreadable answer: not-encrypted',
    'unreadable answer: not-encrypted (is the gossip key (encrypt or security_file) the same everywhere?)',
  ],
])('%s is shortened to its reason', (detail, reason) => {
  expect(joinReason(joinFailed(detail))).toBe(reason);
});

test('with several peers, the reason names each of them', () => {
  const error = joinFailed('refused', 'timeout');
  expect(joinReason(error)).toBe('10.0.0.1:8301: refused; 10.0.0.1:8301: timeout');
  expect(joinReasons(joinFailed('refused'))).toBe('10.0.0.1:8301: refused');
});

test('any other error is reported without its code', () => {
  expect(joinReason(new SerfError('INVALID_ADDRESS', '"%%" is not an address'))).toBe(
    '"%%" is not an address',
  );
  expect(joinReason(new Error('out of memory'))).toBe('out of memory');
});
