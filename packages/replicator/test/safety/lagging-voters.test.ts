import { expect, test } from 'vitest';
import { finish, pass } from '../../../../test/support/steps.js';
import type { ElectionPart } from '../../src/store.js';
import { Datacenter, RunningFederation } from './running-federation.js';

/** Five voters, of which those in `lagging` lack the primary's last write. */
async function fiveVoters(lagging: readonly string[], witnesses: readonly string[] = []) {
  const federation = await RunningFederation.start();
  const { clock, dc1, dc2, dc3 } = federation;
  const [dc4, dc5] = [new Datacenter('dc4'), new Datacenter('dc5')];
  const all = [dc1, dc2, dc3, dc4, dc5];
  const partOf = (name: string): ElectionPart => (witnesses.includes(name) ? 'witness' : 'voter');
  for (const one of all) one.part = partOf(one.datacenter);
  for (const one of [dc4, dc5]) await finish(clock, federation.run(one).join('dc1'));
  await federation.until(() => all.every(({ voters }) => voters.length === 5));
  federation.isLost = ({ from, type }) => type === 'pull' && lagging.includes(from);
  await dc1.write('a');
  await pass(clock, 1_000);
  /** Cuts off the primary and what `isLost` names. Returns its successor, and how long that took. */
  const failOver = async (isLost: RunningFederation['isLost'] = () => false) => {
    const startMs = clock.nowMs();
    const successor = () => all.slice(1).find(({ isServing }) => isServing);
    federation.isLost = (call) => call.from === 'dc1' || call.to === 'dc1' || isLost(call);
    await federation.until(() => successor() !== undefined);
    return { winner: successor()?.datacenter, ms: clock.nowMs() - startMs };
  };
  return { failOver };
}

/** The longest election timeout, and a few round trips. */
const USUAL_MS_MAX = 5_200;
const others = (name: string) => ['dc2', 'dc3', 'dc4', 'dc5'].filter((one) => one !== name);

test.each(['dc2', 'dc5'])('%s is elected if only it has the data', async (name) => {
  const { failOver } = await fiveVoters(others(name));
  const { winner, ms } = await failOver();
  expect(winner).toBe(name);
  expect(ms).toBeLessThanOrEqual(USUAL_MS_MAX);
});

test('nobody waits for a voter that is lost with the primary', async () => {
  const { failOver } = await fiveVoters(others('dc2'));
  const { ms } = await failOver(({ from, to }) => from === 'dc2' || to === 'dc2');
  expect(ms).toBeLessThanOrEqual(USUAL_MS_MAX);
});

test('nobody waits for a witness', async () => {
  const { failOver } = await fiveVoters(others('dc2'), ['dc2']);
  const { ms } = await failOver(({ from, type }) => from === 'dc2' && type === 'group');
  expect(ms).toBeLessThanOrEqual(USUAL_MS_MAX);
});

test('a voter with the data that cannot win delays the others only briefly', async () => {
  const { failOver } = await fiveVoters(others('dc2'));
  const { winner, ms } = await failOver(({ from, type }) => from === 'dc2' && type === 'group');
  expect(winner).not.toBe('dc2');
  expect(ms).toBeLessThanOrEqual(6_600);
});

test('a witness that wins hands over to the voter with the data', async () => {
  const { failOver } = await fiveVoters(['dc2', 'dc3'], ['dc4']);
  let hasWitnessCalled = false;
  const { winner } = await failOver(({ from, type }) => {
    if (type !== 'group') return false;
    hasWitnessCalled ||= from === 'dc4';
    return !hasWitnessCalled;
  });
  expect(winner).toBe('dc5');
});
