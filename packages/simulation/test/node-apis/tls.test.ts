import { once } from 'node:events';
import http2 from 'node:http2';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import {
  createAuthority,
  type IssuedCertificate,
  selfSigned,
} from '../../../../test/support/certificate-authority.js';
import { World } from '../../src/index.js';
import { inNode, openWorld } from './open-world.js';

const DAY_MS = 86_400_000;
const [authority, stranger] = await Promise.all([createAuthority('ours'), createAuthority('ours')]);
const current = await authority.issue({ dnsName: 'b' });
const YESTERDAY = { dnsName: 'b', isExpired: true };

const identityOf = (issued: IssuedCertificate): tls.SecureContextOptions => ({
  cert: issued.certificatePem,
  key: issued.privateKeyPem,
});

function serve(world: World, issued: IssuedCertificate, options: tls.TlsOptions = {}): void {
  world.runIn('b', () =>
    tls
      .createServer({ ...identityOf(issued), ...options }, (socket) =>
        socket.on('error', String).end('hi'),
      )
      .listen(443),
  );
}

function greeting(world: World, options: tls.ConnectionOptions = {}): Promise<string> {
  return inNode(world, 'a', () => text(tls.connect(443, 'b', { ca: authority.pem, ...options })));
}

describe('certificates are checked against the clock of the node', () => {
  it('at the default start, the error names wallStartMs', async () => {
    const world = openWorld();
    serve(world, current);
    await expect(greeting(world)).rejects.toMatchObject({
      code: 'CERT_NOT_YET_VALID',
      message: expect.stringMatching(/node a shows 2020-01-01.*wallStartMs/),
    });
  });

  it('a certificate expires when the clock passes its end', async () => {
    const world = openWorld(1, { wallStartMs: Date.now() });
    serve(world, current);
    expect(await greeting(world)).toBe('hi');
    world.jumpWall('a', 6 * DAY_MS);
    await expect(greeting(world)).rejects.toMatchObject({ code: 'CERT_HAS_EXPIRED' });
  });

  it('a server drops a client whose certificate has expired on its clock, and the trace says why', async () => {
    const world = openWorld(1, { wallStartMs: Date.now() });
    serve(world, current, { ca: authority.pem, requestCert: true });
    expect(await greeting(world, identityOf(current))).toBe('hi');
    world.jumpWall('b', 6 * DAY_MS);
    expect(await greeting(world, identityOf(current)).catch(() => '')).toBe('');
    expect(world.trace.lines().join()).toContain('b: certificate has expired');
  });
});

it.each<[tls.TlsOptions, number]>([
  [{}, 7200],
  [{ sessionTimeout: 60 }, 60],
  [{ sessionTimeout: 60, maxVersion: 'TLSv1.2' }, 60],
])('with %o, a session can be resumed for %i seconds', async (options, seconds) => {
  const world = openWorld(1, { wallStartMs: Date.now() });
  serve(world, current, options);
  const connect = (session?: Buffer): tls.TLSSocket =>
    tls.connect(443, 'b', { ca: authority.pem, session });
  const [session] = await inNode(world, 'a', () => once(connect(), 'session'));
  const isResumedAt = async (atSeconds: number): Promise<boolean> => {
    await world.runAsync(atSeconds * 1000);
    const socket = world.runIn('a', () => connect(session));
    await world.complete(once(socket, 'secureConnect'));
    return socket.isSessionReused();
  };
  expect([await isResumedAt(seconds - 1), await isResumedAt(seconds + 1)]).toEqual([true, false]);
});

it('a ping of HTTP/2 measures the time of its node', async () => {
  const world = openWorld();
  world.runIn('b', () => http2.createServer().listen(1));
  const answer = await inNode(world, 'a', async () => {
    const [session] = await once(http2.connect('http://b:1'), 'connect');
    return new Promise((resolve) => session.ping((...values: unknown[]) => resolve(values)));
  });
  expect(answer).toEqual([null, 10, Buffer.alloc(8)]);
});

