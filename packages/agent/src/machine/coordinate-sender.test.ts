import { seededRng, silentLogger } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { LocalRig } from '../../test/local/local-rig.js';
import { RequestError } from '../request/request-error.js';
import { createCoordinateSender } from './coordinate-sender.js';

const position = { vector: [0, 0, 0, 0, 0, 0, 0, 0], error: 1.5, adjustment: 0, height: 1e-5 };

/** The number of coordinate updates that an agent sends in an hour, in a cluster of this size. */
async function sentCount(clusterSize: number, isKnown = true): Promise<number> {
  const rig = new LocalRig();
  rig.requester.failure = () => new RequestError('NO_LEADER', 'No cluster leader');
  const sender = createCoordinateSender({
    nodeName: 'n1',
    segment: 'alpha',
    position: () => (isKnown ? position : undefined),
    clusterSize: () => clusterSize,
    requester: rig.requester,
    token: () => 'secret',
    clock: rig.clock,
    rng: seededRng(1),
    logger: silentLogger,
  });
  sender.start();
  await rig.pass(3_600_000);
  sender.stop();
  const count = rig.requester.writes.length;
  await rig.pass(3_600_000);
  expect(rig.requester.writes.length).toBe(count);
  if (count > 0) {
    expect(rig.requester.writes[0]).toEqual({
      request: {
        type: 'coordinates',
        coordinates: [{ node: 'n1', segment: 'alpha', position }],
      },
      token: 'secret',
    });
  }
  return count;
}

test('a coordinate is sent every 15 to 30 s, less often in a large cluster, even after failures', async () => {
  const small = await sentCount(3);
  expect(small).toBeGreaterThanOrEqual(120);
  expect(small).toBeLessThanOrEqual(240);
  const large = await sentCount(6400);
  expect(large).toBeGreaterThanOrEqual(18);
  expect(large).toBeLessThanOrEqual(36);
});

test('nothing is sent while the coordinate is unknown', async () => {
  expect(await sentCount(3, false)).toBe(0);
});
