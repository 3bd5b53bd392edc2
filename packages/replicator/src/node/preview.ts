import type { CommittedData } from '../core/answer-pull.js';
import {
  type Answer,
  type CatchUp,
  emptyRoleState,
  type FederationRecord,
  type ItemIndex,
  type ItemReader,
  type TakeOver,
} from '../core/index.js';
import { isSameValue } from '../core/item.js';
import { makePull } from '../core/make-pull.js';
import { readAnswer, type SentPull } from '../core/read-answer.js';

/** Maximum number of keys in each list of a preview. All keys are counted. */
const KEYS_NAMED_MAX = 1_000;

/** A count of keys, with the names of the first 1,000. */
export interface KeyList {
  readonly count: number;
  /** The first thousand keys. */
  readonly keys: readonly string[];
}

/** The changes that joining a federation would make to the data of this datacenter. */
export interface JoinPreview {
  /** Keys that exist only in the federation. */
  readonly added: KeyList;
  /**
   * Keys whose value in this datacenter would be set aside, since the federation has another one.
   */
  readonly replaced: KeyList;
  /** Keys that exist only in this datacenter and would be set aside. */
  readonly removed: KeyList;
}

type Effect = 'added' | 'replaced' | 'removed';

export interface PreviewParts {
  readonly datacenter: string;
  readonly items: ItemReader;
  readonly index: ItemIndex;
  /** The record of the federation, from its primary's answer. */
  readonly record: FederationRecord;
  /** Sends a request for data to the primary. */
  readonly ask: (sent: SentPull) => Promise<Answer>;
  /** Whether the preview names and counts a key. Default: all keys. */
  readonly isListed?: ((key: string) => boolean) | undefined;
}

/** Compares with a federation's primary as a joining datacenter does, but changes nothing. */
export async function previewJoin(parts: PreviewParts): Promise<JoinPreview> {
  const { datacenter, items, index, record } = parts;
  const data: CommittedData = {
    datacenter,
    items,
    index,
    state: { ...emptyRoleState, record },
  };
  const effects = new Map<string, Effect>();
  let progress: CatchUp | undefined;
  for (let number = 1; ; number += 1) {
    const step = { waitMs: 0, mustCompare: false, isDoubtful: false, merge: undefined };
    const sent = makePull(data, { ...step, number, progress });
    if (sent === undefined) return listed(effects, parts);
    const reading = readAnswer(data, sent, await parts.ask(sent));
    if (reading.type === 'refused') throw new Error(reading.reason);
    if (reading.type === 'go-on') progress = reading.progress;
    if (reading.type === 'level') return listed(effects, parts);
    if (reading.type !== 'take-over') continue;
    note(effects, items, reading.takeOver);
    progress = reading.takeOver.rest;
    if (progress === undefined) return listed(effects, parts);
  }
}

function note(effects: Map<string, Effect>, items: ItemReader, takeOver: TakeOver): void {
  for (const { key, value } of takeOver.items) {
    const mine = items.get(key)?.value;
    if (isSameValue(mine, value)) effects.delete(key);
    else if (value === undefined) effects.set(key, 'removed');
    else effects.set(key, mine === undefined ? 'added' : 'replaced');
  }
  for (const key of takeOver.absent) effects.set(key, 'removed');
}

function listed(
  effects: ReadonlyMap<string, Effect>,
  { isListed = () => true }: PreviewParts,
): JoinPreview {
  const keysOf = (effect: Effect): KeyList => {
    const keys = [...effects]
      .filter(([key, one]) => one === effect && isListed(key))
      .map(([key]) => key);
    return { count: keys.length, keys: keys.sort().slice(0, KEYS_NAMED_MAX) };
  };
  return { added: keysOf('added'), replaced: keysOf('replaced'), removed: keysOf('removed') };
}
