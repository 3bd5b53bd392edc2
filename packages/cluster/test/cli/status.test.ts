import { describe, expect, test } from 'vitest';
import { jsonText } from '../../src/cli/context.js';
import { reportOf } from '../../src/cli/status-report.js';
import { statusText } from '../../src/cli/status-text.js';
import { simulatedCluster } from '../simulated-cluster.js';
import { quietStore } from '../store/quiet-store.js';
import { operatorOf } from './run-command.js';

const containing = (text) => expect.stringContaining(text);

async function settled(settings) {
  const sim = await simulatedCluster(settings).settle();
  await sim.sleep(2_000);
  const { run } = await operatorOf(sim);
  const text = (flags = [], env = {}) => sim.run(() => run(['status', ...flags], env));
  const status = async (flags = [], env = {}) => {
    const { code, stdout, stderr } = await text(['-json', ...flags], env);
    return { code, stderr, ...JSON.parse(stdout || '{}') };
  };
  return { sim, text, status, nameOf: (node) => sim.at(node).cluster.name };
}

test('a healthy group with a spare', async () => {
  const { sim, status, text } = await settled({ count: 4 });
  const logLength = sim.log.length;
  const { leader, voters, raft } = sim.leader().group.status();
  const report = await status();
  expect(report).toMatchObject({ code: 0, cluster: 'app', isHealthy: true, problems: [] });
  expect(report.group).toMatchObject({ leader, voters: [...voters].sort(), missingVoters: [] });
  expect(
    report.members
      .map(({ role }) => role)
      .sort()
      .join(),
  ).toBe('leader,spare,voter,voter');
  for (const member of report.members)
    expect(member).toMatchObject({ canStop: true, appliedIndex: raft.commitIndex, lag: 0 });
  const { stdout } = await text();
  expect(stdout).toMatch(new RegExp(`^${leader} +answered +yes +yes +leader +\\d+ +\\d+ +0$`, 'm'));
  expect(stdout).toMatch(/No problems.\n$/);
  await sim.sleep(30_000);
  expect(sim.log.slice(logLength)).toEqual([]);
});

test('one reachable member is enough', async () => {
  const { sim, status } = await settled();
  sim.world.partition([['operator'], ['n1', 'n3']]);
  const { code, members } = await status();
  expect({ code, count: members.length }).toEqual({ code: 0, count: 3 });
});

test('a killed voter is silent, then failed, and missing throughout', async () => {
  const { sim, status } = await settled();
  const [{ name: node, cluster }] = sim.followers();
  sim.world.crash(node);
  const rowOf = ({ members }) => members.find(({ name }) => name === cluster.name);
  const early = await status(['-timeout', '0.5']);
  expect(early.code).toBe(1);
  expect(rowOf(early)).toMatchObject({ state: 'silent', isReady: null, role: 'voter' });
  expect(early.problems).toContainEqual(containing(`${cluster.name}: it does not answer`));
  await sim.until(sim.isAgreed);
  const late = await status(['-members', '2']);
  expect(late).toMatchObject({ code: 1, group: { missingVoters: [cluster.name] } });
  expect(rowOf(late).state).toBe('failed');
  expect(late.members.map(({ canStop }) => canStop)).not.toContain(true);
});

test('a silent voter of a quiet store does not make the others miss a short timeout', async () => {
  const { sim, others } = await quietStore(1);
  const { run } = await operatorOf(sim);
  sim.world.pause(others[1].name);
  const { stdout } = await sim.run(() => run(['status', '-json', '-timeout', '0.5'], {}));
  const { members, store } = JSON.parse(stdout);
  const silent = members.filter(({ state }) => state !== 'answered');
  expect(silent.map(({ name }) => name)).toEqual([others[1].cluster.name]);
  expect(members.filter(({ canStop }) => canStop)).toEqual([]);
  expect(store.survives).toBe(null);
});

