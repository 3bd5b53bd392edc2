import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { inFederation } from './simulated-calls.js';

test('a secondary without its primary says first that global data cannot be written', () =>
  inFederation({}, async ({ federation, dc2, until }) => {
    const explain = () => dc2.ok<api.Explanation>('GET internal/explain/dc2');
    expect(JSON.stringify(await explain())).not.toContain('cannot be written');
    federation.world.crash('dc1-server1');
    await until(async () =>
      (await explain()).Causes.some(({ Cause }) => Cause === 'global-data-at-risk'),
    );
    const { Headline, Verdicts, Causes } = await explain();
    expect(Headline).toMatch(/^dc2 works.*, but global data cannot be written$/);
    expect(Verdicts?.[0]?.Title).toMatch(/ global data cannot be written$/);
    expect(Causes.map(({ Cure }) => Cure).join()).not.toContain('set-aside');
  }));
