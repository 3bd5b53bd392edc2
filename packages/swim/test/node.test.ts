import { createTcpTransport, formatEndpoint } from '@konsul/runtime/internal';
import { afterEach, describe, expect, test } from 'vitest';
import { freeEndpoint } from '../../../test/support/free-port.js';
import {
  createSwim,
  isSwimError,
  Keyring,
  type Swim,
  SwimError,
  type SwimOptions,
} from '../src/index.js';

const running: Swim[] = [];

async function started(name: string, options: Partial<SwimOptions> = {}): Promise<Swim> {
  const swim = createSwim({
    name,
    profile: 'local',
    bind: { host: '127.0.0.1', port: 0 },
    ...options,
  });
  await swim.start();
  running.push(swim);
  return swim;
}

function addressOf(swim: Swim): string {
  const { host, port } = swim.localMember();
  return `${host}:${port}`;
}

function next(swim: Swim, event: 'member-joined' | 'member-left', name: string): Promise<void> {
  return new Promise((resolve) => {
    swim.on(event, (member) => {
      if (member.name === name) resolve();
    });
  });
}

afterEach(async () => {
  await Promise.all(running.splice(0).map((swim) => swim.stop()));
});

describe('members over UDP and TCP', () => {
  test('join, see each other, exchange messages, and leave', async () => {
    const keyring = (): Keyring => new Keyring([new Uint8Array(16).fill(7)]);
    const a = await started('a', { wire: { keyring: keyring(), label: 'test' } });
    const b = await started('b', {
      wire: { keyring: keyring(), label: 'test' },
      meta: Uint8Array.of(1, 2),
    });
    const seen = next(a, 'member-joined', 'b');
    expect(await b.join([addressOf(a)])).toMatchObject({ contactedCount: 1, failures: [] });
    await seen;
    expect(
      a
        .members()
        .map(({ name }) => name)
        .sort(),
    ).toEqual(['a', 'b']);
    expect(
      b
        .members()
        .map(({ name }) => name)
        .sort(),
    ).toEqual(['a', 'b']);
    expect([...(a.member('b')?.meta ?? [])]).toEqual([1, 2]);

    const payloads: string[] = [];
    const heardTwo = new Promise<void>((resolve) => {
      a.on('user-message', (payload) => {
        payloads.push(new TextDecoder().decode(payload));
        if (payloads.length === 3) resolve();
      });
    });
    await b.sendReliable('a', new TextEncoder().encode('stream'));
    b.send('a', new TextEncoder().encode('datagram'));
    b.broadcast(new TextEncoder().encode('gossip'), 'news');
    await heardTwo;
    expect(payloads.slice(0, 3).sort()).toEqual(['datagram', 'gossip', 'stream']);
    expect(await b.ping('a')).toBeGreaterThanOrEqual(0);

    const left = next(a, 'member-left', 'b');
    await b.leave();
    await left;
    expect(a.members().map(({ name }) => name)).toEqual(['a']);
    expect(a.member('b')?.state).toBe('left');
    await expect(b.join([addressOf(a)])).rejects.toMatchObject({ code: 'NOT_RUNNING' });
  });

  test('a join without any answer gives the reason for each peer', async () => {
    const a = await started('a');
    const failed = a.join(['127.0.0.1:1']);
    await expect(failed).rejects.toBeInstanceOf(SwimError);
    await expect(failed).rejects.toMatchObject({
      code: 'JOIN_FAILED',
      detail: expect.stringMatching(/^no peer agreed: 127\.0\.0\.1:1: ./),
      joinFailures: [{ peer: { host: '127.0.0.1', port: 1 } }],
    });
    await expect(failed).rejects.toThrow('127.0.0.1:1');
  });

  test('host names are resolved to all their addresses', async () => {
    const a = await started('a');
    const { port } = a.localMember();
    const b = await started('b', { lookup: () => Promise.resolve(['127.0.0.1', '127.0.0.1']) });
    expect(await b.join([`a/cluster.example:${port}`])).toMatchObject({ contactedCount: 2 });
  });

  test('one host name that cannot be resolved does not prevent the other joins', async () => {
    const a = await started('a');
    const b = await started('b', { lookup: () => Promise.reject(new Error('no such host')) });
    const joined = await b.join(['nowhere.example', addressOf(a)]);
    expect(joined).toMatchObject({
      contactedCount: 1,
      failures: [
        {
          peer: { host: 'nowhere.example' },
          reason: 'unreachable',
          detail: 'nowhere.example does not resolve',
        },
      ],
    });
  });

  test('a join that fails also names the hosts that cannot be resolved', async () => {
    const b = await started('b', { lookup: () => Promise.reject(new Error('no such host')) });
    const address = formatEndpoint(await freeEndpoint());
    await expect(b.join(['nowhere.example:1', address])).rejects.toMatchObject({
      message: expect.stringContaining('nowhere.example:1: nowhere.example does not resolve; '),
      joinFailures: [{ peer: { host: 'nowhere.example', port: 1 } }, { reason: 'refused' }],
    });
  });

  test('the error of a failed join says what to check', async () => {
    const a = await started('a');
    const keyring = new Keyring([new Uint8Array(16)]);
    const locked = await started('locked', { wire: { keyring } });
    const apart = await started('apart', { wire: { label: 'other' } });
    await expect(locked.join([addressOf(a)])).rejects.toThrow('have both sides the same key?');
    await expect(apart.join([addressOf(a)])).rejects.toThrow('and its label the same?');
    const url = `http://${addressOf(a)}`;
    await expect(apart.join([url])).rejects.toThrow(`"${url}" is not a host with a port`);
  });

  test('a member bound by a host name announces the resolved address', async () => {
    const a = await started('a', { bind: { host: 'localhost', port: 0 } });
    expect(['127.0.0.1', '::1']).toContain(a.localMember().host);
    const b = await started('b', { bind: { host: a.localMember().host, port: 0 } });
    const { port } = b.localMember();
    const heard = new Promise((resolve) => a.on('user-message', (_, { port: by }) => resolve(by)));
    await b.join([formatEndpoint(a.localMember())]);
    b.send('a', new Uint8Array(1));
    expect(await heard).toBe(port);
  });

  test('a second leave waits for the first one', async () => {
    const a = await started('a');
    await Promise.all([a.leave(), a.leave()]);
    await a.leave();
    expect(a.localMember().state).toBe('left');
  });

  test('a join with only unresolvable names and invalid addresses is refused', async () => {
    const a = await started('a', { lookup: () => Promise.reject(new Error('no such host')) });
    await expect(a.join(['nowhere.example'])).rejects.toMatchObject({ code: 'INVALID_ADDRESS' });
    await expect(a.join(['a b'])).rejects.toMatchObject({ code: 'INVALID_ADDRESS' });
  });

  test('a single address in place of a list is refused', async () => {
    const a = await started('a');
    const peers = '127.0.0.1:80' as unknown as readonly string[];
    await expect(a.join(peers)).rejects.toMatchObject({
      code: 'INVALID_ADDRESS',
      message: '[INVALID_ADDRESS] peers must be a list of strings; it is "127.0.0.1:80"',
    });
  });

  test('calls are refused while the member is not running', async () => {
    const idle = createSwim({ name: 'idle', wire: { label: '' } });
    expect(() => idle.localMember()).toThrow('[NOT_RUNNING]');
    await expect(idle.join(['127.0.0.1'])).rejects.toMatchObject({ code: 'NOT_RUNNING' });
    const payload = new Uint8Array(1);
    expect(() => idle.send('a', payload)).toThrow('[NOT_RUNNING]');
    await expect(idle.sendReliable('a', payload)).rejects.toMatchObject({ code: 'NOT_RUNNING' });
    await expect(idle.ping('a')).rejects.toMatchObject({ code: 'NOT_RUNNING' });
    await idle.stop();
    const a = await started('a');
    await expect(a.start()).rejects.toThrow(/^\[ALREADY_STARTED\].*make a new one$/);
    expect(() => a.send('nobody', new Uint8Array(1))).toThrow('[UNKNOWN_MEMBER]');
    await expect(a.updateMeta(new Uint8Array(513))).rejects.toMatchObject({ code: 'TOO_LARGE' });
    await a.updateMeta(new Uint8Array(512));
    expect(a.localMember().meta.length).toBe(512);
    await a.stop();
    await expect(a.leave()).rejects.toMatchObject({ code: 'NOT_RUNNING' });
  });

  test.each([
    ['a host name', { advertise: { host: 'name.example', port: 0 } }, 'INVALID_ADDRESS'],
    ['every address', { advertise: { host: '0.0.0.0', port: 0 } }, 'INVALID_ADDRESS'],
    ['a group of machines', { advertise: { host: 'ff02::1', port: 0 } }, 'INVALID_ADDRESS'],
    ['no port', { advertise: { host: '127.0.0.1', port: 70_000 } }, 'INVALID_ADDRESS'],
    ['a place not allowed', { tuning: { allowedCidrs: ['10.0.0.0/8'] } }, 'INVALID_CONFIG'],
    ['what the delegate refuses', { delegate: { vetoAlive: () => 'no' } }, 'INVALID_CONFIG'],
  ])('a member that would announce %s does not start', async (_, options, code) => {
    const swim = createSwim({ name: 'a', bind: { host: '127.0.0.1', port: 0 }, ...options });
    await expect(swim.start()).rejects.toMatchObject({ code });
    await expect(swim.join(['127.0.0.1'])).rejects.toMatchObject({ code: 'NOT_RUNNING' });
  });

  test('a delegate may be an instance of a class with inherited methods', () => {
    class Listener {
      onMemberEvent(): void {}
    }
    expect(() =>
      createSwim({ name: 'a', delegate: new Listener(), wire: { label: '' } }),
    ).not.toThrow();
  });

  test('metadata above the limit is refused before anything is started', () => {
    expect(() => createSwim({ name: 'a', meta: new Uint8Array(513) })).toThrow(
      '[INVALID_CONFIG] meta must have at most 512 bytes; it has 513',
    );
  });

  test.each<[object | undefined, string]>([
    [undefined, 'options must be an object; it is undefined'],
    [{}, 'name must be a string of 1 to 255 bytes; it is undefined'],
    [{ name: 'a', profil: 'lan' }, 'there is no option profil; did you mean profile?'],
    [{ name: 'a', transport: { listen: () => undefined } }, 'there is no option transport.listen'],
    [
      { name: 'a', transport: { datagrams: { listen: () => undefined } } },
      'transport.datagrams must have the methods listen, send, close; send is missing',
    ],
    [{ name: 'a', meta: 'text' }, 'meta must be a Uint8Array; it is "text"'],
    [{ name: 'a', bind: '127.0.0.1:7946' }, 'bind must be an object; it is "127.0.0.1:7946"'],
    [
      { name: 'a', wire: { lable: 'x' } },
      'there is no option wire.lable; did you mean wire.label?',
    ],
    [
      { name: 'a', wire: { tls: true } },
      'there is no option wire.tls; there are label, skipInboundLabelCheck, keyring, encryptionVersion',
    ],
    [
      { name: 'a', wire: { keyring: new Uint8Array(15) } },
      'wire.keyring must be a Keyring, a key or a list of keys; key must be 16, 24 or 32 bytes long, not 15',
    ],
    [
      { name: 'a', keyring: new Keyring() },
      'there is no option keyring; did you mean wire.keyring?',
    ],
    [{ name: 'a', probeIntervalMs: 5 }, 'did you mean tuning.probeIntervalMs?'],
    [
      { name: 'a', wire: { limits: { packetDepth: 1 } } },
      'there is no option limits.packetDepth; did you mean limits.packetDepthMax?',
    ],
    [{ name: 'a', tuning: { probeInterval: 5 } }, 'did you mean probeIntervalMs?'],
    [
      { name: 'a', tuning: { keyring: new Keyring() } },
      'there is no option tuning.keyring; did you mean wire.keyring?',
    ],
    [{ name: 'a', tuning: { name: 'b' } }, 'there is no option tuning.name; did you mean name?'],
  ])('options of a wrong shape are refused by name: %o', (options, message) => {
    const create = () => createSwim(options as SwimOptions);
    expect(create).toThrow('[INVALID_CONFIG]');
    expect(create).toThrow(message);
  });

  test('a stop during the start leaves no open port', async () => {
    const bind = await freeEndpoint();
    const swim = createSwim({ name: 'a', bind });
    const starting = swim.start();
    await swim.stop();
    await expect(starting).rejects.toMatchObject({ code: 'NOT_RUNNING' });
    await expect(
      createTcpTransport({ host: '127.0.0.1', port: 0 }).connect(bind, { timeoutMs: 60_000 }),
    ).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  });

  test('a broadcast that is too long for a packet is refused', async () => {
    const a = await started('a', { wire: { label: 'test' } });
    const bytesMax = 1_400 - 2 - 2 - 1 - 'xxtest'.length;
    a.broadcast(new Uint8Array(bytesMax));
    expect(() => a.broadcast(new Uint8Array(bytesMax + 1))).toThrow('[TOO_LARGE]');
  });

  test('errors are recognised by name and code, even from another copy of the package', () => {
    const error = new SwimError('TIMEOUT', 'late');
    expect([isSwimError(error), isSwimError(error, 'TIMEOUT')]).toEqual([true, true]);
    expect([isSwimError(error, 'TOO_LARGE'), isSwimError(new Error('late'))]).toEqual([
      false,
      false,
    ]);
    const foreign = Object.assign(new Error('late'), { name: 'SwimError', code: 'TIMEOUT' });
    expect(isSwimError(foreign, 'TIMEOUT')).toBe(true);
  });
});
