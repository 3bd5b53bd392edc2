// An episode is a short story about dc2 on a slow or broken link, in a federation of its own.
import type { Topology } from '../../../src/testing/federation-options.js';
import type { ApiAnswer, DnsAnswer, SimulatedAgent } from '../../../src/testing/index.js';
import { BrokenPromise, type chooser, StoryRun } from '../story-run.js';

export const HERE = 'dc2';
export const STARTS = 'the federation starts';

/** The choices that all episodes have. */
export interface Setting {
  readonly seed: number;
  readonly topology: Topology;
  /** The datacenter that dc2 reads. Around a hub, dc3 is two links away. */
  readonly source: 'dc1' | 'dc3';
  readonly serverCount: number;
  readonly delayMs: number;
}

export type OneOf = ReturnType<typeof chooser>;

export interface Episode {
  /** The episode's own choices, which a failure prints. */
  readonly choices: object;
  readonly clientCount?: number;
  readonly config?: (agentName: string) => string;
  play(run: EpisodeRun): Promise<void>;
}

/** The steps that episodes share. */
export class EpisodeRun extends StoryRun {
  readonly setting: Setting;
  /** The lines in which an agent has logged that it has no route to a datacenter. */
  readonly lostRoutes: string[];
  #widen: (() => void)[] = [];
  #keyCount = 0;

  constructor(federation: StoryRun['federation'], setting: Setting, lostRoutes: string[]) {
    super(federation);
    this.setting = setting;
    this.lostRoutes = lostRoutes;
  }

  get agentsHere(): SimulatedAgent[] {
    return this.federation.agents.filter(({ datacenter }) => datacenter === HERE);
  }

  /** The names of the agents in all other datacenters. */
  get outside(): string[] {
    const { namesIn, datacenters } = this.federation;
    return namesIn(...datacenters.filter((name) => name !== HERE));
  }

  /** Makes a call that no fault is in the way of. */
  must(datacenter: string, line: string, body?: unknown): Promise<ApiAnswer> {
    return this.until(STARTS, () => this.ask(this.federation.agent(datacenter), line, body));
  }

  resolve(agent: SimulatedAgent, name: string): Promise<DnsAnswer> {
    return agent.resolve(name).catch(() => ({ code: 'timeout', answers: [], additionals: [] }));
  }

  check(isKept: boolean, promise: string, detail: string): void {
    if (!isKept) throw new BrokenPromise(promise, `at ${this.nowMs.toFixed()} ms: ${detail}`);
  }

  /** Sets the rate of dc2's links, in both directions. */
  limit(kbitPerS: number): void {
    const { world, namesIn } = this.federation;
    const [inside, outside] = [namesIn(HERE), this.outside];
    const rate = { bandwidthBytesPerMs: kbitPerS / 8 };
    for (const undo of this.#widen) undo();
    this.#widen = [
      world.degrade(rate, { from: inside, to: outside }),
      world.degrade(rate, { from: outside, to: inside }),
    ];
  }

  /** Bytes that compression does not shorten. */
  randomBytes(length: number): Buffer {
    const rng = this.federation.world.rng(`bytes ${this.#keyCount++}`);
    const words = new Uint32Array(Math.ceil(length / 4)).map(() => rng.uint32());
    return Buffer.from(words.buffer, 0, length);
  }

  /** Writes global keys at the primary. Returns a function that tells whether dc2 has them all. */
  async writeBulk(totalBytes: number, valueBytes: number): Promise<() => Promise<boolean>> {
    for (let bytes = 0; bytes < totalBytes; bytes += valueBytes)
      await this.must('dc1', `PUT kv/global/${this.#keyCount}`, this.randomBytes(valueBytes));
    const last = `kv/global/last-${this.#keyCount}`;
    await this.must('dc1', `PUT ${last}`, 'x');
    return async () => Boolean(await this.ask(this.federation.agent(HERE), `GET ${last}?stale`));
  }

  /** Starts `look` at an interval, without waiting for the last one, until `work` has ended. */
  async during(
    work: Promise<unknown>,
    intervalMs: number,
    look: (turn: number) => Promise<unknown>,
  ): Promise<void> {
    let isOver = false;
    const end = (): void => {
      isOver = true;
    };
    work.then(end, end);
    const looks: Promise<unknown>[] = [];
    for (; !isOver; await this.federation.sleep(intervalMs)) {
      const looked = look(looks.length);
      looked.catch(end);
      looks.push(looked);
    }
    await Promise.all([...looks, work]);
  }
}
