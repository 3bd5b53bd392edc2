import { describe, expect, it } from 'vitest';
import { Filling } from './filling.js';
import { RaftLog } from './log.js';
import type { AppendResponse, HeartbeatResponse } from './message.js';
import { Outbox } from './outbox.js';
import { TermRuns } from './term-runs.js';

const hardState = { term: 2, votedFor: undefined, commitIndex: 0 };

/** Creates an outbox in which the disk write of a new term is in progress. */
function writing(): { outbox: Outbox; log: RaftLog } {
  const outbox = new Outbox({ ...hardState, term: 1 });
  const log = new RaftLog(new TermRuns({ index: 0, term: 0 }, [], 0));
  outbox.noteHardStateChanged(2);
  outbox.persist({ hardState, log, filling: new Filling(log), nowMs: 0 }, false);
  outbox.takeEffects();
  return { outbox, log };
}

function heartbeatResponse(round: number): HeartbeatResponse {
  return { type: 'heartbeat-response', from: 'b', to: 'a', term: 2, session: 1, round };
}

function acknowledgement(index: number): AppendResponse {
  const fields = { session: 1, round: index, isAccepted: true, index, hintIndex: 0, hintTerm: 0 };
  return { type: 'append-response', from: 'b', to: 'a', term: 2, ...fields };
}

describe('messages that wait for the disk', () => {
  it('leave in order once the data is durable', () => {
    const { outbox } = writing();
    for (const round of [1, 2, 3]) outbox.sendAfter(outbox.position, heartbeatResponse(round));
    expect(outbox.takeEffects()).toEqual([]);
    outbox.completePersist(1);
    expect(outbox.takeEffects()).toEqual(
      [1, 2, 3].map((round) => ({ type: 'send', message: heartbeatResponse(round) })),
    );
  });

  it('are limited in number, however long the disk takes', () => {
    const { outbox } = writing();
    for (let round = 1; round <= 100_000; round += 1) {
      outbox.sendAfter(outbox.position, heartbeatResponse(round));
    }
    expect(outbox.heldCount).toBeLessThan(20_000);
  });

  it('contain a single acknowledgement of the highest index for each write', () => {
    const { outbox } = writing();
    for (let index = 1; index <= 50; index += 1) {
      outbox.noteEntriesChanged();
      outbox.sendAfter(outbox.position, acknowledgement(index));
    }
    expect(outbox.heldCount).toBe(1);
    outbox.completePersist(1);
    expect(outbox.takeEffects()).toEqual([]);
  });

  it('do not acknowledge an index early because a lower one was acknowledged later (R20)', () => {
    const { outbox } = writing();
    const earlierPosition = outbox.position;
    outbox.noteEntriesChanged();
    outbox.sendAfter(outbox.position, acknowledgement(7));
    outbox.sendAfter(earlierPosition, acknowledgement(6));
    outbox.completePersist(1);
    const said = outbox.takeEffects();
    expect(said).not.toContainEqual({ type: 'send', message: acknowledgement(7) });
  });

  it('are dropped if they belong to an earlier term', () => {
    const { outbox } = writing();
    outbox.sendAfter(outbox.position, heartbeatResponse(1));
    outbox.noteHardStateChanged(3);
    expect(outbox.heldCount).toBe(0);
  });
});
