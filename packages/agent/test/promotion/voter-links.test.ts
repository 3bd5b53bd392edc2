// The failure tolerance is measured: it counts what the remaining voters could elect.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { type Elected, VOTER, WITNESS, withElections } from './elected-federation.js';

const config = ({ datacenter }: { datacenter: string }) => (datacenter === 'dc3' ? WITNESS : VOTER);
const MISSING = [{ Between: ['dc2', 'dc3'] }];

function untilTolerance({ until, status }: Elected, count: number): Promise<void> {
  return until(async () => (await status('dc1'))?.Election?.FailureTolerance === count);
}

test.each(['wan', 'areas'] as const)(
  'a firewall between two voters ends the promise (%s)',
  (topology) =>
    withElections({ config, topology }, async (elected) => {
      const { federation, dc1, status } = elected;
      await untilTolerance(elected, 1);
      const heal = federation.world.partition([
        federation.namesIn('dc2'),
        federation.namesIn('dc3'),
      ]);
      await federation.sleep(6500);
      expect((await status('dc1'))?.Election).toMatchObject({
        FailureTolerance: 0,
        MissingLinks: MISSING,
      });
      const { Causes } = await dc1.ok<api.Explanation>('GET internal/explain/');
      expect(Causes.find(({ Cause }) => Cause === 'voters-unlinked')?.Evidence).toEqual([
        expect.stringContaining('dc2 and dc3 do not reach each other'),
      ]);
      const { GlobalData } = await dc1.ok<api.UiMap>('GET internal/ui/map');
      expect(GlobalData.Value?.MissingLinks).toEqual(MISSING);

      heal();
      await untilTolerance(elected, 1);
      expect((await status('dc1'))?.Election).not.toHaveProperty('MissingLinks');
    }),
);

test('a secondary learns of a new member without a global write', () =>
  withElections({ config }, async ({ federation, dc1, dc3, status, until }) => {
    await dc1.ask('PUT operator/federation/remove?name=dc3&epoch=1');
    await until(async () => (await status('dc3'))?.State === 'none');
    await until(async () => (await status('dc1'))?.Election === undefined);
    await federation.sleep(1000);
    expect((await status('dc2'))?.Members).toEqual(['dc1', 'dc2']);
    await dc3.ok('PUT operator/federation/join?name=dc1');
    await federation.sleep(1500);
    expect((await status('dc2'))?.Members).toEqual(['dc1', 'dc2', 'dc3']);
  }));
