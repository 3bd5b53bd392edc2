import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ProbeResult } from '../../probes/probe.js';
import { dockerEndpoint } from './docker-client.js';
import { createDockerProbe } from './docker-probe.js';

/** A frame of Docker's output: stream, three zeros, length, bytes. */
function frame(text: string, stream = 1): Buffer {
  const header = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(Buffer.byteLength(text), 4);
  return Buffer.concat([header, Buffer.from(text)]);
}

let directory: string;
let docker: Server;
let asked: unknown[] = [];
let exitCode: number | null = 0;
let output: Buffer;

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of request) chunks.push(chunk as Uint8Array);
  const body = Buffer.concat(chunks).toString();
  asked.push([`${request.method} ${request.url}`, body === '' ? undefined : JSON.parse(body)]);
  const send = (status: number, value: unknown): void =>
    void response.writeHead(status).end(JSON.stringify(value));
  if (request.url?.endsWith('/containers/web%2F1/exec')) send(201, { Id: 'e1' });
  else if (request.url?.endsWith('/exec/e1/start')) {
    // Write byte by byte: a connection may split the output anywhere.
    for (const byte of output) response.write(Uint8Array.of(byte));
    response.end();
  } else if (request.url?.endsWith('/exec/e1/json')) send(200, { ExitCode: exitCode });
  else send(404, { message: 'No such container: gone' });
}

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-docker-'));
  asked = [];
  exitCode = 0;
  output = Buffer.concat([frame('fine\n'), frame('', 1), frame('but slow', 2)]);
  docker = createServer((request, response) => void answer(request, response));
});

afterEach(async () => {
  docker.closeAllConnections();
  docker.close();
  await rm(directory, { recursive: true });
});

async function onSocket(): Promise<Record<string, string>> {
  const path = join(directory, 'docker.sock');
  docker.listen(path);
  await once(docker, 'listening');
  return { DOCKER_HOST: `unix://${path}` };
}

function look(
  env: Record<string, string>,
  { container = 'web/1', signal = new AbortController().signal } = {},
): Promise<ProbeResult> {
  const command = ['/bin/check', '-v'];
  return createDockerProbe({ container, command, outputBytesMax: 4096, env })(signal);
}

test("a program is run in the container, through Docker's unix socket", async () => {
  expect(await look(await onSocket())).toEqual({ status: 'passing', output: 'fine\nbut slow' });
  expect(asked).toEqual([
    [
      'POST /containers/web%2F1/exec',
      { AttachStdout: true, AttachStderr: true, Cmd: ['/bin/check', '-v'] },
    ],
    ['POST /exec/e1/start', { Detach: false, Tty: false }],
    ['GET /exec/e1/json', undefined],
  ]);
});

test.each([
  [1, 'warning'],
  [2, 'critical'],
  [null, 'critical'],
])('exit code %s is %s', async (code, status) => {
  exitCode = code;
  expect(await look(await onSocket())).toMatchObject({ status });
});

test("output without Docker's frames is used unchanged", async () => {
  output = Buffer.from('plain');
  expect(await look(await onSocket())).toMatchObject({ output: 'plain' });
});

test("Docker's address may have a path", async () => {
  docker.listen(0, '127.0.0.1');
  await once(docker, 'listening');
  const { port } = docker.address() as AddressInfo;
  const result = await look({ DOCKER_HOST: `tcp://127.0.0.1:${port}/proxy/` });
  expect(result).toMatchObject({ status: 'passing' });
  expect(asked[0]).toMatchObject(['POST /proxy/containers/web%2F1/exec', {}]);
});

test("an error contains Docker's message", async () => {
  await expect(look(await onSocket(), { container: 'gone' })).rejects.toThrow(
    'Docker: cannot run a program in container gone: 404 No such container: gone',
  );
  await expect(look({ DOCKER_HOST: 'unix:///no/docker.sock' })).rejects.toThrow(
    /^Docker: cannot run a program in container web\/1: .*no such file/i,
  );
  await expect(look({ DOCKER_HOST: 'ssh://a' })).rejects.toThrow(
    'DOCKER_HOST must begin with unix:///, tcp:// or https://, got ssh://a',
  );
});

test('the probe gives up when Docker does not answer in time', async () => {
  const env = await onSocket();
  docker.removeAllListeners('request');
  const controller = new AbortController();
  const looking = look(env, { signal: controller.signal });
  await once(docker, 'connection');
  controller.abort();
  await expect(looking).rejects.toThrow('Docker: cannot run');
});

test("without DOCKER_HOST the probe uses Docker's default socket", () => {
  expect(dockerEndpoint({})).toEqual({ socketPath: '/var/run/docker.sock', basePath: '' });
  expect(dockerEndpoint({ DOCKER_HOST: 'tcp://[::1]' })).toMatchObject({
    protocol: 'http:',
    hostname: '::1',
    port: 2375,
  });
});
