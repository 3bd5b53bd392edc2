// Callers in dc2 read another datacenter under faults. Each answer is compared with the source's history.
import { randomBetween } from '@konsul/runtime/core';
import { pick, type Rng, seededRng, shuffle } from '@konsul/runtime/internal';
import { latencyOf } from '../../../src/testing/fault-script.js';
import type { Topology } from '../../../src/testing/federation-options.js';
import { type SimulatedAgent, simulateFederation } from '../../../src/testing/index.js';
import type { RunResult } from '../run-script.js';
import { BrokenPromise, chooser, StoryRun } from '../story-run.js';
import { type Read, readsOf, type Seen } from './reads.js';
import { Source } from './source.js';

const FAULTS = [
  'cut',
  'muted answers',
  'frozen here',
  'frozen hub',
  'frozen source',
  'crashed source',
  'cut client',
] as const;

/** All choices of a seed. */
export interface RemoteReads {
  readonly seed: number;
  /** With `areas`, dc1 relays, so the route to dc3 changes at a cut. */
  readonly topology: Topology;
  readonly source: 'dc1' | 'dc3';
  readonly serverCount: number;
  readonly delayMs: number;
  readonly faults: readonly (typeof FAULTS)[number][];
  readonly event: 'restore' | 'deleted token' | 'changed policy';
}

const HERE = 'dc2';
const STARTS = 'the federation starts';
const STALE_MS = 1000;
/** A change waits to be announced, its datacenter falls silent, and a client agent caches the name. */
const SUMMARY_MS = 1500 + 4000 + 250;
/** A single server has elected itself and applied its log this long after its start. */
const REPLAY_MS = 1000;
const READ_ALL = ['key', 'node', 'service']
  .map((kind) => `${kind}_prefix "" { policy = "read" }`)
  .join('\n');

export function drawRemoteReads(seed: number): RemoteReads {
  const oneOf = chooser(seededRng(seed));
  return {
    seed,
    topology: oneOf('hub', 'areas', 'wan'),
    source: oneOf('dc1', 'dc3'),
    serverCount: oneOf(1, 1, 1, 1, 3),
    delayMs: oneOf(10, 40, 40, 150),
    faults: [oneOf(...FAULTS), oneOf(...FAULTS)],
    event: oneOf('restore', 'deleted token', 'changed policy'),
  };
}

export async function playRemoteReads(
  story: RemoteReads,
  onLine?: (line: string) => void,
): Promise<RunResult> {
  const { seed, topology, serverCount, source } = story;
  const federation = await simulateFederation({
    seed,
    topology,
    serverCount,
    clientCount: 1,
    datacenters: source === 'dc3' ? ['dc1', 'dc2', 'dc3'] : ['dc1', 'dc2'],
    latency: latencyOf(story),
    world: { tracesNetwork: false },
    onLog: ({ name }, line) => onLine?.(`${name} ${line}`),
  });
  const run = new RemoteRun(federation, story);
  return await run.play(story, () => run.work());
}

class RemoteRun extends StoryRun {
  readonly #story: RemoteReads;
  readonly #source: Source;
  readonly #rng: Rng;
  readonly #reads: ReturnType<typeof readsOf>;
  readonly #callers: { readonly read: Read; readonly agent: SimulatedAgent }[];
  /** The time by which a follower of the source may lag without a fault. */
  readonly #lagMs: number;
  readonly #staleMsMax: number;
  /** A frozen server that returns to its group gives old stale answers for a moment, also in its own datacenter. */
  #staleExcusedUntilMs = 0;
  readonly #sourceRestartsMs: number[] = [];
  #isOver = false;

