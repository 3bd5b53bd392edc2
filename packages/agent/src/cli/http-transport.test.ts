import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import type { RequestListener } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createAuthority } from '../../../../test/support/certificate-authority.js';
import { MockNetwork } from '../../test/support/mock-network.js';
import {
  createHttpTransport,
  type HttpResponse,
  type HttpTls,
  nodeHttpTransport,
} from './http-transport.js';

/** An HTTPS server that demands client certificates, like an agent with `verify_incoming`. */
let server: Server;
let host: string;
let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-transport-'));
  const authority = await createAuthority('test');
  const { certificatePem, privateKeyPem } = await authority.issue({ dnsName: 'agent' });
  server = createServer({
    cert: certificatePem,
    key: privateKeyPem,
    ca: authority.pem,
    requestCert: true,
    rejectUnauthorized: true,
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterEach(async () => {
  server.close();
  await rm(directory, { recursive: true });
});

const noFiles: HttpTls = {
  caFile: undefined,
  caPath: undefined,
  certFile: undefined,
  keyFile: undefined,
  serverName: undefined,
  isVerified: false,
};
const call = { method: 'GET', headers: {}, body: undefined } as const;

const ask = (scheme: string, files: Partial<HttpTls> = {}): Promise<HttpResponse> =>
  nodeHttpTransport({
    ...call,
    url: new URL(`${scheme}://${host}/v1/status/leader`),
    tls: { ...noFiles, ...files },
  });

test('if the agent requires a certificate, the error names the flags for it', async () => {
  await expect(ask('https')).rejects.toThrow(
    `${host} asks for a certificate; give one with -client-cert and -client-key`,
  );
});

test('plain HTTP to a TLS port leads to an error with the https address', async () => {
  await expect(ask('http')).rejects.toThrow(`if it speaks TLS, try https://${host}`);
});

async function saved(name: string, pem: string): Promise<string> {
  const path = join(directory, name);
  await writeFile(path, pem);
  return path;
}

test('a certificate that the agent refuses is named in the error', async () => {
  const foreign = await createAuthority('another');
  const { certificatePem, privateKeyPem } = await foreign.issue({ dnsName: 'cli' });
  const certFile = await saved('cli.pem', certificatePem);
  const keyFile = await saved('cli-key.pem', privateKeyPem);
  await expect(ask('https', { certFile, keyFile })).rejects.toThrow(
    `it accepts no certificate that has expired or comes from a CA that it does not trust, as ${certFile} may be`,
  );
});

test('a file with other content is named with its actual content', async () => {
  const certFile = await saved('empty.pem', '');
  await expect(ask('https', { certFile })).rejects.toThrow(
    `${certFile} cannot be used: the file is empty`,
  );
  await expect(ask('https', { caPath: directory })).rejects.toThrow(
    `no file in ${directory} holds a certificate`,
  );
});

test('a key that does not belong to the certificate is refused with the names of both files', async () => {
  const authority = await createAuthority('another');
  const one = await authority.issue({ dnsName: 'one' });
  const other = await authority.issue({ dnsName: 'other' });
  const certFile = await saved('one.pem', one.certificatePem);
  const keyFile = await saved('other-key.pem', other.privateKeyPem);
  await expect(ask('https', { certFile, keyFile })).rejects.toMatchObject({
    code: 'INVALID_USAGE',
    detail: `${certFile} and ${keyFile} cannot be used: key values mismatch`,
  });
});

test('authorities and a proxy are taken from the environment variables', async () => {
  const network = new MockNetwork();
  const authority = await createAuthority('Company Authority');
  const answer: RequestListener = ({ url }, response) => void response.end(url);
  const proxy = await network.startProxy(await network.startFar(authority, answer));
  const path = await saved('authorities.pem', authority.pem);
  const warnings: string[] = [];
  const askWith = async (env: Readonly<Record<string, string>>): Promise<string> => {
    const send = createHttpTransport(env, (text) => warnings.push(text));
    const url = new URL('https://far.example/v1/status/leader');
    const { body } = await send({ ...call, url, tls: { ...noFiles, isVerified: true } });
    return Buffer.from(body).toString();
  };
  try {
    expect(await askWith({ HTTPS_PROXY: proxy, SSL_CERT_FILE: path })).toBe('/v1/status/leader');
    const missing = join(directory, 'none.pem');
    const strange = askWith({ HTTPS_PROXY: proxy, SSL_CERT_FILE: missing });
    await expect(strange).rejects.toThrow(/certificate/);
    expect(warnings).toEqual([`no certificate could be read: ${missing}`]);
  } finally {
    await network.close();
  }
});
