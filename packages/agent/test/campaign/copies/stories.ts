import type * as api from '@konsul/client/api';
import type { FederationOptions } from '../../../src/testing/federation-options.js';
import { type SimulatedAgent, simulateFederation } from '../../../src/testing/index.js';
import type { RunResult } from '../run-script.js';
import { EXCUSES, type NewCluster, PROMISES, Stage } from './stage.js';
import type { Story } from './story.js';

type Plot = (stage: Stage, story: Story, backup: Uint8Array) => Promise<void>;

/** A dial that began during a cut takes up to ten seconds to fail. */
const MEETING_MS = 15_000;

const PLOTS: Readonly<Record<Story['kind'], Plot>> = {
  async duplicate(stage, story, backup) {
    const copy = await drill(stage, story, backup);
    await outlastOutage(stage, story, copy);
    await stage.expectStatus(copy, copy, 'duplicate');
    await stage.never('a duplicate takes no global write', copy, 'PUT kv/global/late');
    if (story.winner === 'copy') await choose(stage, story, [copy, stage.original]);
  },

  async isolated(stage, story, backup) {
    const copy = await drill(stage, story, backup);
    await outlastOutage(stage, story, copy);
    await stage.until('an isolated copy writes its own global data', () =>
      stage.ask(copy, 'PUT kv/global/own'),
    );
  },

  async recovery(stage, story, backup) {
    const copy = await recover(stage, story, backup);
    await restartDuringCut(stage, story, copy);
    await stage.expectHolder('a real recovery lasts', copy);
  },

  async return(stage, story, backup) {
    const { original, federation } = stage;
    const copy = await recover(stage, story, backup);
    await stage.whileKept({ holder: copy, member: first(stage.others) }, async () => {
      stage.start(federation.namesIn(story.datacenter));
      await stage.expectStatus(original, original, 'replaced');
      await federation.sleep(MEETING_MS);
    });
    await restartDuringCut(stage, story, copy);
    await stage.until('each cluster serves its local data', () =>
      stage.ask(original, 'PUT kv/own'),
    );
    await stage.never('a replaced cluster takes no global write', original, 'PUT kv/global/late');
    await stage.expectHolder(PROMISES.keeps, copy);
    if (story.winner === 'original') stage.count(EXCUSES.outage);
    await choose(stage, story, story.winner === 'copy' ? [copy, original] : [original, copy]);
  },

  /** Only the last datacenter meets the copy. The story's `winner` says whether it is a recovery. */
  async 'cut-off-drill'(stage, story, backup) {
    const { original, others, federation } = stage;
    const [member, site] = [first(others), last(others)];
    const mayFail = story.restartsDuringCut;
    await stage.whileKept({ holder: original, member, mayFail }, async () => {
      const rest = federation.namesIn(story.datacenter, member.datacenter);
      const cuts = [stage.cut(federation.namesIn(site.datacenter), rest)];
      const { agent: copy, connect } = await restore(stage, story, backup);
      cuts.push(stage.cut([copy.name], rest));
      connect();
      await stage.expectStatus(site, copy, 'admitted');
      if (story.restartsDuringCut) await restartOneByOne(stage, story);
      if (story.isErasedEarly) stage.stop([copy.name]);
      await federation.sleep(story.outageMs);
      for (const heal of cuts) heal();
      await stage.expectHolder(PROMISES.keeps, original);
      if (story.isErasedEarly) return;
      if (story.winner === 'copy') stage.count(EXCUSES.cutOff);
      await stage.tempt(copy, 6000);
      await stage.expectApart(copy, original);
    });
  },

  /** One of three lost servers runs without a leader, during the recovery or after it. */
  async 'old-server'(stage, story, backup) {
    const { federation } = stage;
    const old = federation.namesIn(story.datacenter).slice(-1);
    const copy = await recover(stage, story, backup, story.isErasedEarly ? [] : old);
    await stage.whileKept({ holder: copy, member: first(stage.others) }, async () => {
      if (story.isErasedEarly) stage.start(old);
      await federation.sleep(30_000);
      stage.stop(old);
      await federation.sleep(10_000);
    });
    await stage.expectHolder(PROMISES.keeps, copy);
  },

  /** Copies of two datacenters have a history of their own before they reach production. */
  async lab(stage, story) {
    const [dc1, dc2] = [stage.federation.agent('dc1'), stage.federation.agent('dc2')];
    const copyOf = async (one: SimulatedAgent): Promise<NewCluster> =>
      restore(stage, { ...story, datacenter: one.datacenter }, await backupOf(stage, one));
    const [hub, wiped] = [await copyOf(dc1), await copyOf(dc2)];
    await link(stage, wiped.agent, hub.agent);
    stage.stop([wiped.agent.name]);
    const spoke = await copyOf(dc2);
    await link(stage, spoke.agent, hub.agent);
    const { ID } = await stage.expectStatus(hub.agent, spoke.agent, 'admitted');
    if (story.winner === 'copy') {
      const line = `PUT operator/clusters/admit?name=dc2&cluster=${ID}`;
      await stage.until('a choice is made in the lab', () => stage.ask(hub.agent, line));
    }
    if (story.isErasedEarly) stage.stop([hub.agent.name]);
    await stage.whileKept({ holder: dc2, member: dc1 }, async () => {
      for (const { connect } of [hub, spoke]) connect();
      await stage.join(spoke.agent, dc1);
      if (!story.isErasedEarly) await stage.join(hub.agent, dc2);
      await stage.federation.sleep(2 * MEETING_MS);
    });
    await stage.expectStatus(dc1, spoke.agent, 'duplicate');
    await stage.expectHolder(PROMISES.keeps, stage.original);
    if (story.datacenter === 'dc1' && story.isErasedEarly) return;
    await outlastOutage(stage, story, (story.datacenter === 'dc1' ? hub : spoke).agent);
  },

  /** Another federation with the same names, which is older by its clocks, joins production. */
  async staging(stage, story) {
    const { world, sleep, agent } = stage.federation;
    const production = [agent('dc1'), agent('dc2')] as const;
    // A voter without a federation serves no keys to others until its `retry_join_wan` has answered.
    const isFederated = story.winner === 'copy' || story.hasElections;
    const hcl = isFederated ? '' : 'primary_datacenter = ""';
    const added: NewCluster[] = [];
    for (const { datacenter } of production) {
      added.push(await stage.addCluster({ datacenter, hcl, isNamesake: story.isNamesake }));
      world.jumpWall(last(added).agent.name, -3_600_000);
    }
    const [hub, spoke] = [first(added).agent, last(added).agent];
    await link(stage, spoke, hub);
    await sleep(20_000);
    const all = [...production, hub, spoke];
    const listed = async () =>
      JSON.stringify(await Promise.all(all.map((at) => stage.clustersAt(at))));
    const before = await listed();
    await stage.whileKept({ holder: production[0], member: production[1] }, async () => {
      for (const { connect } of added) connect();
      await Promise.all([stage.join(spoke, production[0]), stage.join(hub, production[1])]);
      await sleep(2 * MEETING_MS);
      // A restarted server joins before it knows its own pool, so nobody else shows its federation.
      const restarted = story.restartsDuringCut ? [hub.name, spoke.name] : [];
      for (const name of restarted) world.crash(name, { type: 'process' });
      stage.start(restarted);
      await sleep(MEETING_MS);
    });
    await stage.expectHolder(PROMISES.unrelated, stage.original);
    await stage.until(PROMISES.unrelated, () => stage.ask(spoke, 'PUT kv/after?dc=dc1'));
    await stage.until(PROMISES.unrelated, async () => (await listed()) === before);
  },

  /** Each side of a cut restores the lost datacenter. */
  async 'two-restores'(stage, story, backup) {
    const { federation, others } = stage;
    const sides = others.map(({ datacenter }) => federation.namesIn(datacenter));
    stage.stop(federation.namesIn(story.datacenter));
    const cuts = [stage.cut(first(sides), last(sides))];
    const copies: SimulatedAgent[] = [];
    for (const [at, other] of others.entries()) {
      const { agent, connect } = await restore(stage, story, backup);
      cuts.push(stage.cut([agent.name], at === 0 ? last(sides) : first(sides)));
      connect();
      await stage.expectStatus(other, agent, 'admitted');
      copies.push(agent);
      await federation.sleep(story.outageMs);
    }
    for (const heal of cuts) heal();
    await stage.join(first(copies), last(others));
    await stage.join(last(copies), first(others));
    const called = await stage.expectOneCalled(copies);
    const [real, other] = story.winner === 'copy' ? copies : [...copies].reverse();
    if (called !== real) stage.count(EXCUSES.twice);
    await choose(stage, story, [real ?? called, other ?? called]);
  },

  /** A drill has taken the place of the lost cluster before the recovery arrives. */
  async 'late-recovery'(stage, story, backup) {
    const copy = await recover(stage, story, backup);
    const real = await drill(stage, story, backup);
    await stage.expectStatus(real, real, 'duplicate');
    stage.count(EXCUSES.beside);
    await choose(stage, story, [real, copy]);
  },

  /** The primary is rebuilt, and meets a known duplicate of dc2 before the original. */
  async 'rebuilt-hub'(stage, story, backup) {
    const { original, federation } = stage;
    const hubBackup = await backupOf(stage, federation.agent('dc1'));
    const copy = await drill(stage, story, backup);
    await stage.expectStatus(copy, copy, 'duplicate');
    await federation.sleep(MEETING_MS);
    stage.stop(federation.namesIn('dc1'));
    const hub = await restore(stage, { ...story, datacenter: 'dc1' }, hubBackup);
    await link(stage, copy, hub.agent, false);
    await federation.sleep(story.outageMs);
    hub.connect();
    await stage.until(PROMISES.recovers, () => stage.ask(original, 'PUT kv/global/after'));
    await stage.until(PROMISES.keeps, () => stage.ask(hub.agent, 'PUT kv/after?dc=dc2'));
    await stage.until(PROMISES.keeps, () => stage.ask(original, 'GET kv/after'));
    await stage.never(PROMISES.staysOut, copy, 'PUT kv/global/late');
  },

  /** The elected primary is cut off and replaced, and its replacement becomes the primary. */
  async failover(stage, story, backup) {
    const { original, others, federation } = stage;
    const rest = federation.namesIn(...others.map(({ datacenter }) => datacenter));
    const heal = stage.cut(federation.namesIn(story.datacenter), rest);
    await federation.sleep(story.outageMs);
    const copy = await drill(stage, story, backup);
    await stage.expectHolder(PROMISES.recovers, copy);
    await stage.until('the recovered datacenter becomes the primary', async () => {
      const status = await stage.statusOf(first(others).datacenter);
      if (status?.Primary === story.datacenter) return true;
      const line = `PUT operator/federation/switch?name=${story.datacenter}&epoch=${status?.Epoch}`;
      const primary = others.find(({ datacenter }) => datacenter === status?.Primary);
      return !!(await stage.ask(primary ?? first(others), line));
    });
    await stage.whileKept({ holder: copy, member: first(others), mayFail: true }, async () => {
      await federation.sleep(5000);
      heal();
      await stage.expectStatus(original, original, 'replaced');
      await stage.tempt(original, MEETING_MS);
    });
    await stage.expectApart(original, copy);
    await choose(stage, story, story.winner === 'copy' ? [copy, original] : [original, copy]);
  },
};