  constructor(federation: StoryRun['federation'], story: RemoteReads) {
    super(federation);
    this.#story = story;
    this.#source = new Source(this, story.source);
    this.#rng = federation.world.rng('remote reads');
    this.#reads = readsOf(story.source);
    const reads = shuffle(this.#rng, [...this.#reads.http, ...this.#reads.dns]).slice(0, 6);
    this.#callers = reads.map((read) => ({ read, agent: this.#agentHere() }));
    this.#lagMs = story.serverCount > 1 ? 250 : 5;
    const hopCount = story.source === 'dc3' && story.topology !== 'wan' ? 2 : 1;
    this.#staleMsMax = STALE_MS + hopCount * 2 * story.delayMs * 1.2 + 10;
  }

  async work(): Promise<void> {
    await this.#prepare();
    const restore = this.#story.event === 'restore' ? await this.#source.backUp() : undefined;
    const revoke = restore ? undefined : await this.#grant();
    const loops = this.#callers.map(async ({ read, agent }) => {
      for (; !this.#isOver; await this.#pause(50, 500)) await this.#judge(read, agent);
    });
    await Promise.all([...loops, this.#write(restore), revoke?.(), this.#inflict(), this.#watch()]);
    for (const { read, agent } of this.#callers)
      await this.until(`reads work after the faults: ${read.name}`, () => this.#judge(read, agent));
  }

  async #prepare(): Promise<void> {
    const { source, topology } = this.#story;
    const { agent } = this.federation;
    for (const item of ['key', 'service'] as const) await this.#source.write(item);
    const Service = { Service: 'pay', Failover: { Datacenters: [source] } };
    await this.until(STARTS, () => this.ask(agent(HERE), 'POST query', { Name: 'pay', Service }));
    if (topology !== 'areas') return;
    const areas = await this.until(STARTS, () => this.ask(agent('dc1'), 'GET operator/area'));
    for (const { ID } of areas.json<{ ID: string }[]>())
      await this.until(STARTS, () =>
        this.ask(agent('dc1'), `PUT operator/area/${ID}`, { RelayTo: ['*'] }),
      );
  }

  #agentHere(): SimulatedAgent {
    return this.federation.agent(chooser(this.#rng)('dc2-client1', 'dc2-client1', 'dc2-server1'));
  }

  #pause(minMs: number, maxMs: number): Promise<void> {
    return this.federation.sleep(randomBetween(this.#rng, minMs, maxMs));
  }

  async #judge(
    read: Read,
    agent: SimulatedAgent,
    followsOwnWrite = false,
  ): Promise<Seen | undefined> {
    const startMs = this.nowMs;
    const seen = await read.ask(agent);
    if (seen === undefined || this.#isExcused(read, startMs)) return seen;
    this.count(
      this.nowMs - startMs < this.#story.delayMs
        ? 'answers from a cache'
        : 'answers across the link',
    );
    const ageMs = startMs - this.#source.histories[read.item].heldUntilMs(seen.value);
    const limits = this.#limitsOf(read, seen, followsOwnWrite, startMs);
    const [broken] = Object.entries(limits).find(([, limitMs]) => ageMs > limitMs) ?? [];
    if (broken === undefined) return seen;
    const call = `${read.name} at ${agent.name}, ${startMs.toFixed()}..${this.nowMs.toFixed()} ms`;
    throw new BrokenPromise(
      broken,
      `${call}: ${JSON.stringify(seen)} was replaced ${ageMs.toFixed()} ms before`,
    );
  }

  #isExcused({ ageMsMax }: Read, startMs: number): boolean {
    return ageMsMax > 0 && startMs < this.#staleExcusedUntilMs;
  }

  /** After a crash, a server's own stale reads lack the last changes until it has applied its log. */
  #overlapsReplay(startMs: number): boolean {
    return this.#sourceRestartsMs.some((atMs) => startMs < atMs + REPLAY_MS);
  }

  /** The greatest age that each promise allows. */
  #limitsOf(
    read: Read,
    seen: Seen,
    followsOwnWrite: boolean,
    startMs: number,
  ): Record<string, number> {
    const staleMsMax = this.#staleMsMax + this.#lagMs;
    const stated = {
      'a stale answer keeps max_stale': read.ageMsMax + this.#lagMs,
      'a stale answer states its age': (seen.ageMs ?? Infinity) + this.#lagMs,
    };
    if (read.ageMsMax === Infinity && this.#overlapsReplay(startMs)) return stated;
    if (read.isFromSummary)
      return {
        'a global name is at most 5.5 s and a round trip old': staleMsMax - STALE_MS + SUMMARY_MS,
      };
    return {
      'a default read sees every acknowledged write': read.ageMsMax === 0 ? 0 : Infinity,
      'a stale answer shows a write through the same agent': followsOwnWrite ? -1e-9 : Infinity,
      'a stale answer is at most 1 s and a round trip old': staleMsMax,
      ...stated,
    };
  }

  /** Writes at the source or through a caller's agent, and lets that caller read at once. */
  async #write(restore: (() => Promise<void>) | undefined): Promise<void> {
    const restoreTurn = chooser(this.#rng)(3, 5, 8);
    const reads: Promise<unknown>[] = [];
    for (let turn = 0; !this.#isOver; turn += 1) {
      await this.#pause(100, 1200);
      if (turn === restoreTurn) await restore?.();
      const { read, agent } = chooser(this.#rng)(...this.#callers);
      const isOwn = turn % 4 === 2;
      const isDone = await this.#source.write(read.item, isOwn ? agent : undefined);
      const judged = this.#judge(read, agent, isOwn && isDone && this.#story.serverCount === 1);
      // The next write must not wait for a read that hangs. Its verdict is awaited below.
      judged.catch(() => undefined);
      reads.push(judged);
    }
    await Promise.all(reads);
  }

  /** A blocking query may return early or fail, but must not wait through a change. */
  async #watch(): Promise<void> {
    const agent = this.#agentHere();
    const mode = chooser(this.#rng)('', '&stale');
    for (let index = '0'; !this.#isOver;) {
      const path = `/v1/kv/key?raw&dc=${this.#story.source}&wait=4s&index=${index}${mode}`;
      const startMs = this.nowMs;
      const answer = await agent.request('GET', path).catch(() => undefined);
      if (answer?.status !== 200) {
        await this.#pause(200, 200);
        continue;
      }
      const ageMs = startMs - this.#source.histories.key.heldUntilMs(Number(answer.text));
      const isExcused =
        mode && (startMs < this.#staleExcusedUntilMs || this.#overlapsReplay(startMs));
      if (!isExcused && ageMs > (mode ? this.#staleMsMax + this.#lagMs : 0))
        throw new BrokenPromise(
          'no blocking query misses a change',
          `${path} at ${startMs.toFixed()} ms: ${answer.text}`,
        );
      index = answer.headers['x-consul-index'] ?? '0';
      this.count('answers to blocking queries');
    }
  }

  /** Creates a token. Returns the function that reads with it, before and after it loses its rights. */
  async #grant(): Promise<() => Promise<unknown>> {
    const { agent } = this.federation;
    const change = async (line: string, body?: object) =>
      (await this.until('rights are changed', () => this.ask(agent('dc1'), line, body))).json<
        Record<string, string>
      >();
    const { ID } = await change('PUT acl/policy', { Name: 'reader', Rules: READ_ALL });
    const { SecretID: token, AccessorID } = await change('PUT acl/token', { Policies: [{ ID }] });
    const statusAtSource = () =>
      agent(this.#story.source)
        .request('GET', '/v1/kv/key?consistent', { token })
        .then(({ status }) => status, String);
    await this.until(STARTS, async () => (await statusAtSource()) === 200);
    let lostAtMs = Infinity;
    const revoke = async () => {
      await this.#pause(1500, 5000);
      await this.until('rights are changed', async () => {
        if (this.#story.event === 'deleted token')
          await this.ask(agent('dc1'), `DELETE acl/token/${AccessorID}`);
        else await this.ask(agent('dc1'), `PUT acl/policy/${ID}`, { Name: 'reader', Rules: '' });
        return (await statusAtSource()) === 403;
      });
      lostAtMs = this.nowMs;
    };
    const reads = shuffle(this.#rng, this.#reads.http).slice(0, 2);
    return () =>
      Promise.all([revoke(), ...reads.map((read) => this.#readWith(token, read, () => lostAtMs))]);
  }

  async #readWith(token: string | undefined, read: Read, lostAtMs: () => number): Promise<void> {
    const agent = this.#agentHere();
    const limitMs = read.ageMsMax === 0 ? 0 : this.#staleMsMax + this.#lagMs;
    for (let turn = 1; !this.#isOver; turn += 1) {
      const startMs = this.nowMs;
      const call = `${read.name} at ${agent.name} at ${startMs.toFixed()} ms`;
      const seen = await read.ask(agent, token);
      const lacksChange =
        this.#story.serverCount > 1 && read.ageMsMax === Infinity && this.#overlapsReplay(startMs);
      if (startMs > lostAtMs() + limitMs && !this.#isExcused(read, startMs) && !lacksChange) {
        if (seen)
          throw new BrokenPromise(
            'lost rights take effect',
            `${call}; lost at ${lostAtMs().toFixed()} ms`,
          );
        this.count('reads without rights');
      }
      if (turn % 5 === 0 && (await read.ask(agent, '')))
        throw new BrokenPromise('tokens share no answer', call);
      await this.#pause(100, 500);
    }
  }

  async #inflict(): Promise<void> {
    for (const fault of this.#story.faults) {
      await this.#pause(2000, 4000);
      const undo = this.#begin(fault);
      await this.#pause(500, 4000);
      undo();
      this.count(`fault: ${fault}`);
    }
    await this.#pause(3000, 3000);
    this.#isOver = true;
  }

  #begin(fault: RemoteReads['faults'][number]): () => void {
    const { world, namesIn } = this.federation;
    const { source, topology, serverCount } = this.#story;
    const serversIn = (name: string) => namesIn(name).filter((one) => one.includes('server'));
    const neighbour =
      topology === 'hub' && source === 'dc3' ? chooser(this.#rng)('dc1', 'dc3') : source;
    const near = topology === 'hub' && neighbour === 'dc3' ? 'dc1' : HERE;
    if (fault === 'cut') return world.partition([namesIn(near), namesIn(neighbour)]);
    if (fault === 'muted answers') return world.mute(namesIn(neighbour), namesIn(near));
    if (fault === 'cut client') return world.partition([['dc2-client1'], serversIn(HERE)]);
    const places = {
      'frozen here': HERE,
      'frozen hub': 'dc1',
      'frozen source': source,
      'crashed source': source,
    };
    const server = pick(this.#rng, serversIn(places[fault])) as string;
    const isCrash = fault === 'crashed source';
    world[isCrash ? 'crash' : 'pause'](server);
    return () => {
      world[isCrash ? 'restart' : 'resume'](server);
      if (isCrash) this.#sourceRestartsMs.push(this.nowMs);
      else if (serverCount > 1 && places[fault] === source)
        this.#staleExcusedUntilMs = this.nowMs + 1000;
    };
  }
}
