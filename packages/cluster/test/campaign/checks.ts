import assert from 'node:assert/strict';
import { checkLinearizability } from '@konsul/simulation';
import { TOPICS } from './workload.js';

export const label = ({ name, number, cluster }) => `${name} (process ${number}, ${cluster.name})`;
const codesOf = ({ isOutsider }) =>
  isOutsider ? /^(TIMEOUT|CLOSED|STOPPED)$/ : /^(TIMEOUT|CLOSED)$/;
const isAnswered = ({ returnedAtMs }) => returnedAtMs !== undefined;

/** All copies are the same, and the copies of processes that have ended were on the way to it. */
export function checkCopies({ processes }, running) {
  const [{ machine: last, group }] = running;
  for (const process of processes) {
    const { items, filler } = process.machine;
    const isWhole = running.includes(process);
    if (!isWhole && (process.isOutsider || process.isTurnedBack)) continue;
    const expected = isWhole
      ? [last.items, last.filler]
      : [last.items.slice(0, items.length), last.filler.slice(0, filler.length)];
    assert.ok(String([items, filler]) === String(expected), `${label(process)} has another state`);
    if (!isWhole && items.length === 0) continue;
    const groupId = process.group?.status().groupId ?? group.status().groupId;
    assert.equal(groupId, group.status().groupId, `${label(process)} is of a second group`);
  }
}

/** An answered command has run once, at the place of its answer, and a refused one never. */
export function checkCommands(calls, list) {
  const places = new Map(list.map((item, at) => [item, at]));
  assert.equal(places.size, list.length, 'a command has run twice');
  const possible = new Set();
  for (const { process, item, amount, answer, error } of calls) {
    const isTooNew = amount !== undefined && /schema would drop/.test(error?.message ?? '');
    if (error !== undefined && !isTooNew) assert.match(error.code, codesOf(process), error.message);
    if (error?.mayHaveRun !== false) possible.add(item);
    if (answer !== undefined) assert.equal(places.get(item), answer, `${item} is lost or moved`);
  }
  for (const item of list) assert.ok(possible.has(item), `${item} has run, but was refused`);
}

/** The state is the length of the list. The last list says which open commands have run, and where. */
export function checkHistory({ submits, reads }, items, endMs) {
  const writes = new Map(
    items.map((item, at) => [item, { item, output: at, returnedAtMs: endMs }]),
  );
  for (const { item, calledAtMs, returnedAtMs = endMs, error } of submits) {
    const write = writes.get(item);
    if (write === undefined || error?.mayHaveRun === false) continue;
    write.calledAtMs ??= calledAtMs;
    write.returnedAtMs = Math.min(write.returnedAtMs, returnedAtMs);
  }
  const history = [...writes.values()].map((write) => ({ ...write, input: 'add' }));
  for (const { process, error } of reads) assert.match(error?.code ?? 'TIMEOUT', codesOf(process));
  for (const { answer, calledAtMs, returnedAtMs } of reads.filter(isAnswered)) {
    const [length, item] = answer;
    assert.equal(item, items[length - 1], 'a read saw another list');
    history.push({ input: 'read', output: length, calledAtMs, returnedAtMs });
  }
  // All reads of a length come before the next command. A model that says so saves the search
  // from trying every subset of the reads that have waited for one leader.
  const readCounts = Array.from({ length: items.length + 1 }, () => 0);
  for (const { input, output } of history) if (input === 'read') readCounts[output] += 1;
  const step = ([length, readCount], input, output) => {
    if (output !== length) return undefined;
    if (input === 'read') return [length, readCount + 1];
    return readCount === readCounts[length] ? [length + 1, 0] : undefined;
  };
  const operations = history.map((one) => ({ ...one, client: 'any', key: 'list' }));
  const { type, stuckOn } = checkLinearizability(operations, { initial: [0, 0], step });
  assert.equal(type, 'linearizable', `not linearizable: ${JSON.stringify(stuckOn?.slice(0, 3))}`);
}

/** A leader that was frozen may begin its task late; the token is what makes that harmless. */
export function checkTokens({ leaderships }, wasPaused) {
  const holders = new Map();
  let highest = 0;
  for (const { process, token, atMs } of leaderships) {
    assert.equal(holders.get(token) ?? process, process, `two members have the token ${token}`);
    holders.set(token, process);
    const isRising = token >= highest || wasPaused(process, atMs - 1_000, atMs);
    assert.ok(isRising, `the token ${token} comes after ${highest}`);
    highest = Math.max(highest, token);
  }
  assert.ok(highest > 0, 'no task has run');
}

export function checkTopics({ processes }, running) {
  for (const receiver of processes) {
    const lastCounts = new Map();
    const lastGapAtMs = new Map();
    const requireGaps = (sender, endCount, limitMs = Number.POSITIVE_INFINITY) => {
      for (let count = (lastCounts.get(sender.number) ?? -1) + 1; count < endCount; count += 1) {
        const atMs = sender.publishedAtMs[count];
        if (atMs <= receiver.startMs || atMs >= limitMs) continue;
        if (lastGapAtMs.get(TOPICS[count % TOPICS.length]) >= atMs) continue;
        const message = `message ${count} of ${label(sender)}, published at ${atMs}`;
        assert.fail(`${label(receiver)} lacks ${message}, and was told of no gap`);
      }
    };
    for (const { isGap, topic, from, count, atMs } of receiver.heard) {
      if (isGap) {
        lastGapAtMs.set(topic, atMs);
        continue;
      }
      const isInOrder = count > (lastCounts.get(from) ?? -1);
      assert.ok(isInOrder, `${label(receiver)} got message ${count} of ${from} late or twice`);
      requireGaps(processes[from], count);
      lastCounts.set(from, count);
    }
    if (!running.includes(receiver)) continue;
    for (const sender of processes) {
      // A process can publish unnoticed while the receiver does not list it, if it ends before they meet.
      const limitMs = running.includes(sender)
        ? undefined
        : (receiver.givenUpAtMs.get(sender.run) ?? 0);
      requireGaps(sender, sender.publishedAtMs.length, limitMs);
    }
  }
}

/** A member whose commands or reads wait in vain says so, and none tells a person to give data up. */
export function checkProblems({ processes, submits, reads }, wasPaused) {
  for (const { process, error, timeoutMs, calledAtMs, failedAtMs } of [...submits, ...reads]) {
    if (error?.code !== 'TIMEOUT' || timeoutMs < 15_000) continue;
    if (process.isClosing || wasPaused(process, calledAtMs, failedAtMs)) continue;
    const seen = process.problems.filter(({ atMs }) => atMs >= calledAtMs && atMs <= failedAtMs);
    assert.ok(
      seen.some(({ text }) => text !== undefined),
      `${label(process)} saw no problem from ${calledAtMs} on, but: ${error.message}`,
    );
  }
  for (const process of processes) {
    // `Advice` judges these by the commands that they hold.
    if (process.isOutsider || process.isLeftByRecovery) continue;
    const advice = process.problems.find(({ text }) => /empty director/.test(text ?? ''));
    assert.equal(advice, undefined, `${label(process)} says at ${advice?.atMs}: ${advice?.text}`);
  }
}