export async function playStory(story: Story, onLine?: (line: string) => void): Promise<RunResult> {
  const { seed, kind, topology, serverCount, datacenter, datacenters } = story;
  const options: FederationOptions = {
    seed,
    topology,
    serverCount,
    datacenters,
    acl: story.hasAcl,
    config: () => `global_data { automatic_failover = ${story.hasElections} }`,
    onLog: ({ name }, line) => onLine?.(`${name} ${line}`),
  };
  const federation = await simulateFederation(options);
  const stage = new Stage(federation, options, datacenter);
  stage.count(`${kind} of ${datacenter === 'dc1' ? 'the primary' : 'a secondary'}`);
  return await stage.play(story, async () => {
    await stage.expectHolder('the federation starts', stage.original);
    if (story.hasElections) await untilAllVote(stage);
    const backup = await backupOf(stage, stage.original);
    const plot = (): Promise<void> => PLOTS[kind](stage, story, backup);
    // An isolated copy and a staging have federations of their own.
    const isShared = kind !== 'isolated' && kind !== 'staging' && kind !== 'lab';
    await (story.hasElections && isShared ? stage.withOneLease(plot) : plot());
  });
}

const first = <Item>(items: readonly Item[]): Item => items[0] as Item;
const last = <Item>(items: readonly Item[]): Item => items.at(-1) as Item;

