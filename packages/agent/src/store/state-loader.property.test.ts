import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { tableKey } from './byte-string.js';
import { Hooks } from './hooks.js';
import { count, messageCodec, text, texts } from './message.js';
import { emptyState, type State } from './state.js';
import { StateLoader } from './state-loader.js';
import { StateTransaction } from './state-transaction.js';
import { type AnyTable, defineTable, type Table } from './table.js';

interface Book {
  readonly id: string;
  readonly shelf: string;
  readonly titles: readonly string[];
  readonly modifyIndex: number;
}

const books: Table<Book, 'shelf' | 'title'> = defineTable({
  name: 'books',
  number: 40,
  record: messageCodec<Book>({
    id: text(1),
    shelf: text(2),
    titles: texts(3),
    modifyIndex: count(4),
  }),
  key: ['id'],
  // Books compete for a title, so the order of the rows decides which one gets it.
  keys: { shelf: ['shelf', 'id'], title: ({ titles }) => titles.map((title) => tableKey(title)) },
});

const name = fc.string({ unit: fc.constantFrom(...'abcAé'), maxLength: 4 });
const book = fc.record({
  id: name,
  shelf: fc.constantFrom('', 'top', 'Top', 'tôp'),
  titles: fc.array(name, { maxLength: 3 }),
  modifyIndex: fc.nat(9),
});

function load(rows: readonly Book[]): { trees: State['trees']; stepCount: number } {
  const loader = new StateLoader();
  for (const row of rows) loader.put(books as AnyTable, row);
  const steps = loader.finish();
  for (let stepCount = 1; ; stepCount += 1) {
    const { done, value } = steps.next();
    if (done) return { trees: value, stepCount };
  }
}

function contents(trees: State['trees']): string {
  return JSON.stringify(
    Object.values(trees).map((tree) => [
      tree.name,
      tree.newestIndex(),
      Array.from(tree.entries(), ({ key, value }) => [key, value]),
    ]),
  );
}

test.prop([fc.array(book, { maxLength: 300, size: 'max' }), fc.boolean()], { numRuns: 40 })(
  'loading gives the trees of a transaction, also for unsorted rows and repeated keys',
  (rows, isSorted) => {
    if (isSorted) rows.sort((left, right) => (books.key(left) < books.key(right) ? -1 : 1));
    const transaction = new StateTransaction(emptyState({ hooks: new Hooks([]) }), 0);
    for (const row of rows) transaction.table(books).put(row);
    expect(contents(load(rows).trees)).toBe(contents(transaction.commit().state.trees));
  },
);

test.prop([fc.array(book, { maxLength: 100, size: 'max' })], { numRuns: 20 })(
  'lookups in key order find the present rows, also between two changes',
  (rows) => {
    const loader = new StateLoader();
    const present = new Map<string, Book>();
    const keys = rows.map(books.key).sort();
    for (const [at, row] of rows.entries()) {
      loader.put(books as AnyTable, row);
      present.set(books.key(row), row);
      // The last lookup of a round is just before the key that changes next.
      const nextKey = books.key(rows[at + 1] ?? row);
      const asked = [books.key(row), ...keys.filter((key) => key < nextKey)];
      const found = asked.map((key) => loader.find(books, key));
      expect(found).toEqual(asked.map((key) => present.get(key)));
    }
  },
);

test('the secondary keys of a large table are built in many steps', () => {
  const rows = Array.from({ length: 5000 }, (_, at) => ({
    id: `${at}`,
    shelf: 'top',
    titles: [],
    modifyIndex: 1,
  }));
  expect(load(rows).stepCount).toBeGreaterThan(20);
});
