import type * as api from '@konsul/client/api';
import { isApiError } from '@konsul/client/fetch/internal';
import { useLayoutEffect, useState } from 'preact/hooks';
import { reasonOf } from '../data/api';
import { type Action, useAction } from '../data/once';
import { linkTo } from '../data/place';
import { leaveSaved } from '../data/unsaved';
import { hasArrived, type Step, writeOver } from './key-value';

/** The writes that a page makes to one key. */
export interface Writes {
  readonly action: Action;
  write(step: Step): Promise<void>;
  /** The last write, as long as the key holds its value. So an undo discards no later change. */
  readonly undoable: Step | undefined;
  /** The state of the last write in words; empty if there is nothing to tell. */
  readonly progress: string;
}

/**
 * Sends writes, and watches the key for their effect, because an answer can be late or lost.
 *
 * @param onDone - called when a write is accepted, and when the key shows it. `base` is the newest
 * entry that is known not to be somebody else's.
 */
export function useWrites(
  name: string,
  present: api.KvPair | undefined,
  onDone: (step: Step, base: api.KvPair | undefined) => void,
): Writes {
  const action = useAction();
  const [unseen, setUnseen] = useState<readonly Step[]>([]);
  const [last, setLast] = useState<Step>();
  const [isSeen, setSeen] = useState(false);
  const arrived = unseen.filter((step) => hasArrived(step, present)).at(-1);
  useLayoutEffect(() => {
    if (arrived === undefined) return;
    setUnseen([]);
    setLast(arrived);
    setSeen(arrived === unseen.at(-1));
    onDone(arrived, present);
  }, [arrived]);
  const write = async (step: Step): Promise<void> => {
    // A double click would send a second write, which would fail because of the first.
    if (action.isBusy) return;
    setUnseen([...unseen, step]);
    setSeen(false);
    await action.run(async () => {
      const rolloutId = await writeOver(name, step.before, step).catch(explainLostAnswer);
      setLast(step);
      onDone(step, step.before);
      // A write under some key prefixes starts a rollout. Go to the rollout's page, because a
      // rollout is undone differently from a plain write.
      if (rolloutId !== undefined) leaveSaved(linkTo('rollouts', rolloutId));
    });
  };
  const progressOf = (): string => {
    if (action.isBusy) return 'Waiting for the leader to confirm the change …';
    if (isSeen) return action.problem && 'No confirmation came, but the key shows your change.';
    const isAwaited = last !== undefined && last.before?.ModifyIndex === present?.ModifyIndex;
    return isAwaited && unseen.includes(last)
      ? 'The change was accepted, and is not visible here yet.'
      : '';
  };
  return {
    action: isSeen ? { ...action, problem: '' } : action,
    write,
    undoable: last !== undefined && hasArrived(last, present) ? last : undefined,
    progress: progressOf(),
  };
}

function explainLostAnswer(error: Error): never {
  if (!isApiError(error, 'UNREACHABLE')) throw error;
  throw new Error(`${reasonOf(error)} If the change was made, it will appear here.`);
}