async function untilAllVote(stage: Stage): Promise<void> {
  await stage.until('the federation starts', async () => {
    const answer = await stage.ask(stage.federation.agent('dc1'), 'GET operator/federation');
    return answer?.json<api.FederationStatus>().Election?.FailureTolerance === 1;
  });
}

async function backupOf(stage: Stage, agent: SimulatedAgent): Promise<Uint8Array> {
  return (await stage.until('a backup is made', () => stage.ask(agent, 'GET snapshot'))).bytes;
}

/** The copy reaches no other datacenter until it holds the backup, and with it the tokens. */
async function restore(stage: Stage, story: Story, backup: Uint8Array): Promise<NewCluster> {
  const copy = await stage.addCluster({
    ...story,
    hcl: `primary_datacenter = "${story.datacenter}"`,
  });
  const line = story.kind === 'isolated' ? 'PUT snapshot/isolated' : 'PUT snapshot?recover';
  await stage.until('a backup is restored', () => stage.ask(copy.agent, line, backup));
  return copy;
}

async function drill(stage: Stage, story: Story, backup: Uint8Array): Promise<SimulatedAgent> {
  const { agent, connect } = await restore(stage, story, backup);
  connect();
  return agent;
}

async function recover(
  stage: Stage,
  story: Story,
  backup: Uint8Array,
  survivors: readonly string[] = [],
): Promise<SimulatedAgent> {
  stage.stop(stage.federation.namesIn(story.datacenter).filter((one) => !survivors.includes(one)));
  await stage.federation.sleep(story.outageMs);
  const copy = await drill(stage, story, backup);
  await stage.expectHolder(PROMISES.recovers, copy);
  return copy;
}

