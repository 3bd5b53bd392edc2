import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CASES } from './cases.js';
import type { Outcome } from './readers.js';
import { inScene } from './scene.js';

test('the design lists the caches that have a case, and no others', () => {
  const design = readFileSync(new URL('../../../DESIGN.md', import.meta.url), 'utf8');
  const listed = Array.from(design.matchAll(/^\| \[`(\w+)`\]/gm), ([, name]) => name);
  expect(listed).toEqual([...new Set(CASES.map(({ cache }) => cache.name))]);
});

test.for(CASES.map((one) => [one.cache.name, one.request, one] as const))(
  "%s follows its token's permissions: %s",
  ([, , one]) =>
    inScene(one, async (scene) => {
      const { reader, hits, delayMs = 0, lossDelayMs = delayMs } = one;
      const outcomeAfter = async (change: () => Promise<void>, ms: number): Promise<Outcome> => {
        const countHits = hits();
        const read = await reader(scene);
        const hitCount = countHits();
        if (scene.isAllowed) expect(hitCount, 'uses of the cache').toBeGreaterThan(0);
        await change();
        await scene.federation.sleep(ms);
        return await read();
      };
      const lose = (): Promise<Outcome> => outcomeAfter(() => scene.setAllowed(false), lossDelayMs);
      const regain = (): Promise<Outcome> => outcomeAfter(() => scene.setAllowed(true), delayMs);
      const { lost = 'hidden', deleted = 'unknown token' } = one;
      expect({
        lost: await lose(),
        regained: await regain(),
        lostAgain: await lose(),
        regainedAgain: await regain(),
        deleted: await outcomeAfter(() => scene.deleteToken(), delayMs),
      }).toEqual({ lost, regained: 'shown', lostAgain: lost, regainedAgain: 'shown', deleted });
    }),
);
