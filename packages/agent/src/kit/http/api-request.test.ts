import { expect, test } from 'vitest';
import { RequestError } from '../../request/request-error.js';
import { ApiRequest, type ApiRequestParts } from './api-request.js';

test('a datacenter is left out once, also if its link changes during the request', () => {
  const request = new ApiRequest({ query: new URLSearchParams() } as ApiRequestParts);
  const reachable = new RequestError('INVALID', 'a tenant', { reason: 'TENANT' });
  const down = new RequestError('DATACENTER_UNREACHABLE', 'down', { reason: 'TENANT' });
  for (const error of [down, reachable]) request.leaveOut('other', error);
  for (const error of [reachable, down]) request.leaveOut('acme', error);
  expect(request.answerHeaders).toEqual({
    'X-Konsul-Left-Out': 'acme;tenant;unreachable, other;tenant',
  });
});
