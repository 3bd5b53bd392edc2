import assert from 'node:assert/strict';
import { checkLinearizability } from '@konsul/simulation';

/** Clocks of the simulated machines may run a tenth too fast. */
const FAST_CLOCK = 0.9;
/** Each election may lose the duration of a message and of a commit. */
const LATE_MS = 1_000;

const isAnswered = ({ returnedAtMs }) => returnedAtMs !== undefined;
const mayHaveRun = ({ error }) => error?.mayHaveRun !== false;

const REGISTER = {
  initial: null,
  step(state, { type, value }, output) {
    const [next, due] = {
      get: [state, state],
      set: [value, true],
      setIfAbsent: [state ?? value, state === null],
      delete: [null, state !== null],
      swap: [value, state],
    }[type];
    return output === undefined || output === due ? next : undefined;
  },
};

/**
 * @param last - the maps and the queue as a member reads them at the end.
 * @param truth - `isMajorityRight`: no majority of the clocks was set during a restart. `countsAllTime`:
 * a majority could confirm every downtime.
 */
export function checkStore({ calls, holds, ticks, finishedJobs, firstStartsMs }, last, truth) {
  const of = (kind) => calls.filter((call) => call.kind === kind);
  for (const { kind, error, process } of calls) {
    // A client that has never had a link gives up early.
    if (process.isClient && error?.code === 'UNREACHABLE' && !error.mayHaveRun) continue;
    const codes = kind === 'lock' ? /^(TIMEOUT|CLOSED|LEASE_LOST)$/ : /^(TIMEOUT|CLOSED)$/;
    if (error !== undefined) assert.match(String(error.code), codes, `${kind}: ${error.message}`);
  }
  checkRuns(of('once'), last.runs);
  checkRegisters(of('register'));
  checkAccounts(of('transfer'), of('sum'), last.accounts);
  checkCount(of('count'), last.count);
  for (const seen of of('skew').flatMap(({ output }) => output ?? []))
    assert.ok(seen === 1 || seen === 2, `write skew: ${seen} doctors are on call`);
  checkLocks(holds, truth.wasPaused);
  checkFormerHolders(of('lock'), holds, last.guarded);
  for (const probe of of('probe').filter(isAnswered)) checkExpiries(probe, truth);
  assert.equal(new Set(ticks.map(({ at }) => at)).size, ticks.length, 'a tick has run twice');
  for (const call of of('job')) {
    if (isAnswered(call)) assert.ok(finishedJobs.has(call.number), `job ${call.number} never ran`);
    if (!mayHaveRun(call)) assert.ok(!finishedJobs.has(call.number), 'a refused job has run');
    const waitedMs = firstStartsMs.get(call.number) - call.calledAtMs;
    const isEarly = truth.isMajorityRight && waitedMs < FAST_CLOCK * call.delayMs;
    assert.ok(!isEarly, `a job with a delay of ${call.delayMs} ms ran after ${waitedMs} ms`);
  }
  assert.deepEqual(last.jobs, { waiting: 0, running: 0, failed: 0 });
  const isEarly = truth.isMajorityRight && of('expiry').some(({ output }) => output);
  assert.ok(!isEarly, 'a key has expired early');
  assert.deepEqual(last.expiring, [], 'a key has not expired');
}

function checkRuns(calls, runs) {
  for (const call of calls) {
    const count = runs.get(String(call.number)) ?? 0;
    const subject = `the write ${call.number} of ${call.process.name}`;
    assert.ok(count <= (mayHaveRun(call) ? 1 : 0), `${subject} has run ${count} times`);
    if (isAnswered(call)) assert.deepEqual([call.output, count], [1, 1], `${subject} is lost`);
  }
}

function checkRegisters(calls) {
  const operations = calls
    .filter((call) => isAnswered(call) || (mayHaveRun(call) && call.input.type !== 'get'))
    .map(({ key, input, output, calledAtMs, returnedAtMs }) => ({
      client: 'any',
      key,
      input,
      output,
      calledAtMs,
      returnedAtMs,
    }));
  const { type, stuckOn } = checkLinearizability(operations, REGISTER);
  assert.equal(type, 'linearizable', `not linearizable: ${JSON.stringify(stuckOn?.slice(0, 3))}`);
}

function checkAccounts(transfers, sums, accounts) {
  for (const { output } of sums.filter(isAnswered)) assert.equal(output, 0, 'a sum is torn');
  const total = [...accounts.values()].reduce((sum, { balance }) => sum + balance, 0);
  assert.equal(total, 0, 'the transfers have changed the sum');
  for (const key of transfers.filter(isAnswered).flatMap(({ marks }) => marks))
    assert.equal(accounts.get(key)?.plan, 'gold', 'an older program has dropped a field');
}

function checkCount(calls, count = 0) {
  const answers = calls.filter(isAnswered).map(({ output }) => output);
  assert.equal(new Set(answers).size, answers.length, 'two callers got the same count');
  assert.ok(count >= Math.max(0, ...answers), 'an answered count is lost');
  assert.ok(count <= calls.filter(mayHaveRun).length, 'a refused or repeated count has run');
}

function checkExpiries(probe, { isMajorityRight, countsAllTime }) {
  for (const { number, ttlMs, calledAtMs, returnedAtMs } of probe.writes) {
    const lateMs = probe.calledAtMs - returnedAtMs - ttlMs;
    const earlyMs = calledAtMs + FAST_CLOCK * ttlMs - probe.returnedAtMs;
    if (probe.output.includes(number))
      assert.ok(!countsAllTime || lateMs < LATE_MS, `a key lives ${lateMs} ms after its end`);
    else assert.ok(!isMajorityRight || earlyMs <= 0, `a key has expired ${earlyMs} ms early`);
  }
}

/** @param guarded - the tokens of all holders whose write has happened. */
function checkFormerHolders(calls, holds, guarded) {
  const tokensOf = (entries) => entries.map(([token]) => Number(token));
  for (const { token, seen } of holds.filter((hold) => hold.seen !== undefined)) {
    const late = tokensOf(guarded).find((one) => one < token && !tokensOf(seen).includes(one));
    assert.equal(late, undefined, `the holder ${late} has written after ${token} got the lock`);
  }
  for (const { output: hold } of calls.filter(isAnswered)) {
    const next = holds.find(({ token }) => token > hold.token);
    assert.ok(!(next?.startMs < hold.returnedAtMs), 'lock has resolved, although another held it');
  }
}

/** A holder that was frozen or killed has not seen its end; the token is what makes that harmless. */
function checkLocks(holds, wasPaused) {
  for (const [at, { token, startMs }] of holds.entries()) {
    const before = holds[at - 1];
    if (before === undefined) continue;
    assert.ok(token > before.token, `the token ${token} comes after ${before.token}`);
    const isOver = (before.endMs ?? 0) <= startMs;
    assert.ok(
      isOver || wasPaused(before.process, before.startMs, startMs),
      'a lock has two holders',
    );
  }
}
