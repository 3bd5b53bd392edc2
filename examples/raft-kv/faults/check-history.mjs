import { appendModel, checkLinearizability, registerModel } from '@konsul/simulation';

/**
 * Checks that a history is linearizable, and that no acknowledged append was lost.
 *
 * @param history operations of the keys `register-...` and `list-...`. It ends with reads of every
 *   list, made when no other operation was in progress.
 * @returns a description of each problem; empty when there is none.
 */
export function findFlaws(history) {
  const registers = history.filter(({ key }) => key.startsWith('register'));
  const lists = history.filter(({ key }) => key.startsWith('list'));
  return [
    ...describe(checkLinearizability(registers, registerModel)),
    ...describe(checkLinearizability(lists, appendModel)),
    ...[...new Set(lists.map(({ key }) => key))].flatMap((key) =>
      findLostAppends(
        key,
        lists.filter((operation) => operation.key === key),
      ),
    ),
  ];
}

function describe(result) {
  if (result.type === 'linearizable') return [];
  if (result.type === 'unknown') return [`${result.key}: the checker gave up`];
  const { key, longestOrder, stuckOn } = result;
  const next = stuckOn.map(
    ({ client, input, output }) => `${client} ${JSON.stringify({ ...input, output })}`,
  );
  const order = `after ${longestOrder.length} operations none fits: ${next.slice(0, 3).join('; ')}`;
  return [`${key} is not linearizable: ${order}`];
}

/**
 * Checks that every acknowledged append is in the final list once, in an order that agrees with the
 * times of the calls.
 */
function findLostAppends(key, operations) {
  const appends = new Map();
  for (const operation of operations) {
    if (operation.input.type === 'append') appends.set(operation.input.value, operation);
  }
  const reads = operations.filter(({ input, output }) => input.type === 'read' && output);
  const items = reads.at(-1)?.output;
  if (items === undefined) return [`${key} was not read in the end`];
  const flaws = [];
  const there = new Set(items);
  if (there.size !== items.length) flaws.push(`${key} holds an item twice`);
  for (const item of items) {
    if (!appends.has(item)) flaws.push(`${key} holds ${item}, which was refused or never appended`);
  }
  for (const [item, { returnedAtMs }] of appends) {
    const isAcknowledged = returnedAtMs !== undefined;
    if (isAcknowledged && !there.has(item)) flaws.push(`${key} has lost ${item}, acknowledged`);
  }
  // Check the order against real time, from the end of the list backwards. If one append was
  // acknowledged before another was sent, its item must come first.
  let earliestReturnMs = Number.POSITIVE_INFINITY;
  for (const item of [...items].reverse()) {
    const { calledAtMs = 0, returnedAtMs = Number.POSITIVE_INFINITY } = appends.get(item) ?? {};
    if (earliestReturnMs < calledAtMs) flaws.push(`${key} holds ${item} too early`);
    earliestReturnMs = Math.min(earliestReturnMs, returnedAtMs);
  }
  return flaws;
}
