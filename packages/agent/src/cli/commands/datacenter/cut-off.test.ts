import { expect, test } from 'vitest';
import { warnOfBatches } from './cut-off.js';

/** The warnings for a promotion of `own`, which has routes to `reached`, after the loss of `hub`. */
function warningsAt(own: string, siteCount: number, reached: readonly string[] = []) {
  const sites = Array.from({ length: siteCount }, (_, at) => `site${at}`);
  const call = async () => reached.map((Datacenter) => ({ Datacenter, Route: [Datacenter] }));
  const status = { Datacenter: own, Primary: 'hub', Members: ['hub', ...sites] };
  return warnOfBatches({ call } as never, status as never);
}

test('a batched site that reaches no unbatched one is told which sites to promote', async () => {
  expect(await warningsAt('site2', 10, ['site3'])).toEqual([
    expect.stringMatching(/^site2 may lack the last 500 ms.* site0 and site1 got each write/),
  ]);
  expect(await warningsAt('site2', 10, ['site1'])).toEqual([]);
  expect(await warningsAt('site1', 10)).toEqual([]);
  expect(await warningsAt('site2', 9)).toEqual([]);
});
