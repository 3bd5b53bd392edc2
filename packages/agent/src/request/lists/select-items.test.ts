import { TurnQueue } from '@konsul/runtime/internal';
import { expect, test } from 'vitest';
import { kvList } from '../../features/data/kv/endpoints.js';
import type { AclPermissions } from '../access-rule.js';
import type { SharedEndpoint } from '../endpoint.js';
import { type ChunkedList, chunkList } from './chunked-list.js';
import { paceByWeight } from './pace.js';
import { EncodedParts } from './part.js';
import { type SelectOptions, selectItems } from './select-items.js';

const partWeightMax = 8000;

const pair = (key: string, length: number, byte = 0) => ({
  key,
  value: new Uint8Array(length).fill(byte),
  flags: 0n,
  session: '',
  lockIndex: 0,
  createIndex: 1,
  modifyIndex: 1,
});

/** So heavy that it ends its part. */
const heavy = (key: string, byte = 0) => pair(key, partWeightMax, byte);
/** So light that it shares a part with the next item. */
const unwanted = pair('unwanted', 0);

type Choice = Pick<SelectOptions, 'may' | 'filter'>;

async function select(items: readonly unknown[], choice: Choice, former?: ChunkedList) {
  const options = {
    endpoint: kvList as SharedEndpoint,
    encoded: new EncodedParts(0),
    partWeightMax,
    pace: paceByWeight({ turns: new TurnQueue(), partWeightMax }),
  };
  const whole = (await chunkList(items, { ...options, former: undefined })) as ChunkedList;
  const list = await selectItems(whole, {
    ...options,
    ...choice,
    former,
    selections: new WeakMap(),
  });
  return { whole, list };
}

const mayReadWanted: AclPermissions = ({ name, isPrefix }) =>
  isPrefix === true ? !unwanted.key.startsWith(name) : name !== unwanted.key;
const byFilter: Choice = {
  may: () => true,
  filter: { cost: 0, matches: (item) => item !== unwanted },
};
const byRights: Choice = {
  may: Object.assign(mayReadWanted, { isUntrusted: true }),
  filter: undefined,
};

test.each([
  ['a filter', byFilter],
  ["an untrusted caller's rights", byRights],
])('a long selection by %s keeps its content while other items come and go', async (_, choice) => {
  const first = await select([heavy('a'), unwanted, heavy('z')], choice);
  const gone = await select([heavy('a'), heavy('z')], choice, first.list);
  const back = await select([heavy('a'), unwanted, heavy('z')], choice, gone.list);
  expect(first.list).toMatchObject({ isShort: false, itemCount: 2 });
  expect(gone.list.contentId).toBe(first.list.contentId);
  expect(back.list.contentId).toBe(first.list.contentId);
  // Parts of its own would be encoded a second time, and compared again after every change.
  expect(gone.list.parts.map((part) => gone.whole.parts.indexOf(part))).toEqual([0, 1]);
});

test('a long selection has new content if an item changes and keeps its name and weight', async () => {
  const first = await select([heavy('a'), heavy('z')], byFilter);
  const changed = await select([heavy('a'), heavy('z', 1)], byFilter, first.list);
  expect(changed.list.contentId).not.toBe(first.list.contentId);
});
