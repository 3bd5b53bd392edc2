import { type Disk, type Logger, seededRng, silentLogger } from '@konsul/runtime';
import { VirtualDisk } from '@konsul/simulation';
import { beforeEach, describe, expect, test } from 'vitest';
import { type KeyringOptions, openKeyrings, type PersistedKeyring } from './keyrings.js';

const [FIRST, SECOND] = [1, 2].map((byte) => Buffer.alloc(32, byte)) as [Buffer, Buffer];

let disk: VirtualDisk;
beforeEach(() => {
  disk = new VirtualDisk({ rng: seededRng(1) });
});

function open(
  config: Partial<KeyringOptions['config']>,
  logger: Logger = silentLogger,
): ReturnType<typeof openKeyrings> {
  return openKeyrings({
    config: { encryptKey: undefined, disableKeyringFile: false, isServer: true, ...config },
    dataDirectory: { path: '/data', disk: disk as Disk },
    logger,
  });
}

const keysOf = ({ keyring }: PersistedKeyring): string[] =>
  keyring?.list().map((key) => Buffer.from(key).toString('base64')) ?? [];

const encryptKey = FIRST.toString('base64');

async function write(text: string): Promise<void> {
  await disk.makeDirectory('/data/serf');
  const file = await disk.open('/data/serf/local.keyring', { create: true });
  await file.write(0, new TextEncoder().encode(text));
  await file.close();
}

describe('gossip keys', () => {
  test('are stored, so that a start without a key encrypts as before', async () => {
    for (const keyring of Object.values(await open({ encryptKey }))) await keyring.confirm();
    const { lan, wan } = await open({});
    expect([keysOf(lan), keysOf(wan)]).toEqual([[encryptKey], [encryptKey]]);
    const text = new TextDecoder().decode(await disk.readFile('/data/serf/remote.keyring'));
    expect(JSON.parse(text)).toEqual([encryptKey]);
  });

  test('that met no other member are replaced by the configured key, and are used if none is configured', async () => {
    await open({ encryptKey });
    expect(keysOf((await open({})).lan)).toEqual([encryptKey]);
    const corrected = SECOND.toString('base64');
    const { lan } = await open({ encryptKey: corrected });
    expect(keysOf(lan)).toEqual([corrected]);
    await lan.confirm();
    expect(keysOf((await open({ encryptKey })).lan)).toEqual([corrected]);
    expect(await disk.list('/data/serf')).toEqual(['local.keyring', 'remote.keyring.untried']);
  });

  test('that the cluster has changed take precedence over the configured key, and the log reports that', async () => {
    const { lan } = await open({ encryptKey });
    lan.keyring?.add(SECOND);
    lan.keyring?.use(SECOND);
    lan.keyring?.remove(FIRST);
    if (lan.keyring !== undefined) await lan.keep(lan.keyring);
    const warned: unknown[] = [];
    const logger = { ...silentLogger, warn: (_: string, fields?: object) => warned.push(fields) };
    expect(keysOf((await open({ encryptKey }, logger)).lan)).toEqual([SECOND.toString('base64')]);
    expect(warned).toEqual([{ pool: 'LAN', path: '/data/serf/local.keyring' }]);
  });

  test('are not stored if that is switched off', async () => {
    const { lan } = await open({ encryptKey, disableKeyringFile: true });
    expect(keysOf(lan)).toEqual([encryptKey]);
    expect(keysOf((await open({})).lan)).toEqual([]);
  });

  test('of a client are only those of its own datacenter', async () => {
    const { lan, wan } = await open({ encryptKey, isServer: false });
    expect([keysOf(lan), keysOf(wan)]).toEqual([[encryptKey], []]);
    expect(await disk.list('/data/serf')).toEqual(['local.keyring.untried']);
  });

  test.each([
    ['', 'is not JSON'],
    ['[]', 'holds no list of keys'],
    ['["c2hvcnQ="]', 'holds an invalid key'],
  ])(
    'that cannot be read (%j) prevent the start, because unencrypted gossip is no alternative',
    async (text, reason) => {
      await write(text);
      await expect(open({ encryptKey })).rejects.toMatchObject({
        code: 'INVALID_CONFIG',
        detail: expect.stringContaining(`keyring file "/data/serf/local.keyring" ${reason}`),
      });
    },
  );
});