/** Links two added clusters. */
async function link(stage: Stage, one: SimulatedAgent, other: SimulatedAgent, isCalled = true) {
  await stage.until('two added clusters are linked', async () => {
    const joins = [await stage.join(one, other), await stage.join(other, one)];
    if (isCalled) return !!(await stage.ask(one, `GET status/leader?dc=${other.datacenter}`));
    return joins.includes(true) || (await stage.clustersAt(other)).length > 1;
  });
}

async function outlastOutage(stage: Stage, story: Story, copy: SimulatedAgent): Promise<void> {
  const { original, federation } = stage;
  const originals = federation.namesIn(story.datacenter);
  await stage.whileKept({ holder: original, member: first(stage.others) }, async () => {
    await federation.sleep(MEETING_MS);
    await stage.tempt(copy, 1);
  });
  stage.stop(originals);
  await restartDuringCut(stage, story, copy);
  await stage.tempt(copy, story.outageMs);
  stage.start(originals);
  await stage.expectApart(copy, original);
  await stage.expectHolder('the original keeps its name', original);
  await stage.expectApart(copy, original);
}

/** All running servers lose their power while no cluster reaches another. */
async function restartDuringCut(stage: Stage, story: Story, copy: SimulatedAgent) {
  if (!story.restartsDuringCut) return;
  const { world, sleep, datacenters, namesIn } = stage.federation;
  const groups = [[copy.name], ...datacenters.map((name) => namesIn(name))];
  const running = groups.flat().filter((name) => world.isRunning(name));
  const heal = world.partition(groups);
  await sleep(2000);
  stage.stop(running);
  stage.start(running);
  await sleep(2000);
  heal();
  stage.count('restarts during a cut');
}

/** A single server is away for five seconds, and each of several for longer than a gap may last. */
async function restartOneByOne(stage: Stage, story: Story): Promise<void> {
  const { sleep, namesIn } = stage.federation;
  for (const name of namesIn(story.datacenter)) {
    stage.stop([name]);
    await sleep(story.serverCount === 1 ? 5000 : 90_000);
    stage.start([name]);
    await sleep(10_000);
  }
  stage.count('rolling restarts beside a drill');
}

async function choose(
  stage: Stage,
  story: Story,
  [winner, loser]: readonly [SimulatedAgent, SimulatedAgent],
): Promise<void> {
  const promise = "an operator's choice reaches all datacenters";
  const at = story.choosesAt === 'winner' ? winner : last(stage.others);
  const { ID } = await stage.until(promise, async () => {
    const all = await stage.clustersAt(at);
    const [found, other] = [winner, loser].map(({ address }) =>
      all.find(({ Addresses }) => Addresses.includes(`${address}:8300`)),
    );
    return other && found;
  });
  const line = `PUT operator/clusters/admit?name=${story.datacenter}&cluster=${ID}`;
  await stage.until(promise, () => stage.ask(at, line));
  await stage.expectHolder(promise, winner);
  await stage.expectStatus(loser, loser, 'rejected');
  await stage.tempt(loser, 6000);
  await stage.expectApart(loser, winner);
  stage.count('choices of an operator');
}