test('a member whose disk hangs lags, and says why', async () => {
  const { sim, status } = await settled();
  const [{ name: node, cluster }] = sim.followers();
  sim.hangDisk(node);
  for (const add of ['a', 'b']) await sim.run(() => sim.leader().group.submit({ add }));
  await sim.until(() => !cluster.status().isReady);
  const { code, members } = await status();
  const row = members.find(({ name }) => name === cluster.name);
  expect(code).toBe(1);
  expect(row).toMatchObject({ isReady: false, problem: cluster.status().problem });
  expect(row.lag).toBeGreaterThan(0);
});

test('a group that waits for its first voters is not healthy', async () => {
  const sim = simulatedCluster({ count: 2 });
  await sim.sleep(5_000);
  const { run } = await operatorOf(sim);
  const { code, stdout } = await sim.run(() => run(['status']));
  expect(code).toBe(1);
  expect(stdout).toContain(sim.at('n1').cluster.status().problem);
});

describe('without replicate', () => {
  test('there is no group, and a member that has left is not listed', async () => {
    const { sim, status, text } = await settled({ expect: 0 });
    await sim.close('n1');
    await sim.until(sim.isAgreed);
    expect(await status()).toMatchObject({ code: 0, group: null, members: [{}, {}] });
    expect((await text()).stdout).not.toMatch(/Leader|Lag/);
    expect((await status(['-members', '3'])).problems).toEqual(['only 2 of 3 members run']);
  });

  test('a failed member is a problem, unless the given number of members runs', async () => {
    const { sim, status, nameOf } = await settled({ expect: 0 });
    sim.remove('n1');
    await sim.until(sim.isAgreed);
    expect((await status()).problems).toEqual([containing(`${nameOf('n1')}: it has failed`)]);
    expect(await status(['-members', '2'])).toMatchObject({ code: 0, members: [{}, {}, {}] });
  });

  test('both sides of a split cluster are shown', async () => {
    const { sim, status, nameOf } = await settled({ expect: 0 });
    sim.world.partition([['n1'], ['n2', 'n3']]);
    await sim.until(() => sim.at('n1').cluster.members().length === 1);
    const { code, members, problems } = await status(['-members', '3']);
    expect(code).toBe(1);
    expect(members.map(({ state }) => state)).toEqual(['answered', 'answered', 'answered']);
    expect(problems).toContainEqual(containing(`${nameOf('n1')}: it counts 1 living members`));
  });

  test.each([7951, 8013])('a member is found at port %i of its machine', async (port) => {
    const sim = simulatedCluster({ count: 0, expect: 0 });
    sim.options.cluster.n1 = { port };
    sim.add('n1');
    await sim.settle();
    const { run } = await operatorOf(sim);
    const { code, stdout } = await sim.run(() => run(['status']));
    expect({ code, stdout }).toEqual({ code: 0, stdout: containing(`:${port}`) });
  });

  test('the command ends if nothing answers', async () => {
    const { sim, text } = await settled({ count: 1, expect: 0 });
    sim.world.partition([['operator'], ['n1']]);
    expect(await text()).toMatchObject({ code: 2, stderr: containing('no answer within 5 s') });
    expect((await text([], { PEERS: '' })).stderr).toContain('127.0.0.1:7950');
  });
});

test('texts of members reach the terminal without control characters', () => {
  const text = 'a\u001b[2J\u009b\u007f\r\nb';
  const server = { leader: text, isLeader: true, voters: [text], missingVoters: [text] };
  const status = { isReady: false, canStop: false, problem: text, memberCount: 1, server };
  const members = [{ name: text, state: 'answered', status }];
  const report = reportOf({ clusterName: 'app', members, wantedCount: undefined });
  for (const output of [statusText(report), jsonText(report)]) {
    expect(output.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
    expect(output).not.toMatch(/^b/m);
  }
  expect(JSON.parse(jsonText(report))).toEqual(report);
});
