// TLS with an authority of the application's own. `TLS_FOLDER` has the files.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { createClient } from '@konsul/client';
import {
  createConnectionPool,
  createPortListener,
  createRpcServer,
  createTlsCredentials,
} from '@konsul/rpc';

const host = '127.0.0.1';
const pathOf = (name) => join(process.env.TLS_FOLDER, name);
const read = (name) => readFileSync(pathOf(name), 'utf8');

export const tlsChecks = {
  async 'rpc with TLS'() {
    const own = { certificatePem: read('certificate.pem'), privateKeyPem: read('key.pem') };
    const trusting = (file) => ({
      identity: { nodeName: 'app' },
      tls: createTlsCredentials({ ...own, authorityPem: read(file) }),
    });
    const listener = createPortListener({ host, port: 0, ...trusting('authority.pem') });
    const methods = [['whose', ({ isEncrypted, metadata }) => `${metadata.user} ${isEncrypted}`]];
    listener.handle({ protocol: 'rpc' }, createRpcServer({ methods }).accept);
    const peer = await listener.listen();
    const pools = ['authority.pem', 'other.pem'].map((file) =>
      createConnectionPool(trusting(file)),
    );
    const call = (pool) => pool.call(peer, 'whose', '', { metadata: { user: 'ann' } });
    try {
      assert.equal(String(Buffer.from(await call(pools[0]))), 'ann true');
      await assert.rejects(call(pools[1]), { code: 'HANDSHAKE_FAILED' });
    } finally {
      await Promise.all([...pools, listener].map((part) => part.close()));
    }
  },

  async 'rpc listener refuses callers without a trusted certificate'() {
    const withFiles = (certificate, key) => ({
      identity: { nodeName: 'app' },
      tls: createTlsCredentials({
        authorityPem: read('authority.pem'),
        ...(certificate && { certificatePem: read(certificate), privateKeyPem: read(key) }),
      }),
    });
    const own = withFiles('certificate.pem', 'key.pem');
    const listener = createPortListener({ host, port: 0, ...own });
    const served = [];
    const methods = [['note', ({ metadata }) => String(served.push(metadata.user))]];
    listener.handle({ protocol: 'rpc' }, createRpcServer({ methods }).accept);
    const peer = await listener.listen();
    // All callers trust the listener, so each refusal is the listener's.
    const callers = {
      trusted: own,
      'no certificate': withFiles(),
      'another authority': withFiles('other-certificate.pem', 'other-key.pem'),
    };
    try {
      for (const [user, options] of Object.entries(callers)) {
        const pool = createConnectionPool(options);
        const call = pool.call(peer, 'note', '', { metadata: { user } });
        const checked =
          options === own ? call : assert.rejects(call, { code: 'HANDSHAKE_FAILED' }, user);
        await checked.finally(() => pool.close());
      }
      assert.deepEqual(served, ['trusted']);
    } finally {
      await listener.close();
    }
  },

  async 'client with caFile'() {
    const own = { cert: read('certificate.pem'), key: read('key.pem') };
    const server = createServer(own, (_, response) => {
      response.setHeader('Content-Type', 'application/json').end('"leader"');
    });
    await once(server.listen(0, host), 'listening');
    const address = `https://${host}:${server.address().port}`;
    const clients = ['authority.pem', 'other.pem'].map((file) =>
      createClient({ agent: address, tls: { caFile: pathOf(file) } }),
    );
    try {
      assert.equal(await clients[0].call('GET /v1/status/leader'), 'leader');
      await assert.rejects(clients[1].call('GET /v1/status/leader'));
    } finally {
      await Promise.all(clients.map((client) => client.close()));
      server.close();
    }
  },
};
