import { type Rng, seededRng } from '@konsul/runtime';
import type { ApiAnswer, SimulatedAgent } from '../../../src/testing/index.js';
import { BrokenPromise, chooser, StoryRun } from '../story-run.js';

export interface Choices {
  readonly seed: number;
  /** Three servers in one datacenter, or one in each of two. Each datacenter has a client agent. */
  readonly layout: 'followers' | 'secondary';
  readonly defaultPolicy: 'allow' | 'deny';
  readonly hasKeyListPolicy: boolean;
  /** Whether the agents have a default token. Otherwise a request without a token is anonymous. */
  readonly hasDefaultToken: boolean;
  readonly isAudited: boolean;
}

export function drawTokens(seed: number): Choices {
  const oneOf = chooser(seededRng(seed));
  return {
    seed,
    layout: seed % 2 === 0 ? 'secondary' : 'followers',
    defaultPolicy: oneOf('deny', 'deny', 'allow'),
    hasKeyListPolicy: oneOf(false, true),
    hasDefaultToken: oneOf(false, true),
    isAudited: oneOf(false, false, true),
  };
}

/** The random choices of a run, and its steps so far, which a failure prints. */
export class TokensRun extends StoryRun {
  readonly choices: Choices;
  readonly oneOf: ReturnType<typeof chooser>;
  /** Until then, an answer may say that no leader is known. */
  electionUntilMs = 0;
  readonly #rng: Rng;
  readonly #leaders = new Map<string, SimulatedAgent>();
  readonly #steps: string[] = [];

  constructor(federation: StoryRun['federation'], choices: Choices) {
    super(federation);
    this.choices = choices;
    this.#rng = federation.world.rng('tokens');
    this.oneOf = chooser(this.#rng);
  }

  shuffled<Value>(values: readonly Value[]): Value[] {
    return values
      .map((value) => ({ value, place: this.#rng.uint32() }))
      .sort((one, other) => one.place - other.place)
      .map(({ value }) => value);
  }

  serversOf(datacenter: string): SimulatedAgent[] {
    return this.federation.agents.filter((one) => one.isServer && one.datacenter === datacenter);
  }

  async leaderOf(datacenter: string): Promise<SimulatedAgent> {
    const leader = await this.until('a leader is elected', async () => {
      const address = (await this.must(datacenter, 'GET status/leader')).json<string>();
      return this.serversOf(datacenter).find((one) => address.startsWith(`${one.address}:`));
    });
    this.#leaders.set(datacenter, leader);
    return leader;
  }

  /** An agent by its name. A datacenter stands for its last known leader, which saves a hop. */
  agent(name: string): SimulatedAgent {
    return this.#leaders.get(name) ?? this.serversOf(name)[0] ?? this.federation.agent(name);
  }

  /** Repeats a call with the management token until it succeeds. */
  must(at: string, line: string, body?: unknown): Promise<ApiAnswer> {
    return this.until('the operator is served', () => this.ask(this.agent(at), line, body));
  }

  note(step: string): void {
    this.#steps.push(`  ${this.nowMs.toFixed()} ms: ${step}`);
  }

  fail(promise: string, ...lines: readonly string[]): never {
    const detail = [`at ${this.nowMs.toFixed()} ms`, ...lines, 'the last steps:'];
    throw new BrokenPromise(promise, [...detail, ...this.#steps.slice(-6)].join('\n'));
  }
}
