import { once } from 'node:events';
import http2 from 'node:http2';
import https from 'node:https';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';
import {
  createAuthority,
  type IssueOptions,
} from '../../../../../test/support/certificate-authority.js';
import {
  CLOSED_PORT,
  connected,
  describeError,
  errorOf,
  eventsOf,
  HOST,
  lookupOf,
  outcomeOf,
  type Programs,
  serving,
} from './support.js';

const authority = await createAuthority('conformance');
const ca = authority.pem;
async function issue(options: Partial<IssueOptions>): Promise<tls.SecureContextOptions> {
  const issued = await authority.issue({ dnsName: 'localhost', ip: HOST, ...options });
  return { cert: issued.certificatePem, key: issued.privateKeyPem };
}
const [valid, expired, early] = await Promise.all([
  issue({}),
  issue({ isExpired: true }),
  issue({ validDays: [2, 3] }),
]);

/** Runs `use` with a client of a server that echoes. */
function overTls(
  use: (client: tls.TLSSocket, server: tls.Server, port: number) => unknown,
  clientOptions: tls.ConnectionOptions = {},
  serverOptions: tls.TlsOptions = {},
): Promise<unknown> {
  const server = tls.createServer({ ...valid, ...serverOptions }, (socket) =>
    socket.on('error', String).pipe(socket),
  );
  return serving(server, async (port) => {
    const client = tls.connect({ port, host: HOST, ca, ...clientOptions }).on('error', String);
    return Promise.resolve(use(client, server, port)).finally(() => client.destroy());
  });
}

async function echoed(client: tls.TLSSocket, message = 'x'): Promise<string> {
  client.write(message);
  return String(await once(client, 'data'));
}

function overHttp2(
  answer: (stream: http2.ServerHttp2Stream) => void,
  use: (session: http2.ClientHttp2Session) => unknown,
  scheme = 'http',
): Promise<unknown> {
  const server = scheme === 'http' ? http2.createServer() : http2.createSecureServer(valid);
  server.on('stream', (stream: http2.ServerHttp2Stream) => answer(stream.on('error', String)));
  return serving(server, (port) => {
    const session = http2.connect(`${scheme}://${HOST}:${port}`, { ca }).on('error', String);
    return Promise.resolve(use(session)).finally(() => session.destroy());
  });
}

const mirror = (stream: http2.ServerHttp2Stream): void => void stream.pipe(stream);
const post = (session: http2.ClientHttp2Session, body: string): http2.ClientHttp2Stream =>
  session.request({ ':method': 'POST' }).end(body);

