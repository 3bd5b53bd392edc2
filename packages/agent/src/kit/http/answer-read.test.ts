import { expect, test } from 'vitest';
import { catalogListNodes } from '../../features/data/catalog/endpoints.js';
import type { ReadAnswer } from '../../request/requester.js';
import { answerRead } from './answer-read.js';
import { ApiRequest, type ApiRequestParts } from './api-request.js';
import { json } from './api-response.js';
import type { AnswerContext } from './route.js';

test('the sender of a long answer does not wait for a reader that has stopped', async () => {
  let isEnded = false;
  const rest = {
    next: () => Promise.reject(new Error('nobody wants more')),
    return: async () => {
      isEnded = true;
      return { done: true, value: undefined } as const;
    },
  };
  const answer: ReadAnswer<readonly unknown[]> = {
    value: [{}],
    rest: { [Symbol.asyncIterator]: () => rest },
    index: 1,
    lastContactMs: 0,
    isLeaderKnown: true,
    consistency: 'leader',
  };
  const context = { requester: { read: async () => answer }, config: { maxQueryTimeMs: 1 } };
  const message = { headers: {} };
  const parts = { message, query: new URLSearchParams('peer=x'), parameters: {}, defaultToken: '' };
  const response = await answerRead(
    context as unknown as AnswerContext,
    new ApiRequest(parts as unknown as ApiRequestParts),
    {
      endpoint: catalogListNodes,
      query: { nodeMeta: {}, near: '' },
      answer: (value) => json(value),
      ofPeer: [],
    },
  );
  expect(response).toMatchObject({ type: 'json', value: [] });
  expect(isEnded).toBe(true);
});