it.each<[string, (bytes: Buffer) => unknown]>([
  ['HTTP/2', (bytes) => http2.connect('http://b:1').request({ ':method': 'PUT' }).end(bytes)],
  ['TLS', (bytes) => tls.connect(2, 'b').write(bytes)],
  ['TCP', (bytes) => net.connect(2, 'b').write(bytes)],
])('a closed world with an unfinished write of %s is collected', async (_, send) => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  const run = async (): Promise<WeakRef<object>> => {
    const world = new World({ seed: 1, interceptsNodeApis: true });
    world.addNode('b', () => void [http2.createServer().listen(1), net.createServer().listen(2)]);
    world.addNode('a', () => void send(Buffer.alloc(5_000_000)));
    await world.runAsync(100).finally(() => world.close());
    return new WeakRef(world.trace);
  };
  const traces = [await run(), await run(), await run()];
  await expect
    .poll(() => {
      collect();
      return traces.filter((trace) => trace.deref()).length;
    })
    .toBeLessThan(2);
});

describe('a certificate that has expired only on the machine’s clock', () => {
  const earlier = (): World => openWorld(1, { wallStartMs: Date.now() - 3 * DAY_MS });

  it('is accepted, also in a resumed session', async () => {
    const world = earlier();
    serve(world, await authority.issue(YESTERDAY));
    const isResumed = await inNode(world, 'a', async () => {
      const [session] = await once(tls.connect(443, 'b', { ca: authority.pem }), 'session');
      const socket = tls.connect(443, 'b', { ca: authority.pem, session });
      await once(socket, 'secureConnect');
      return socket.isSessionReused();
    });
    expect(isResumed).toBe(true);
  });

  const withRoot = (issued: IssuedCertificate): IssuedCertificate => ({
    ...issued,
    certificatePem: `${issued.certificatePem}\n${issued.authorityPem}`,
  });

  it.each<[string, () => Promise<IssuedCertificate>]>([
    ['CERT_SIGNATURE_FAILURE', () => stranger.issue(YESTERDAY)],
    [
      'SELF_SIGNED_CERT_IN_CHAIN',
      async () => withRoot(await (await createAuthority('other')).issue(YESTERDAY)),
    ],
    [
      'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
      async () => (await createAuthority('other')).issue(YESTERDAY),
    ],
    ['DEPTH_ZERO_SELF_SIGNED_CERT', () => selfSigned(YESTERDAY)],
    ['INVALID_PURPOSE', () => authority.issue({ ...YESTERDAY, uses: ['clientAuth'] })],
    ['ERR_TLS_CERT_ALTNAME_INVALID', () => authority.issue({ ...YESTERDAY, dnsName: 'c' })],
  ])('can still fail with %s', async (code, issue) => {
    const world = earlier();
    serve(world, await issue());
    await expect(greeting(world)).rejects.toMatchObject({ code });
  });

  it('fails the run if the CAs of the context are unknown', async () => {
    const secureContext = tls.createSecureContext({ ca: authority.pem });
    const world = earlier();
    serve(world, await authority.issue(YESTERDAY));
    await expect(greeting(world, { secureContext })).rejects.toThrow(
      'context older than the world',
    );
  });
});

it('HTTP/2 has the date of its node, and repeats its trace with and without TLS', async () => {
  const wallStartMs = Date.now();
  const run = async (scheme: string): Promise<string> => {
    const world = openWorld(1, { wallStartMs });
    world.jumpWall('b', DAY_MS);
    world.runIn('b', () => {
      const server =
        scheme === 'http' ? http2.createServer() : http2.createSecureServer(identityOf(current));
      server.on('request', (request, response) => request.pipe(response)).listen(1);
    });
    const dates = await inNode(world, 'a', () => {
      const session = http2.connect(`${scheme}://b:1`, { ca: authority.pem });
      const post = async (size: number): Promise<number> => {
        const stream = session.request({ ':method': 'POST' }).end('x'.repeat(size));
        const [[{ date }]] = await Promise.all([once(stream, 'response'), text(stream)]);
        return Math.round((Date.parse(date) - wallStartMs) / DAY_MS);
      };
      return Promise.all([1, 100_000].map(post));
    });
    expect(dates).toEqual([1, 1]);
    return world.traceHash();
  };
  for (const scheme of ['http', 'https']) {
    const hashes = await Promise.all([1, 2, 3, 4].map(() => run(scheme)));
    expect(hashes).toEqual(Array(4).fill(await run(scheme)));
  }
});
