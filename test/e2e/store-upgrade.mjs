// Under load, upgrades a store of the last release member by member, rolls it back, and upgrades
// it again:
//   npm run e2e -- store-upgrade [--from COMMIT]
// Ends with 1 when a call fails, or an answered one is lost or counts twice.
import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import { eventually, ownCheckout } from '../support/processes/agent-process.mjs';
import { builtRelease, LAST_RELEASE } from '../support/processes/build-release.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { log, withMembers } from './store/members.mjs';

/** Each member gets this many answers to each of these calls between two steps. */
const ANSWERS_PER_STEP = 5;
const AWAITED_TYPES = ['set', 'transaction', 'lock', 'add'];

const flags = { from: { type: 'string', default: LAST_RELEASE } };
const { from } = parseArgs({ options: flags, strict: false }).values;
// Build the release before entering the isolated network, since the build may need downloads.
const release = await builtRelease(from, log);
const notes = [];
const ofType = (...types) => notes.filter(({ type }) => types.includes(type));
const idsOf = (...types) =>
  ofType(...types)
    .map(({ id }) => id)
    .sort();

async function awaitAnswers(members) {
  const start = notes.length;
  await eventually('all members get answers', () => {
    for (const { name } of members) {
      const own = notes.slice(start).filter(({ member }) => member === name);
      for (const type of AWAITED_TYPES)
        assert(
          own.filter((note) => note.type === type).length >= ANSWERS_PER_STEP,
          `${type} at ${name}`,
        );
    }
  });
  assert.deepEqual(ofType('failure'), []);
}

async function replace(members, member, checkout) {
  await member.close();
  await member.start(checkout);
  await member.run('startLoad');
  await awaitAnswers(members);
}

async function expectVersion(members, version) {
  for (const member of members) assert.equal((await member.run('status')).version, version);
}

/** The answers of a counter must be all numbers from 1 on, each once. @returns the last one. */
function checkedCount(type) {
  const answers = ofType(type)
    .map(({ answer }) => answer)
    .sort((one, other) => one - other);
  assert.deepEqual(
    answers,
    Array.from(answers, (_, at) => at + 1),
    `the answers of ${type}`,
  );
  return answers.length;
}

function checkContents({ maps: [keys, counters, accounts], expiring, failed, counts }) {
  assert.deepEqual(keys, Object.fromEntries(idsOf('set', 'setExpiring').map((id) => [id, { id }])));
  assert.deepEqual(expiring, idsOf('setExpiring'));
  for (const type of ['increment', 'update', 'lock'])
    assert.equal(counters[type], checkedCount(type));
  const movedCount = checkedCount('transaction');
  assert.deepEqual(accounts, { from: -movedCount, to: movedCount });
  // No worker was lost, so no job may have run twice.
  assert.deepEqual(idsOf('run'), idsOf('add', 'addFailing'));
  assert.deepEqual(
    failed.map(({ error }) => error),
    idsOf('addFailing').map((id) => `${id} fails`),
  );
  assert.deepEqual([counts.waiting, counts.running], [ofType('addDelayed').length, 0]);
  const ticks = ofType('tick').map(({ answer }) => answer);
  assert(ticks.length > 0 && new Set(ticks).size === ticks.length, 'each tick runs at most once');
}

async function roll(members, checkout) {
  for (const member of members) await replace(members, member, checkout);
}

async function upgrade(members) {
  const steps = { upgraded: ownCheckout, 'rolled back': release, 'upgraded again': ownCheckout };
  for (const [title, checkout] of Object.entries(steps)) {
    await roll(members, checkout);
    await expectVersion(members, 2);
    log(title);
  }
}

async function test(members) {
  const [first] = members;
  for (const member of members)
    member.onNote = (note) => notes.push({ member: member.name, ...note });
  await Promise.all(members.map((member) => member.start(release)));
  await Promise.all(members.map((member) => member.run('startLoad')));
  await awaitAnswers(members);
  log(`three members of ${from} have founded a store`);
  await upgrade(members);

  await Promise.all(members.map((member) => member.run('stopLoad')));
  assert.deepEqual(ofType('failure'), []);
  await first.run('finishJobs', ofType('addDelayed').length);
  for (const member of members) checkContents(await member.run('contents'));
  await Promise.all(members.map((member) => member.kill()));
  await Promise.all(members.map((member) => member.start()));
  for (const member of members) checkContents(await member.run('contents'));
  for (const { logText } of members) assert.doesNotMatch(logText, /differs/);
  log(`nothing is lost, also after a kill of all: ${notes.length} answers, runs and ticks`);
}

if (isInOwnNetwork()) {
  ip('link set lo up');
  await withMembers(test);
}
