import { connect } from 'node:net';
import { createPortListener, createRpcServer } from '@konsul/rpc';
import { afterEach, expect, test } from 'vitest';
import { RELEASES, ReleaseRecordings } from '../../../test/support/release-recordings.js';
import { allEndpoints } from '../src/features/registry.js';
import { requestEnvelopeCodec } from '../src/request/envelope-codec.js';

const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

/** Sends recorded bytes to a server port. @returns the requests that the port reads from them. */
async function requestsIn(dialled: Uint8Array): Promise<Uint8Array[]> {
  const bodies: Uint8Array[] = [];
  const listener = createPortListener({
    host: '127.0.0.1',
    port: 0,
    identity: { datacenter: 'dc2', nodeName: 'far' },
  });
  const server = createRpcServer({
    methods: new Map([
      [
        'konsul.request',
        async (_: unknown, body: Uint8Array) => {
          bodies.push(body);
          return new Uint8Array(0);
        },
      ],
    ]),
  });
  closers.push(() => listener.close());
  listener.handle({ protocol: 'rpc' }, (connection) => server.accept(connection));
  const { host, port } = await listener.listen();
  const socket = connect(port, host);
  socket.resume().end(dialled);
  await new Promise((resolve) => socket.once('close', resolve));
  return bodies;
}

test.each(RELEASES.slice(-1))(
  'requests of agents of %s are decoded, and encoded in the same way',
  async (release) => {
    const recordings = new ReleaseRecordings('rpc', release);
    const recorded =
      await recordings.readJson<{ protocol: string; dialled: string }[]>('connections.json.gz');
    const asked = new Set<string>();
    for (const { dialled } of recorded.filter(({ protocol }) => protocol === 'rpc')) {
      for (const body of await requestsIn(Buffer.from(dialled, 'base64'))) {
        const envelope = requestEnvelopeCodec.decode(body);
        if ('reason' in envelope) throw new Error(`a request was not read: ${envelope.reason}`);
        expect(Buffer.from(requestEnvelopeCodec.encode(envelope))).toEqual(Buffer.from(body));
        const endpoint = allEndpoints.get(envelope.endpoint);
        if (endpoint === undefined) throw new Error(`${envelope.endpoint} is not known`);
        const request = endpoint.request.decode(envelope.body);
        expect(request).not.toMatchObject({ type: 'malformed' });
        expect(Buffer.from(endpoint.request.encode(request as never))).toEqual(
          Buffer.from(envelope.body),
        );
        asked.add(envelope.endpoint);
      }
    }
    expect([...asked]).toEqual(
      expect.arrayContaining(['KVS.Apply', 'KVS.Get', 'Catalog.Register', 'Health.ServiceNodes']),
    );
  },
);
