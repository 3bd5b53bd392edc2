import type { SimulatedHost } from '@konsul/simulation';
import type { SimulatedAgent, SimulatedFederation } from '../../../src/testing/index.js';
import { StoryRun } from '../story-run.js';
import type { Violation } from '../workload.js';
import { Balancer } from './balancer.js';
import { GAPS, type Gap, PROMISES } from './promises.js';
import type { SafeguardsStory } from './story.js';

export const TTL_MS = 15_000;
/** Of heartbeats and of probes. At Spring's pace, one lost heartbeat outlasts the TTL. */
export const INTERVAL_MS = 10_000;
export const NEVER: number = Number.POSITIVE_INFINITY;

/** The datacenter in which the faults occur, and the record of a run. */
export class Site extends StoryRun {
  readonly story: SafeguardsStory;
  readonly servers: readonly SimulatedAgent[];
  readonly balancer: Balancer;
  /** The first breach of each promise. A run goes on, so that it shows all that it breaks. */
  readonly violations: Violation[] = [];
  /** For each server that was cut off or down, when it could serve again. */
  readonly recoveredMs: Map<SimulatedAgent, number> = new Map();
  /** The names of the servers that have left the datacenter. */
  readonly removed: Set<string> = new Set();
  /** The ids of the instances that a leader has displaced or evicted, as its log tells. */
  readonly lostIds: Set<string> = new Set();
  /** When the latest leader took over. */
  electedMs = 0;
  isOver = false;
  readonly #tasks: Promise<void>[] = [];

  constructor(federation: SimulatedFederation, story: SafeguardsStory, balancer: SimulatedHost) {
    super(federation);
    this.story = story;
    this.servers = federation.agents.filter(({ datacenter }) => datacenter === 'dc1');
    this.balancer = new Balancer(balancer, this.servers, story.acl ? federation.token : '');
  }

  fail(promise: string, detail: string): void {
    if (this.violations.some((known) => known.promise === promise)) return;
    const choices = JSON.stringify(this.story);
    const text = `at ${Math.round(this.nowMs)} ms: ${detail}\n${choices}`;
    this.violations.push({ promise, detail: text, calls: [] });
  }

  exempt(gap: Gap): void {
    this.count(`exempt: ${GAPS[gap]}`);
  }

  /** Runs a step at a fixed rate, until the story ends. A step that is late delays the next. */
  repeat(intervalMs: number, step: () => Promise<unknown>): void {
    const loop = async (): Promise<void> => {
      while (!this.isOver) await Promise.all([step(), this.federation.sleep(intervalMs)]);
    };
    this.#tasks.push(loop());
  }

  async stop(): Promise<void> {
    this.isOver = true;
    await Promise.all(this.#tasks);
  }

  /** Calls a server that is ready, as an observer whom no failure of the load balancer affects. */
  async observe<Value>(line: string, body?: object): Promise<Value | undefined> {
    const answer = await this.balancer.dispatch({ line, body });
    return answer?.status === 200 ? JSON.parse(answer.text) : undefined;
  }

  leader(): Promise<SimulatedAgent> {
    return this.until(PROMISES.steps, async () => {
      const address = await this.observe<string>('GET status/leader');
      return this.servers.find((one) => address?.startsWith(`${one.address}:`));
    });
  }
}
