import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { RequestError } from '../../../request/request-error.js';
import type { RouteContext } from '../../route-context.js';
import type { EntryChange } from '../config-entries/commands.js';
import type { ConfigEntry } from '../config-entries/table.js';
import { editIntention } from './change-entry.js';
import { settingOf } from './commands.js';
import { intentionEdit } from './endpoints.js';
import { intentionsOf } from './model.js';

const COMMIT_MS = 10;

test.each([1, 2, 3, 4, 5])(
  '32 callers all create their intentions at a leader that takes no edits (seed %i)',
  async (seed) => {
    const clock = new VirtualClock();
    let stored: ConfigEntry | undefined;
    const requester = {
      read: async () => ({ value: stored === undefined ? [] : [stored] }),
      async write(endpoint: unknown, { entry, expectedIndex }: EntryChange) {
        if (endpoint === intentionEdit)
          throw new RequestError('INVALID', '', { reason: 'UNSUPPORTED' });
        await new Promise<void>((resolve) => clock.schedule(clock.nowMs() + COMMIT_MS, resolve));
        if (expectedIndex !== (stored?.modifyIndex ?? 0)) return false;
        stored = { ...entry, createIndex: 1, modifyIndex: expectedIndex + 1 };
        return true;
      },
    };
    const context = { requester, clock, rng: seededRng(seed) } as unknown as RouteContext;
    const results = Promise.allSettled(
      Array.from({ length: 32 }, (_, at) => {
        const parts = { action: 'allow', description: '', permissions: [], id: `${at}`, meta: {} };
        const command = settingOf({ source: `s${at}`, destination: 'db', ...parts });
        return editIntention(context, {} as ApiRequest, { command, condition: 'new' });
      }),
    );
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve));
      if (clock.nextEventMs() === undefined) break;
      clock.runNext();
    }
    expect((await results).filter(({ status }) => status === 'rejected')).toEqual([]);
    expect(stored && intentionsOf(stored)).toHaveLength(32);
  },
);
