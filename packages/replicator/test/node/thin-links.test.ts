import { expect, test } from 'vitest';
import { finish } from '../../../../test/support/steps.js';
import { type Sealed, sealedCodec } from '../../src/wire/sealed-codec.js';
import { trailerOf, withTrailer } from '../../src/wire/trailer-codec.js';
import { SlowNetwork, sizeOf } from './slow-network.js';

/** Begins a transfer from dc1 to dc2. */
async function transfer(count: number, length: number, link: Partial<SlowNetwork>) {
  const network = await SlowNetwork.start(2, link);
  const value = new Uint8Array(length).fill(7);
  const writes = Array.from(
    { length: count },
    (_, at) => ({ type: 'set', key: `k${at}`, kind: 0, value }) as const,
  );
  const commits: number[] = [];
  network.storeOf('dc2').watch((keys) => keys.length > 0 && commits.push(keys.length));
  const version = await network.at('dc1').write(writes);
  const arrivesWithin = (limitMs: number) =>
    finish(network.clock, network.at('dc2').whenHeld(version, limitMs));
  return { network, commits, arrivesWithin };
}

test.each([
  { count: 4, bytesPerMs: 32, hopCount: 2 },
  { count: 4, bytesPerMs: 125, hopCount: 2 },
  { count: 2_000, bytesPerMs: 125, hopCount: 1 },
])(
  '$count values fill $hopCount links of $bytesPerMs kB/s, and are one commit',
  async ({ count, ...link }) => {
    const { network, commits, arrivesWithin } = await transfer(count, 2e6 / count, {
      ...link,
      oneWayMs: 300,
    });
    expect(await arrivesWithin((1.5 * 2e6) / link.bytesPerMs)).toBe(true);
    expect(commits).toEqual([count]);
    expect(network.longestQueueMs).toBeLessThan(1_000);
  },
);

test('one value resumes after a minute of lost answers, and both ends know the rest', async () => {
  const { network, arrivesWithin } = await transfer(1, 500_000, { bytesPerMs: 32 });
  await network.pass(10_000);
  for (const name of ['dc1', 'dc2']) {
    expect(network.at(name).status().transfers).toMatchObject([
      { bytesPerSecond: expect.closeTo(31_000, -4), bytesLeft: expect.closeTo(180_000, -5) },
    ]);
  }
  network.isLost = (from) => from === 'dc1';
  await network.pass(60_000);
  network.isLost = () => false;
  network.sent = [];
  expect(await arrivesWithin(10_000)).toBe(true);
  expect(sizeOf(network.sent)).toBeLessThan(230_000);
  expect(network.at('dc2').status().transfers).toBeUndefined();
});

test('a new leader of the source answers anew', async () => {
  const { network, arrivesWithin } = await transfer(1, 100_000, { bytesPerMs: 32 });
  await network.pass(1_000);
  network.run('dc1');
  expect(await arrivesWithin(6_000)).toBe(true);
});

test('a link that slows down causes no second copy', async () => {
  const { network, arrivesWithin } = await transfer(2, 500_000, { bytesPerMs: 500 });
  await network.pass(1_000);
  network.bytesPerMs = 32;
  expect(await arrivesWithin(20_000)).toBe(true);
  expect(sizeOf(network.sent)).toBeLessThan(1_100_000);
});

test('a bare core gets answers that its link carries in a short time', async () => {
  const { network, arrivesWithin } = await transfer(50, 10_000, {
    bytesPerMs: 32,
    bare: new Set(['dc2']),
  });
  expect(await arrivesWithin(20_000)).toBe(true);
  expect(network.longestQueueMs).toBeLessThan(1_600);
});

test('a range needs the seal of a member, and must lie within the answer', async () => {
  const { network } = await transfer(1, 100_000, { bytesPerMs: 32 });
  const { bytes } = (await network.pass(1_000)).find((one) => trailerOf(one.bytes).wanted)!;
  const [sealed, wanted] = [sealedCodec.decode(bytes) as Sealed, trailerOf(bytes).wanted!];
  const ask = (letter: Sealed, offset: number) =>
    network
      .at('dc1')
      .handle('dc2', withTrailer(sealedCodec.encode(letter), { wanted: { ...wanted, offset } }));
  expect(trailerOf(await ask(sealed, 0)).range?.data).toHaveLength(wanted.length);
  expect(await ask({ ...sealed, seals: [] }, 0)).toHaveLength(0);
  expect(await ask(sealed, 100_000)).toHaveLength(0);
});

test('a bare core gets a write of up to 256 KiB in one answer', async () => {
  const { network } = await transfer(20, 10_000, { bare: new Set(['dc2']) });
  await network.pass(1_000);
  expect(network.sent.filter(({ bytes }) => bytes.length > 10_000)).toHaveLength(1);
});

test('a bare core that lags gets all writes, in answers that end between them', async () => {
  const network = await SlowNetwork.start(2, { bare: new Set(['dc2']), bytesPerMs: 32 });
  const value = new Uint8Array(10_000);
  for (const prefix of 'abcd') {
    const keys = [...'1234567'].map((digit) => prefix + digit);
    await network.at('dc1').write(keys.map((key) => ({ type: 'set', key, kind: 0, value })));
  }
  await network.pass(12_000);
  const counts = network.sent.map(({ bytes }) => Math.floor(bytes.length / value.length));
  expect(counts.filter((count) => count > 0)).toEqual([7, 7, 7, 7]);
  expect(network.storeOf('dc2').get('d7')).toBeDefined();
});

test('a bare core that takes over as the source answers requests for ranges without items', async () => {
  const { network } = await transfer(1, 100_000, { bytesPerMs: 32 });
  const { bytes } = (await network.pass(1_000)).find((one) => trailerOf(one.bytes).wanted)!;
  const withoutTrailer = sealedCodec.encode(sealedCodec.decode(bytes) as Sealed);
  const answer = await finish(network.clock, network.at('dc1').handle('dc2', withoutTrailer));
  expect(answer.length).toBeLessThan(1_000);
});

test('a request for a range under a former claim gets nothing', async () => {
  const { network } = await transfer(1, 100_000, { bytesPerMs: 32 });
  const { bytes } = (await network.pass(1_000)).find((one) => trailerOf(one.bytes).wanted)!;
  network.isLost = () => true;
  for (const without of ['nobody', 'silent'] as const) {
    await network.at('dc2').propose({ type: 'promote', epoch: 1, without });
    await network.pass(3_000);
  }
  network.isLost = () => false;
  await network.pass(2_000);
  expect(network.storeOf('dc1').state.record?.primary).toBe('dc2');
  expect((await network.at('dc1').handle('dc2', bytes)).length).toBe(0);
});

test('the source reports no transfer after one whose last range was overtaken', async () => {
  const { network } = await transfer(1, 100_000, { bytesPerMs: 32 });
  const { bytes } = (await network.pass(1_000)).find((one) => trailerOf(one.bytes).wanted)!;
  while ((await network.at('dc1').handle('dc2', bytes)).length > 0) await network.pass(50);
  expect(network.at('dc1').status().transfers).toBeUndefined();
});
