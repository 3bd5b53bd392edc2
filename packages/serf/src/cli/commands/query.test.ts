import { expect, test } from 'vitest';
import type { IpcClient } from '../../ipc/ipc-client.js';
import type { IpcQueryRequest } from '../../ipc/ipc-request.js';
import type { IpcRecord } from '../../ipc/ipc-response.js';
import { runQuery } from './query.js';

test('answers without a name, which an agent may send at the end of a query, are left out', async () => {
  const reported: readonly IpcRecord[] = [
    { type: 'ack', from: 'a' },
    { type: 'ack', from: '' },
    { type: 'response', from: '', payload: new Uint8Array(0) },
    { type: 'done' },
  ];
  const client = {
    closed: new Promise<void>(() => undefined),
    open: async (_request: unknown, onRecord: (record: IpcRecord) => void) => {
      for (const record of reported) onRecord(record);
    },
  };
  const seen: IpcRecord[] = [];
  await runQuery(client as unknown as IpcClient, {} as IpcQueryRequest, {
    onStart: () => undefined,
    onRecord: (record) => seen.push(record),
  });
  expect(seen).toEqual([{ type: 'ack', from: 'a' }]);
});

test('the command fails if the agent stops before the end of the query', async () => {
  const client = { closed: Promise.resolve(), open: async () => undefined };
  const asking = runQuery(client as unknown as IpcClient, {} as IpcQueryRequest, {
    onStart: () => undefined,
    onRecord: () => undefined,
  });
  await expect(asking).rejects.toThrow('[AGENT_CLOSED] The agent has gone before the query ended.');
});
