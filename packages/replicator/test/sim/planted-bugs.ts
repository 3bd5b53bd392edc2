import { bucketOf } from '../../src/core/digest.js';
import {
  type RoleAction,
  type RoleCommand,
  type RoleOutcome,
  type RoleState,
  reduceRole,
} from '../../src/core/index.js';
import { type Parts, soundParts } from './world.js';

/** A bug that breaks a rule, and a seed with which the simulation finds it. */
export interface PlantedBug {
  readonly name: string;
  /** The rule that the bug breaks. */
  readonly rule: number;
  readonly parts: Parts;
  /** Operations that must be frequent to reveal the bug. */
  readonly focus: Readonly<Record<string, number>>;
  /**
   * The seed of a run that reveals the bug. If that run misses it after a change of the simulation,
   * the test tries other seeds.
   */
  readonly seed: number;
}

type Change = (state: RoleState, before: RoleState, action: RoleAction) => RoleState;

/** Makes a bug that changes the state after a command. */
const after = (change: Change): Parts => ({
  ...soundParts,
  reduce(state, command, context): RoleOutcome {
    const outcome = reduceRole(state, command, context);
    if (outcome.refusal !== undefined) return outcome;
    return { ...viewOf(outcome), state: change(outcome.state, state, command.action) };
  },
});

/** Makes a bug that changes a command before it is applied; undefined drops the command. */
const before = (
  change: (action: RoleAction, state: RoleState) => RoleAction | undefined,
): Parts => ({
  ...soundParts,
  reduce(state, command, context): RoleOutcome {
    const nothing: RoleAction = { type: 'thaw', token: '' };
    const action = change(command.action, state) ?? nothing;
    return reduceRole(state, { ...command, action } satisfies RoleCommand, context);
  },
});

function viewOf(outcome: RoleOutcome): RoleOutcome {
  const { state, changes, cleared, setAside, refusal, reply, version, writeId, opened } = outcome;
  return { state, changes, cleared, setAside, refusal, reply, version, writeId, opened };
}

const isForeign = (action: RoleAction, state: RoleState): boolean =>
  action.type === 'hear' &&
  'record' in action.message &&
  state.record !== undefined &&
  !state.record.members.includes(action.message.record.primary);

