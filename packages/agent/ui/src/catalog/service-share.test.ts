import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { healthTextOf } from './service-share';

const Detail = '3 instances without an agent stayed critical, and are hidden.';

test.each([
  ['passing', 2, '2 of 2 working, 3 hidden'],
  ['warning', 1, `1 of 2 working. ${Detail}`],
])('a service with the status %s names its hidden instances once', (Status, usable, text) => {
  const counts = { InstanceCount: 2, InstancesUsable: usable, InstancesHidden: 3 };
  const service = { ...counts, Verdict: { Status, Title: '', Detail } } as api.UiService;
  expect(healthTextOf(service)).toBe(text);
});
