import { expect, test } from 'vitest';
import { checkWith } from '../../../../test/support/definitions.js';
import { CERTIFICATE_CHECK_ID } from '../../data/catalog/reserved-names.js';
import { checkAgeTexts } from './check-age.js';

test("the agent's check of its certificates does not count as a check of a service", () => {
  const ofAgent = checkWith({ checkId: CERTIFICATE_CHECK_ID, type: 'ttl' });
  const own = checkWith({ checkId: 'service:web', type: 'ttl' });
  expect(checkAgeTexts([{ checks: [ofAgent] }])).toEqual([]);
  expect(checkAgeTexts([{ checks: [ofAgent, own] }])).toEqual([
    expect.stringContaining('1 check, of unknown age (service:web'),
  ]);
});
