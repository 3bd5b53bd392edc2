import type { Raft } from '@konsul/raft';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import { electionTimeoutMsOf } from '../../../../cluster/serving.js';
import type { LagWatch } from './lag-watch.js';

/**
 * Names the part of this machine for which Raft has raised its timeouts. Raft cannot tell them apart:
 * a stalled process also makes its disk writes look slow.
 */
export class SlowMachine {
  readonly #raft: Pick<Raft<unknown>, 'status'>;
  readonly #context: Pick<AgentContext, 'config' | 'conditions'>;

  constructor(
    raft: Pick<Raft<unknown>, 'on' | 'status'>,
    lag: Pick<LagWatch, 'longestMs'>,
    context: Pick<AgentContext, 'config' | 'conditions'>,
  ) {
    this.#raft = raft;
    this.#context = context;
    raft.on('slow-write', ({ durationMs }) => {
      if (durationMs <= 2 * lag.longestMs) return;
      this.#raise('disk-slow', `a write to the Raft log took ${Math.round(durationMs)} ms`);
    });
  }

  onLag(lagMs: number): void {
    // The shortest election timeout is half of the longest.
    if (2 * lagMs < electionTimeoutMsOf(this.#context.config)) return;
    this.#raise(
      'process-starved',
      `the process did not run its timers for ${Math.round(lagMs)} ms`,
    );
  }

  #raise(name: 'disk-slow' | 'process-starved', finding: string): void {
    const { config, conditions } = this.#context;
    const { electionTimeoutMs = 0 } = this.#raft.status();
    if (electionTimeoutMs <= electionTimeoutMsOf(config)) return;
    const evidence = `${finding}; its election timeout is up to ${Math.round(electionTimeoutMs)} ms`;
    conditions.raise(name, { evidence });
  }
}
