import { RpcError } from '@konsul/rpc';
import { SerfError } from '@konsul/serf';
import { expect, test } from 'vitest';
import { fromRpcError, toMethodError } from '../../../../request/remote-failure.js';
import { RequestError } from '../../../../request/request-error.js';
import { causeTable } from '../causes.js';
import { isOverloadedAtPresent, linkFailure } from './link-cause.js';

const coded = (code: string, text = 'a text'): Error => Object.assign(new Error(text), { code });
const dial = (cause: Error): RpcError => new RpcError('DIAL_FAILED', 'dial tcp', { cause });
const tls = (cause: Error): RpcError => new RpcError('HANDSHAKE_FAILED', 'tls', { cause });
const refused = (refusalCode: string): RpcError =>
  new RpcError('HANDSHAKE_FAILED', 'hello: refused by peer', { refusalCode });
const found = (faultCode: string): Error => tls(Object.assign(new Error('found'), { faultCode }));
const join = (...codes: readonly string[]): SerfError =>
  new SerfError('JOIN_FAILED', 'no peer', {
    joinFailures: [
      { peer: { host: '10.2.0.1', port: 8302 }, reason: 'rejected', detail: '', codes },
    ],
  });
/** The error of a relay, as the datacenter before it gets it. */
const relayed = (text: string, linkCause?: string): RequestError =>
  fromRpcError(toMethodError(new RequestError('DATACENTER_UNREACHABLE', text, { linkCause })));

test.each([
  ['refused', dial(coded('ECONNREFUSED'))],
  ['no-route', dial(coded('EHOSTUNREACH'))],
  ['name-unresolved', dial(coded('ENOTFOUND'))],
  ['no-answer', new RpcError('DIAL_TIMEOUT', 'i/o timeout')],
  ['no-answer', new RpcError('DEADLINE_EXCEEDED', 'no answer within the deadline')],
  ['overloaded', new RpcError('TOO_MANY_CALLS', 'full')],
  ['overloaded', new RpcError('DIAL_FAILED', 'the server is busy', { refusalCode: 'BUSY' })],
  ['certificate-expired', tls(coded('CERT_HAS_EXPIRED'))],
  ['certificate-early', tls(coded('CERT_NOT_YET_VALID'))],
  ['certificate-foreign', tls(coded('UNABLE_TO_VERIFY_LEAF_SIGNATURE'))],
  ['certificate-foreign', tls(coded('SELF_SIGNED_CERT_IN_CHAIN'))],
  ['certificate-name', tls(coded('ERR_TLS_CERT_ALTNAME_INVALID'))],
  ['certificate-refused', tls(coded('ERR_SSL_TLSV1_ALERT_UNKNOWN_CA'))],
  ['own-certificate-expired', tls(coded('ERR_SSL_SSL/TLS_ALERT_CERTIFICATE_EXPIRED'))],
  ['certificate-refused', refused('CERTIFICATE_REQUIRED')],
  ['tls-one-sided', refused('TLS_REQUIRED')],
  ['version', refused('VERSION_MISMATCH')],
  ['address-elsewhere', found('OTHER_DATACENTER')],
  ['gossip-key', join('decrypt-failed')],
  ['gossip-key', join('not-encrypted')],
  ['consul', join('vetoed', 'MEMBER_RUNS_CONSUL')],
  ['wrong-datacenter', join('vetoed', 'MEMBER_OF_OTHER_DATACENTER')],
  ['area-missing', join('HANDSHAKE_FAILED', 'UNKNOWN_PROTOCOL')],
  ['dial-only', found('NO_REVERSE_CONNECTION')],
  ['interrupted', join('unanswered')],
  ['interrupted', found('CLOSED_AFTER_HELLO')],
  ['dial-only', relayed('connection refused', 'dial-only')],
  ['unexplained', relayed('connection refused')],
  ['unexplained', relayed('connection refused', 'of-a-later-release')],
  ['unexplained', refused('UNEXPECTED_PEER')],
  ['unexplained', join('vetoed')],
  ['unexplained', new Error("Member 'connection refused' says that this is Consul")],
  ['unexplained', undefined],
])('the cause %s is found from %s', (cause, error) => {
  expect(linkFailure(error).cause).toBe(cause);
});

test('a call that is refused for load shows overload, but a dial that was refused earlier does not', () => {
  expect(isOverloadedAtPresent(new RpcError('TOO_MANY_CALLS', 'full'))).toBe(true);
  const refused = new RpcError('DIAL_FAILED', 'the server is busy', { refusalCode: 'BUSY' });
  expect(isOverloadedAtPresent(refused)).toBe(false);
});

test('the cause that a relay sends does not become the code of an answer', () => {
  expect(relayed('', 'dial-only').reason).toBe('DATACENTER_UNREACHABLE');
});

test('no firewall is blamed for an unknown reason', () => {
  expect(causeTable[linkFailure(new Error('new')).cause].cure).not.toContain('firewall');
});
