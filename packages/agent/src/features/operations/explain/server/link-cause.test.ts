import { RpcError } from '@konsul/rpc';
import { SerfError } from '@konsul/serf';
import { expect, test } from 'vitest';
import { RequestError } from '../../../../request/request-error.js';
import { isOverloadedAtPresent, linkFailure } from './link-cause.js';

const coded = (code: string, text = code): Error => Object.assign(new Error(text), { code });
const dial = (cause: Error): RpcError => new RpcError('DIAL_FAILED', 'dial tcp', { cause });
const tls = (cause: Error): RpcError => new RpcError('HANDSHAKE_FAILED', 'tls', { cause });
const refused = (refusalCode: string): RpcError =>
  new RpcError('HANDSHAKE_FAILED', 'hello: refused by peer', { refusalCode });
const join = (detail: string): SerfError =>
  new SerfError('JOIN_FAILED', 'no peer', {
    joinFailures: [{ peer: { host: '10.2.0.1', port: 8302 }, reason: 'rejected', detail }],
  });

test.each([
  ['refused', dial(coded('ECONNREFUSED'))],
  ['no-route', dial(coded('EHOSTUNREACH'))],
  ['name-unresolved', dial(coded('ENOTFOUND'))],
  ['no-answer', new RpcError('DIAL_TIMEOUT', 'i/o timeout')],
  ['overloaded', new RpcError('DEADLINE_EXCEEDED', 'late')],
  ['overloaded', new RpcError('DIAL_FAILED', 'the server is busy', { refusalCode: 'BUSY' })],
  ['certificate-expired', tls(coded('CERT_HAS_EXPIRED'))],
  ['certificate-early', tls(coded('CERT_NOT_YET_VALID'))],
  ['certificate-foreign', tls(coded('UNABLE_TO_VERIFY_LEAF_SIGNATURE'))],
  ['certificate-foreign', tls(coded('SELF_SIGNED_CERT_IN_CHAIN'))],
  ['certificate-name', tls(coded('ERR_TLS_CERT_ALTNAME_INVALID'))],
  ['certificate-refused', tls(new Error('ssl/tls alert unknown ca'))],
  ['own-certificate-expired', tls(new Error('ssl/tls alert certificate expired'))],
  ['certificate-refused', refused('CERTIFICATE_REQUIRED')],
  ['tls-one-sided', refused('TLS_REQUIRED')],
  ['version', refused('VERSION_MISMATCH')],
  ['address-elsewhere', new RpcError('HANDSHAKE_FAILED', 'peer is in datacenter "a", not in "b"')],
  ['gossip-key', join('decrypt-failed')],
  ['gossip-key', join('not-encrypted')],
  ['consul', join("Member 'x' is refused: this is Consul 1.7.3, whose agents cannot")],
  ['wrong-datacenter', join("Member 'x' part of wrong datacenter 'dc9'")],
  ['area-missing', join('(UNKNOWN_PROTOCOL): nothing here serves protocol "x" of area "a|b"')],
  [
    'relay-denied',
    new RequestError('NO_PATH_TO_DATACENTER', 'through "hub": it passes on no calls from "dc1"'),
  ],
  [
    'dial-only',
    new RpcError(
      'DIAL_FAILED',
      'failed to connect to "s1.dc2": it can only be reached by connections that it opens, and has none open',
    ),
  ],
  ['interrupted', tls(new Error('closed by peer during hello handshake'))],
  ['interrupted', undefined],
])('the cause %s is found from %s', (cause, error) => {
  expect(linkFailure(error).cause).toBe(cause);
});

test('a call that timed out shows overload, but a dial that was refused earlier does not', () => {
  expect(isOverloadedAtPresent(new RpcError('DEADLINE_EXCEEDED', 'late'))).toBe(true);
  const refused = new RpcError('DIAL_FAILED', 'the server is busy', { refusalCode: 'BUSY' });
  expect(isOverloadedAtPresent(refused)).toBe(false);
});
