import { Buffer } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { type IncomingMessage, request as requestHttp } from 'node:http';
import { type RequestOptions, request as requestHttps } from 'node:https';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { lookUpHost } from '@konsul/runtime/internal';

const DEFAULT_HOST = 'unix:///var/run/docker.sock';

/** The address of Docker's API, as options of an HTTP request. */
export type DockerEndpoint = RequestOptions & { readonly basePath: string };

/** A request to Docker. */
export interface DockerCall {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly body?: unknown;
  readonly signal: AbortSignal;
}

/**
 * Finds Docker in the same way as the `docker` command: by `DOCKER_HOST`, and with
 * `DOCKER_TLS_VERIFY` by the certificates in `DOCKER_CERT_PATH`.
 *
 * @throws Error that names an invalid variable.
 */
export function dockerEndpoint(env: Readonly<Record<string, string | undefined>>): DockerEndpoint {
  const host = env['DOCKER_HOST'] || DEFAULT_HOST;
  const socketPath = /^unix:\/\/(\/.+)$/.exec(host)?.[1];
  if (socketPath !== undefined) return { socketPath, basePath: '' };
  const address = host.replace(/^tcp:/, 'http:');
  if (!/^https?:\/\//.test(address) || !URL.canParse(address)) {
    throw new Error(`DOCKER_HOST must begin with unix:///, tcp:// or https://, got ${host}`);
  }
  const { protocol, hostname, port, pathname } = new URL(address);
  const hasTls = protocol === 'https:' || Boolean(env['DOCKER_TLS_VERIFY']);
  return {
    protocol: hasTls ? 'https:' : 'http:',
    hostname: hostname.replace(/^\[(.*)\]$/, '$1'),
    port: port || (hasTls ? 2376 : 2375),
    basePath: pathname.replace(/\/$/, ''),
    ...(hasTls ? certificatesIn(env['DOCKER_CERT_PATH'] || join(homedir(), '.docker')) : {}),
  };
}

/** Sends a request. Resolves as soon as the answer begins, before its body has arrived. */
export function callDocker(
  { basePath, ...endpoint }: DockerEndpoint,
  { method, path, body, signal }: DockerCall,
): Promise<IncomingMessage> {
  const text = body === undefined ? undefined : JSON.stringify(body);
  const send = endpoint.protocol === 'https:' ? requestHttps : requestHttp;
  return new Promise((resolve, reject) => {
    const outgoing = send(
      {
        ...endpoint,
        ...{ method, signal, path: basePath + path, agent: false, lookup: lookUpHost },
        headers: {
          // A Unix socket has no host name. Over TLS, this header is the name that Node verifies.
          ...(endpoint.socketPath === undefined ? {} : { Host: 'docker' }),
          ...(text === undefined
            ? {}
            : { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(text) }),
        },
      },
      resolve,
    );
    outgoing.on('error', reject);
    outgoing.end(text);
  });
}

function certificatesIn(directory: string): Pick<RequestOptions, 'ca' | 'cert' | 'key'> {
  const read = (name: string): Buffer => readFileSync(join(directory, name));
  return { ca: read('ca.pem'), cert: read('cert.pem'), key: read('key.pem') };
}
