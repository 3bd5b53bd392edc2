import assert from 'node:assert/strict';
import { acceptValueIn } from '../advice.js';
import { saysThatCopyDiffers } from '../copies.js';
import {
  MENDED,
  MENDED_NEW_FORM,
  NEW_COLUMN,
  NEW_FORM,
  RANDOM,
  SAME_OUTCOMES,
  TIMED,
} from '../programs.js';
import { blueGreen } from './deployments.js';

/** Audits pass over the small states of the campaign within this time. */
const AUDIT_MS = 5_000;

const differs = ({ group }) => saysThatCopyDiffers(group?.status().problem);

/** @returns the name of a member whose copy differs, at the event at which it says so. */
async function nextToDiffer({ sim, world }, withinMs) {
  const { length } = sim.log;
  // A short repair ends before the status shows it, and the log does not repeat its warning at once.
  const find = () =>
    sim.log.slice(length).find(({ message }) => saysThatCopyDiffers(message))?.node ??
    sim.running().find(differs)?.name;
  await world.runUntilAsync(() => find() !== undefined, withinMs);
  return find();
}

/** Kills or cuts off either end of a repair. */
async function disturbRepair(operator, name) {
  await operator.sleep(0, operator.pick([10, 50, 300]));
  const victims = [operator.pick([name, (await operator.roles()).leader])];
  const isKilled = operator.toss();
  if (isKilled) operator.kill(victims);
  const undo = isKilled ? () => operator.start(victims) : operator.isolate(victims);
  await operator.sleep(0, operator.pick([500, 5_000]));
  undo();
  await operator.untilReady();
  await operator.untilCommandsRun('after a fault during a repair');
}

async function disturbSomeRepair(operator) {
  const name = await nextToDiffer(operator, 2_000);
  if (name !== undefined) await disturbRepair(operator, name);
}

const rolling =
  (how) =>
  async (operator, afterEach = undefined) => {
    const names = operator.shuffle(operator.running());
    const disturbed = operator.pick([...names, undefined]);
    for (const name of names) {
      await operator[how]([name]);
      if (operator.pick([false, false, false, true])) operator.emptyDisks([name]);
      operator.start([name]);
      await operator.untilReady([name]);
      await afterEach?.(name);
      if (name === disturbed) await disturbSomeRepair(operator);
      await operator.sleep(0, operator.pick([0, 2_000]));
    }
  };

const allAtOnce = (how) => async (operator) => {
  const names = operator.running();
  await operator[how](names, operator.pick([0, 5, 50, 500]));
  operator.start(names);
  if (how === 'kill') await acceptRefusedReplay(operator, names);
  await operator.untilReady();
};

/** Only a kill of all members may lead to a refusal. Anywhere else, the scene fails as not ready. */
async function acceptRefusedReplay(operator, names) {
  const printed = () => names.map((name) => acceptValueIn(operator.problemOf(name))).find(Boolean);
  await operator.waitFor(
    () => printed() !== undefined || names.every(operator.sim.isReady),
    60_000,
  );
  const recover = printed();
  if (recover === undefined) return;
  await operator.close(names);
  operator.setRecover(names, recover);
  operator.start(names);
}

const DEPLOYMENTS = [
  rolling('close'),
  rolling('close'),
  rolling('kill'),
  blueGreen,
  allAtOnce('close'),
  allAtOnce('kill'),
];

async function deploy(operator, program, afterEach = undefined) {
  const { copies, workload, sim } = operator;
  operator.note(
    `deploy ${program.name}, with the state ${copies.isOnDisk ? 'on disk' : 'in memory'}`,
  );
  copies.program = program;
  workload.submitBefore(50, sim.running());
  await operator.sleep(0, 50);
  await operator.pick(DEPLOYMENTS)(operator, afterEach);
  await operator.untilCommandsRun(`with ${program.name}`);
}

/** A member that joins afterwards would compute other values from the log. */
export const changeProgram = (program) => async (operator) => {
  await deploy(operator, program);
  if (operator.toss()) await operator.untilReady([operator.add()]);
};

/** Copies cannot stay equal under a random `apply`, so the scene ends with its fix. */
export async function randomApply(operator) {
  await deploy(operator, RANDOM);
  await disturbSomeRepair(operator);
  await deploy(operator, MENDED);
}

/** In some seeds the leader dies while one old member is left, which may then lead. */
export async function newForm(operator) {
  const { sim } = operator;
  let isKillDue = operator.toss();
  await deploy(operator, NEW_FORM, async () => {
    const old = sim.running().filter(({ machine }) => machine.program !== NEW_FORM);
    if (old.length !== 1) return;
    await operator.sleep(AUDIT_MS);
    const { leader } = await operator.roles();
    if (!isKillDue || leader === old[0].name) return;
    isKillDue = false;
    operator.kill([leader]);
    await operator.sleep(0, 5_000);
    operator.start([leader]);
    await operator.untilReady();
  });
  await operator.sleep(AUDIT_MS);
}

