import { EventEmitter } from 'node:events';
import type { TLSSocket } from 'node:tls';
import { expect, test } from 'vitest';
import { nameExpiredAuthority } from './expired-authority.js';

test('names an expired CA in the words that agents of 0.10 match', () => {
  const issuerCertificate = { subject: { CN: 'old' }, valid_to: 'Jan  1 00:00:00 2020 GMT' };
  const socket = Object.assign(new EventEmitter(), {
    getPeerCertificate: () => ({ issuerCertificate }),
  });
  nameExpiredAuthority(socket as unknown as TLSSocket, () => Date.UTC(2021, 0));
  const error = Object.assign(new Error('certificate has expired'), { code: 'CERT_HAS_EXPIRED' });
  socket.emit('secure');
  socket.emit('error', error);
  expect(error.message).toMatch(/^certificate has expired: the authority "old" was valid until/);
});