export const plantedBugs: readonly PlantedBug[] = [
  {
    name: 'of equal epochs neither wins',
    rule: 1,
    seed: 10,
    focus: { promote: 6, cut: 3 },
    parts: before((action, { record }) => {
      const isTie =
        action.type === 'hear' &&
        'record' in action.message &&
        action.message.record.epoch === record?.epoch &&
        action.message.record.primary !== record.primary;
      return isTie ? undefined : action;
    }),
  },
  {
    name: 'only listed members are believed',
    rule: 2,
    seed: 1096,
    focus: { found: 3, join: 10, cut: 5, switch: 6, calm: 2 },
    parts: before((action, state) => (isForeign(action, state) ? undefined : action)),
  },
  {
    name: 'the whole pool is told the secret',
    rule: 2,
    seed: 1,
    focus: {},
    parts: { ...soundParts, withoutSecrets: (message) => message },
  },
  {
    name: 'the epoch of a forwarded write is ignored',
    rule: 4,
    seed: 27,
    focus: { switch: 3, cas: 2 },
    parts: before((action) =>
      action.type === 'write' ? { ...action, claim: undefined, id: undefined } : action,
    ),
  },
  {
    name: 'a new primary goes on in the run of the last one',
    rule: 5,
    seed: 2,
    focus: { promote: 4 },
    parts: after((state, { line }) => {
      const [last, own] = [line.at(-1), state.line.at(-1)];
      const isOpened = last !== undefined && own !== undefined && state.line.length > line.length;
      return isOpened
        ? { ...state, line: [...line.slice(0, -1), { ...own, run: last.run }] }
        : state;
    }),
  },
  {
    name: 'a cold start is like any other election',
    rule: 6,
    seed: 110,
    focus: { rollback: 6, backup: 4 },
    parts: before((action) => (action.type === 'cold-start' ? undefined : action)),
  },
  {
    name: 'a primary lists nobody who joined elsewhere',
    rule: 8,
    seed: 16,
    focus: { join: 6, switch: 6, promote: 3, found: 3 },
    parts: after((state, { record }, { type }) => {
      const isListed = type === 'hear' && state.record?.id === record?.id;
      const isNew = (state.record?.members.length ?? 0) > (record?.members.length ?? 0);
      return isListed && isNew && state.record && record && state.record.epoch === record.epoch
        ? { ...state, record: { ...state.record, members: record.members } }
        : state;
    }),
  },
  {
    name: 'who joins keeps its history',
    rule: 9,
    seed: 80,
    focus: { found: 6, join: 10, promote: 3, calm: 2 },
    parts: after((state, last, { type }) =>
      type === 'join' ? { ...state, line: last.line } : state,
    ),
  },
  {
    name: 'who is removed does not notice',
    rule: 10,
    seed: 5,
    focus: { remove: 20 },
    parts: before((action, { record }) => {
      if (action.type !== 'hear' || !('record' in action.message)) return action;
      const { id, cuts, secrets } = action.message.record;
      const isFarewell = id === record?.id && cuts > record.cuts && secrets.length === 0;
      return isFarewell ? undefined : action;
    }),
  },
  {
    name: 'forgotten tombstones leave no horizon',
    rule: 12,
    seed: 6,
    focus: { reap: 4, delete: 3 },
    parts: after((state) => ({ ...state, horizon: undefined })),
  },
  {
    name: 'a position inside one index does not name the key',
    rule: 13,
    seed: 30,
    focus: { 'delete-all': 6 },
    parts: after((state) => {
      const { catchUp } = state;
      if (catchUp === undefined) return state;
      const position = { ...catchUp.position, key: undefined };
      return { ...state, catchUp: { ...catchUp, position } };
    }),
  },
  {
    name: 'the cursor moves before everything is committed',
    rule: 14,
    seed: 21,
    focus: { promote: 4 },
    parts: after((state, _, action) => {
      if (action.type !== 'apply' || action.rest === undefined) return state;
      return { ...state, line: action.line, catchUp: undefined };
    }),
  },
  {
    name: 'a comparison misses what changed meanwhile',
    rule: 16,
    seed: 4,
    focus: { join: 3, wipe: 4 },
    parts: {
      ...soundParts,
      deliver(message) {
        if (message.type !== 'answer' || message.content.type !== 'buckets') return message;
        const { buckets } = message.content;
        const items = message.items.filter(({ key }) => buckets.includes(bucketOf(key)));
        return { ...message, items };
      },
    },
  },
  {
    name: 'an empty answer deletes everything',
    rule: 17,
    seed: 2,
    focus: {},
    parts: {
      ...soundParts,
      reduce(state, command, context): RoleOutcome {
        const { action } = command;
        const isEmpty = action.type === 'apply' && action.items.length === 0;
        if (!isEmpty) return reduceRole(state, command, context);
        const absent = [...context.items.items()].map(({ key }) => key);
        return reduceRole(state, { ...command, action: { ...action, absent } }, context);
      },
    },
  },
  {
    name: 'what the source never had is deleted without a word',
    rule: 18,
    seed: 6,
    focus: { promote: 4 },
    parts: {
      ...soundParts,
      reduce: (state, command, context) => ({
        ...viewOf(reduceRole(state, command, context)),
        setAside: [],
      }),
    },
  },
  {
    name: 'whoever compared or merged tells deletions from before',
    rule: 19,
    seed: 2,
    focus: { promote: 6, delete: 3, restore: 4, backup: 4 },
    parts: after((state, { horizon }, { type }) =>
      type === 'apply' || type === 'merge' ? { ...state, horizon } : state,
    ),
  },
  {
    name: 'a restored primary goes on at once',
    rule: 21,
    seed: 49,
    focus: { restore: 6, backup: 4 },
    parts: after((state, _, { type }) =>
      type === 'restore' ? { ...state, closed: undefined } : state,
    ),
  },
  {
    name: 'a primary that is behind its members goes on',
    rule: 22,
    seed: 14,
    focus: { rollback: 6, backup: 4, wipe: 4 },
    parts: after((state) =>
      state.closed?.reason === 'behind' ? { ...state, closed: undefined } : state,
    ),
  },
  {
    name: 'a closed datacenter merges nothing',
    rule: 24,
    seed: 5,
    focus: { restore: 6, backup: 4, wipe: 6 },
    parts: before((action) => {
      if (action.type !== 'hear' || action.message.type !== 'beat') return action;
      const { message } = action;
      return message.question === undefined
        ? action
        : { ...action, message: { ...message, seen: [] } };
    }),
  },
  {
    name: 'who merged goes on in the same epoch',
    rule: 25,
    seed: 78,
    focus: { restore: 6, backup: 4, wipe: 6 },
    parts: after((state, { record }, { type }) => {
      const run = state.line.at(-1);
      const isOpened = type === 'merge' && state.closed === undefined && run !== undefined;
      if (!isOpened || !record || !state.record) return state;
      const { epoch } = record;
      const line = [...state.line.slice(0, -1), { ...run, epoch }];
      return { ...state, line, record: { ...state.record, epoch } };
    }),
  },
  {
    name: 'a closed datacenter does not wait for the silent',
    rule: 26,
    seed: 3,
    focus: { restore: 6, backup: 4, wipe: 6, cut: 3 },
    parts: after((state) =>
      state.closed === undefined
        ? state
        : { ...state, closed: { ...state.closed, without: 'silent' } },
    ),
  },
  {
    name: 'any proof hands over',
    rule: 29,
    seed: 5,
    focus: { switch: 6, set: 2 },
    parts: before((action, { freeze, line }) => {
      const last = line.at(-1);
      if (action.type !== 'hand-over' || freeze === undefined || last === undefined) return action;
      const synced = { run: last.run, index: last.end };
      return { ...action, proof: { ...action.proof, token: freeze.token, level: synced } };
    }),
  },
];