/** No copy can be repaired by one of the other program, so the operator deploys without waiting. */
export async function newFormAndApply(operator) {
  const { sim, copies } = operator;
  const { leader } = await operator.roles();
  operator.note(`deploy ${MENDED_NEW_FORM.name}, on the leader last`);
  copies.program = MENDED_NEW_FORM;
  for (const name of [
    ...operator.shuffle(operator.running().filter((one) => one !== leader)),
    leader,
  ]) {
    for (const process of sim.running()) process.mayTurnUnready = true;
    await operator.close([name]);
    await operator.sleep(0, operator.pick([0, 5_000]));
    operator.start([name]);
    await operator.until(`${name} has started`, () => sim.at(name).group !== undefined);
    sim.at(name).mayTurnUnready = true;
    await operator.sleep(3_000, 6_000);
  }
  await operator.untilReady();
  await operator.untilCommandsRun(`with ${MENDED_NEW_FORM.name}`);
}

export async function timedSnapshot(operator) {
  const { sim } = operator;
  await deploy(operator, TIMED);
  await operator.sleep(AUDIT_MS);
  const { length } = sim.log;
  await operator.sleep(2 * AUDIT_MS);
  const alarm = sim.log.slice(length).find(({ message }) => saysThatCopyDiffers(message));
  assert.equal(alarm, undefined, `equal copies are repaired: ${alarm?.message}`);
}

export async function sameOutcomes(operator) {
  // A kill may lose the newest transactions, which the new program then applies again.
  const safeCount = Math.min(...operator.sim.running().map(({ machine }) => machine.items.length));
  await operator.sleep(3_000);
  await deploy(operator, SAME_OUTCOMES);
  await operator.sleep(AUDIT_MS);
  operator.copies.allowOtherValues(safeCount);
}

/** Migrates after the deployment, and in some seeds also at the start of each new process. */
export async function migration(operator) {
  const { sim } = operator;
  const oldCount = operator.workload.acknowledged.size;
  const migrate = (name) =>
    sim
      .run(() => sim.at(name).group.submit({ add: 'migrate' }))
      .catch((error) => assert.match(error.message, /unknown migration|duplicate column/));
  await deploy(operator, NEW_COLUMN, operator.pick([migrate, undefined]));
  await migrate(operator.pick(operator.running()));
  await operator.untilReady([operator.add()]);
  for (const { name, group, machine } of sim.running()) {
    const cell = await sim.run(() => group.read(() => machine.column?.[oldCount - 1]));
    assert.equal(cell, 'filled', `${name} lacks the values that the migration has filled in`);
  }
}

export const damageCopy = (role) => async (operator) => {
  const { sim, copies, workload } = operator;
  for (let round = operator.pick([0, 10]); round > 0; round -= 1)
    workload.submitBefore(100, sim.running());
  await operator.sleep(1_000);
  const { leader, followers, spares } = await operator.roles();
  const name = role === 'leader' ? leader : operator.pick([...followers, ...spares]);
  const place = operator.pick([...sim.at(name).machine.values.keys()]);
  operator.note(`change the value at place ${place} of ${name} from outside`);
  const noteFound = copies.damage(name, place);
  assert.equal(
    await nextToDiffer(operator, AUDIT_MS),
    name,
    `no audit finds the change at ${name}`,
  );
  noteFound();
  const process = sim.at(name);
  if (operator.pick([true, true, false])) await disturbRepair(operator, name);
  await operator.until(`${name} is repaired`, () => !copies.isDamaged(name), 2 * AUDIT_MS);
  // A kill may lose the transaction that marked the copy, so an audit must find it again.
  if (copies.isOnDisk && sim.at(name) !== process) noteFound();
};

/** One caller's input leaves a state that no snapshot can hold, and then snapshots are due. */
export async function failSnapshots(operator) {
  const { sim, workload } = operator;
  const process = sim.at((await operator.roles()).leader);
  const isDeep = operator.toss();
  operator.note(isDeep ? 'submit a value 3,000 deep' : 'let a child point to its parent');
  const tree = isDeep ? JSON.parse(`${'['.repeat(3_000)}${']'.repeat(3_000)}`) : undefined;
  await sim
    .run(() => process.group.submit({ add: 'tree', tree }))
    .catch((error) => assert.ok(isDeep && error.code === 'INVALID_VALUE', error));
  workload.fill(process);
  await operator.sleep(5_000);
  await operator.stop([process.name]);
  operator.start([process.name]);
  await operator.untilReady([process.name, operator.add()]);
}
