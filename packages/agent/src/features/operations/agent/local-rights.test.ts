import { expect, test } from 'vitest';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { wholeValue } from '../../../kit/http/api-response.js';
import type { RouteContext } from '../../route-context.js';
import { listOwn } from './local-rights.js';

test('a long list shows the state of one moment', async () => {
  const ids = Array.from({ length: 1000 }, (_, index) => `s${index + 1000}`);
  const things = new Map(ids.map((id) => [id, id]));
  const next = async (): Promise<void> => {
    things.delete('s1999');
    things.set('a', 'a');
  };
  const request = { visible: async (items: readonly unknown[]) => items };
  const answer = await listOwn(
    { turns: { next } } as unknown as RouteContext,
    request as unknown as ApiRequest,
    {
      things,
      demandOf: (name) => ({ resource: 'service', name, access: 'read' }),
      viewOf: (name) => name,
      filter: { isActive: false, cost: 1, matches: () => true, list: (views) => views },
    },
  );
  const listed = answer.type === 'json' ? wholeValue(answer) : answer;
  expect(listed).toEqual(Object.fromEntries(ids.map((id) => [id, id])));
});
