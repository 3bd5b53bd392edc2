import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { simulatedCluster } from './simulated-cluster.js';

const guide = readFileSync(
  new URL('../../../docs/guides/replicated-state.md', import.meta.url),
  'utf8',
);
const blockUnder = (heading, count = 1) =>
  [...guide.split(`# ${heading}\n`)[1].matchAll(/```\w+\n(.*?)```/gs)]
    .slice(0, count)
    .map(([, block]) => block)
    .join('');

/** The guide's job queue, up to the call of `replicate`. */
const [QUEUE] = blockUnder('A job queue').split('const group');

function changedBy(heading, stepCount) {
  let source = QUEUE;
  for (const [, before, after] of blockUnder(heading, stepCount).matchAll(/^-(.*)\n\+(.*)$/gm)) {
    expect(source).toContain(before);
    source = source.replace(before, after);
  }
  return source;
}

async function queue() {
  let source = QUEUE;
  const sim = await simulatedCluster({
    machine: () =>
      new Function('z', `${source}; return { commands, jobs: () => jobs, ...machine };`)(z),
    commandsOf: ({ machine }) => machine.commands,
  }).settle();
  const read = ({ group, machine }) => group.read(() => [...machine.jobs().values()]);
  return {
    sim,
    submit: (name, command, id?) => sim.run(() => sim.at(name).group.submit(command, { id })),
    async deploy(heading, names, stepCount = 1) {
      source = changedBy(heading, stepCount);
      for (const name of names) {
        await sim.close(name);
        sim.world.restart(name);
        await sim.settle();
      }
    },
    /** One field of all jobs, which every member must read alike. */
    async readAll(field) {
      const [jobs, ...others] = await sim.run(() => Promise.all(sim.running().map(read)));
      for (const other of others) expect(other).toEqual(jobs);
      return jobs.map((job) => job[field]);
    },
  };
}

test('the recipe for a new field keeps old jobs, and needs no repair', async () => {
  const { sim, submit, deploy, readAll } = await queue();
  for (const name of sim.names) {
    await submit(name, { type: 'add', to: name });
    await deploy('Add a field', [name]);
  }
  await submit('n1', { type: 'add', to: 'ann', subject: 'Hello' });
  expect(await readAll('subject')).toEqual([undefined, undefined, undefined, 'Hello']);
  expect(sim.log.filter(({ message }) => message.includes('differs'))).toEqual([]);
});

test('a field that is submitted early is refused, or reaches every copy', async () => {
  const { sim, submit, deploy, readAll } = await queue();
  const command = { type: 'add', to: 'ann', subject: 'Hello' };
  const old = sim.leader();
  const names = sim.followers().map(({ name }) => name);
  await deploy('Add a field', names);
  await expect(submit(names[0], command)).rejects.toMatchObject({ code: 'INVALID_VALUE' });
  sim.world.pause(old.name);
  await submit(names[0], command);
  sim.world.resume(old.name);
  expect(await readAll('subject')).toEqual(['Hello']);
});

test('the recipe for a bug fix leaves the past, and a command corrects the data', async () => {
  const { sim, submit, deploy, readAll } = await queue();
  const addAndFinish = async (to) => {
    await submit('n1', { type: 'add', to });
    return submit('n1', { type: 'done', id: (await readAll('id')).at(-1) });
  };
  const leader = sim.leader().name;
  expect(await addAndFinish('ann')).toBe(true);
  await deploy(
    'Fix a bug in `apply`',
    sim.names.filter((name) => name !== leader),
  );
  expect(await addAndFinish('bob')).toBe(true);
  await deploy('Fix a bug in `apply`', [leader]);
  expect(await addAndFinish('eve')).toBe(false);
  sim.add('n4');
  await sim.settle();
  expect(await readAll('to')).toEqual(['eve']);
  for (const name of sim.names)
    for (const to of ['ann', 'bob']) await submit(name, { type: 'add', to }, `again-${to}`);
  expect(await readAll('to')).toEqual(['eve', 'ann', 'bob']);
  const { id } = await submit('n4', { type: 'take' });
  expect(await submit('n4', { type: 'done', id })).toBe(true);
});

test('the recipe for another form keeps all jobs, also at an old member with a new disk', async () => {
  const { sim, submit, deploy, readAll } = await queue();
  const heading = 'Change the form of the snapshot';
  const added = [];
  const step = async (name, stepCount) => {
    await deploy(heading, [name], stepCount);
    await submit(name, { type: 'add', to: added[added.push(`${name} ${stepCount}`) - 1] });
    await sim.sleep(3_000);
    expect(await readAll('to')).toEqual(added);
  };
  for (const stepCount of [1, 2]) for (const name of sim.names) await step(name, stepCount);
  await deploy(heading, [], 1);
  sim.add('n4');
  await sim.settle();
  await step('n4', 2);
});
