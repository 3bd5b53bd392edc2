import { RpcError } from '@konsul/rpc';
import { expect, test } from 'vitest';
import { causeOf } from './fetch-certificate.js';

const server = { host: '10.0.0.1', port: 8300 };
const refused = (detail: string, refusalCode?: string): RpcError =>
  new RpcError('HANDSHAKE_FAILED', detail, refusalCode === undefined ? {} : { refusalCode });

test.each([
  refused('hello: refused by peer', 'UNKNOWN_PROTOCOL'),
  refused('hello: tlsv13 alert certificate required'),
  refused('tls: sslv3 alert handshake failure'),
])('a server that gives no certificates is recognised: %s', (error) => {
  expect(causeOf(error, server)).toBe(
    '10.0.0.1:8300 gives none, which it would with auto_encrypt { allow_tls = true }',
  );
});

test.each(['ACL not found', 'token lacks a right.'])(
  '%s: the error says how to correct the token',
  (message) => {
    const denied = new RpcError('REMOTE', '', { remote: { code: 'DENIED', message } });
    expect(causeOf(denied, server)).toBe(
      `${message.replace('.', '')}. This agent asks with acl.tokens.agent, or else acl.tokens.default: ` +
        'set it in its configuration file, then send it SIGHUP or restart it.',
    );
  },
);

test('other errors of a server are reported unchanged', () => {
  const other = new RpcError('REMOTE', '', {
    remote: { code: 'INVALID', message: 'no such name' },
  });
  expect(causeOf(other, server)).toBe('no such name');
  expect(causeOf(refused('tls: self-signed certificate'), server)).toBe(
    'tls: self-signed certificate',
  );
});