export const tlsPrograms: Programs = {
  'the events of a connection': () =>
    overTls((client) => {
      client.on('data', () => client.end()).write('x');
      return eventsOf(client, 'connect secureConnect data end');
    }),
  'the properties of a connection': () =>
    overTls(async (client, server) => {
      const [[accepted]] = await Promise.all([once(server, 'secureConnection'), echoed(client)]);
      const { authorized, remoteAddress, localPort } = client;
      const { subject } = client.getPeerCertificate();
      return [authorized, remoteAddress, accepted.remotePort === localPort, { ...subject }];
    }),
  'version 1.2': () =>
    overTls(async (client) => [await echoed(client), client.getProtocol()], {
      maxVersion: 'TLSv1.2',
    }),
  'no common version': () => overTls(errorOf, { maxVersion: 'TLSv1.2' }, { minVersion: 'TLSv1.3' }),
  'an unknown CA': () => overTls(errorOf, { ca: undefined }),
  'another name': () => overTls(errorOf, { servername: 'other.invalid' }),
  'an expired certificate': () => overTls(errorOf, {}, expired),
  'a certificate that is not yet valid': () => overTls(errorOf, {}, early),
  'rejectUnauthorized: false': () =>
    overTls(
      async (client) => [await echoed(client), client.authorized, client.authorizationError],
      { rejectUnauthorized: false },
      expired,
    ),
  'the certificates of clients': () =>
    Promise.all(
      [valid, expired, {}].map((identity) =>
        overTls(
          async (_, server) => (await once(server, 'secureConnection'))[0].authorizationError,
          identity,
          { ca, requestCert: true, rejectUnauthorized: false },
        ),
      ),
    ),
  'ALPN and SNI': () =>
    overTls(
      async (_, server) => {
        const [{ alpnProtocol, servername }] = await once(server, 'secureConnection');
        return [alpnProtocol, servername];
      },
      { ALPNProtocols: ['a', 'b'], servername: 'localhost' },
      {
        ...expired,
        ALPNProtocols: ['b'],
        SNICallback: (_, done) => done(null, tls.createSecureContext(valid)),
      },
    ),
  'a resumed session': () =>
    overTls(async (client, _, port) => {
      const [session] = await once(client, 'session');
      const second = tls.connect({ port, host: HOST, ca, session });
      const result = [await echoed(second), second.isSessionReused(), second.authorized];
      second.destroy();
      return result;
    }),
  'a resumed session keeps the result of its own handshake': () =>
    overTls(
      async (client, _, port) => {
        const [session] = await once(client, 'session');
        const options = { port, host: HOST, rejectUnauthorized: false };
        await echoed(tls.connect({ ...options, ca }).on('error', String));
        const resumed = tls.connect({ ...options, session }).on('error', String);
        return [await echoed(resumed), resumed.isSessionReused(), resumed.authorized];
      },
      { ca: undefined, rejectUnauthorized: false },
    ),
  'the second address of a name': () =>
    overTls((client) => echoed(client), { host: 'localhost', lookup: lookupOf('::1', HOST) }),
  'a refused connection': () => errorOf(tls.connect(CLOSED_PORT, HOST)),
  'a hang-up in the handshake': () =>
    serving(
      net.createServer((socket) => socket.resume().end()),
      (port) => errorOf(tls.connect(port, HOST)),
    ),
  'a reset': () =>
    overTls(async (client, server) => {
      const [[plain]] = await Promise.all([once(server, 'connection'), echoed(client)]);
      plain.resetAndDestroy();
      return errorOf(client);
    }),
  handshakeTimeout: () => {
    const server = tls.createServer({ ...valid, handshakeTimeout: 5 });
    return serving(server, async (port) => {
      net.connect(port, HOST).on('error', String);
      return describeError((await once(server, 'tlsClientError'))[0]);
    });
  },
  'TLS on an open connection': () =>
    connected(async (socket, accepted) => {
      socket.write('STARTTLS');
      await once(accepted, 'data');
      new tls.TLSSocket(accepted, { isServer: true, ...valid }).on('error', String).end('secret');
      return text(tls.connect({ socket, ca, host: HOST }));
    }),
  'a large body over HTTPS': () =>
    serving(
      https.createServer(valid, (request, response) => request.pipe(response)),
      async (port) => {
        const request = https.request({ host: HOST, port, ca, method: 'PUT' }).end('x'.repeat(1e6));
        return (await text((await once(request, 'response'))[0])).length;
      },
    ),
  'fetch checks a certificate': () =>
    serving(https.createServer(valid), (port) => outcomeOf(() => fetch(`https://${HOST}:${port}`))),
  'HTTP/2: headers and a large body': () =>
    overHttp2(mirror, async (session) => {
      const stream = post(session, 'x'.repeat(500_000));
      const [headers] = await once(stream, 'response');
      const ageMs = Date.now() - Date.parse(headers.date);
      return [Object.keys(headers), Math.abs(ageMs) < 600_000, (await text(stream)).length];
    }),
  'HTTP/2: several streams over TLS': () =>
    overHttp2(
      mirror,
      (session) => Promise.all([...'abc'].map((one) => text(post(session, one)))),
      'https',
    ),
  'HTTP/2: trailers': () =>
    overHttp2(
      (stream) => {
        stream.respond({}, { waitForTrailers: true });
        stream.on('wantTrailers', () => stream.sendTrailers({ status: '0' })).end();
      },
      async (session) => (await once(session.request().resume(), 'trailers'))[0].status,
    ),
  'HTTP/2: a refused stream': () =>
    overHttp2(
      (stream) => stream.close(http2.constants.NGHTTP2_REFUSED_STREAM),
      (session) => errorOf(session.request()),
    ),
  'HTTP/2: a ping, a timeout and a graceful close': () =>
    overHttp2(mirror, async (session) => {
      await once(session, 'connect');
      const answer = await new Promise((resolve) =>
        session.ping(Buffer.from('12345678'), (_, __, payload) => resolve(String(payload))),
      );
      await new Promise<void>((resolve) => session.setTimeout(5, resolve));
      await new Promise<void>((resolve) => session.close(resolve));
      return answer;
    }),
};
