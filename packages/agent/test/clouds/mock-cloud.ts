import { createHash, createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { findAddresses, ownMachine } from '../../src/clouds/find-addresses.js';

/** A request to a mock. */
export interface Asked {
  readonly method: string;
  readonly path: string;
  /** The parameters from the query string and from a form-encoded body. */
  readonly given: Readonly<Record<string, string>>;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/**
 * Starts a server on loopback. It sends the handler's result as text or JSON. An Error becomes
 * status 403, and undefined becomes 404.
 */
export async function mockCloud(
  answer: (asked: Asked) => unknown,
  tls?: ServerOptions,
): Promise<string> {
  const listener: RequestListener = async (request, response) => {
    const { method = '', headers } = request;
    const { pathname: path, searchParams } = new URL(request.url ?? '', 'http://mock');
    const body = await text(request);
    const isForm = headers['content-type'] === 'application/x-www-form-urlencoded';
    const given = Object.fromEntries([...searchParams, ...new URLSearchParams(isForm ? body : '')]);
    const value = await answer({ method, path, given, headers, body });
    response.statusCode = value instanceof Error ? 403 : value === undefined ? 404 : 200;
    response.end(
      value instanceof Error
        ? value.message
        : typeof value === 'string'
          ? value
          : JSON.stringify(value),
    );
  };
  const server = tls ? createTlsServer(tls, listener) : createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return `${tls ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/**
 * Runs a cloud query on a fake machine that has only these variables and files. The query's
 * requests cannot leave loopback.
 */
export function find(
  query: string,
  env: Readonly<Record<string, string>> = {},
  files: Readonly<Record<string, string>> = {},
): Promise<readonly string[]> {
  return findAddresses(query, {
    env,
    readFile: async (path) =>
      files[path] ??
      Promise.reject(Object.assign(new Error(`no file ${path}`), { code: 'ENOENT' })),
    async send(call, signal) {
      if (new URL(call.url).hostname !== '127.0.0.1') throw new Error('a test sends nothing there');
      return await ownMachine({}).send(call, signal);
    },
  });
}

/** Verifies an AWS Signature Version 4, following its public specification. */
export function isSignedBy(secret: string, { headers, body, path }: Asked): boolean {
  const form = /Credential=\w+\/(\S+), SignedHeaders=(\S+), Signature=(\w+)/;
  const [, scope = '', names = '', signature] = form.exec(headers.authorization ?? '') ?? [];
  const hash = (data: string): string => createHash('sha256').update(data).digest('hex');
  const lines = names.split(';').map((name) => `${name}:${headers[name]}\n`);
  const request = ['POST', path, '', lines.join(''), names, hash(body)].join('\n');
  const signed = ['AWS4-HMAC-SHA256', headers['x-amz-date'], scope, hash(request)].join('\n');
  const sign = (key: Buffer, data: string): Buffer =>
    createHmac('sha256', key).update(data).digest();
  return (
    [...scope.split('/'), signed].reduce(sign, Buffer.from(`AWS4${secret}`)).toString('hex') ===
    signature
  );
}

/** An answer of EC2. Each instance has a second interface, whose addresses nobody should join. */
export function instancesXml(addresses: readonly string[], nextToken = ''): string {
  const instances = addresses.map(
    (address, at) => `<item><reason/><privateIpAddress>${address}</privateIpAddress>
      <ipAddress>203.0.113.${at}</ipAddress><networkInterfaceSet><item>
      <privateIpAddress>10.9.9.9</privateIpAddress>
      <ipv6AddressesSet><item><ipv6Address>2001:db8::${at}</ipv6Address></item></ipv6AddressesSet>
      </item></networkInterfaceSet></item>`,
  );
  return `<?xml version="1.0" encoding="UTF-8"?>
    <DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/">
    <reservationSet><item><instancesSet>${instances.join('')}</instancesSet></item></reservationSet>
    ${nextToken && `<nextToken>${nextToken}</nextToken>`}</DescribeInstancesResponse>`;
}
