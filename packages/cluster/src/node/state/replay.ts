import type { OutcomeHash } from '../../core/outcome-hash.js';

/**
 * Follows a process while it applies the commands of earlier ones, whose `apply` may have been another.
 * Until their outcomes are confirmed, only the old snapshot and the log can bring the right state back.
 */
export class Replay {
  readonly #hash: OutcomeHash;
  readonly #hasCaughtUp: () => boolean;
  #stage: 'no-commands' | 'running' | 'over' = 'no-commands';
  #refusedAt: number | undefined;

  /** @param hasCaughtUp - whether the state has met every audit entry from before this process. */
  constructor(hash: OutcomeHash, hasCaughtUp: () => boolean) {
    this.#hash = hash;
    this.#hasCaughtUp = hasCaughtUp;
  }

  /** Old commands were applied, and their outcomes differ or are not yet compared. */
  get isUnconfirmed(): boolean {
    this.review();
    return this.#stage === 'running' || this.#hash.replayDiffersAt !== undefined;
  }

  /** Where the replay differs, if this server has refused it as the leader. */
  get refusedAt(): number | undefined {
    return this.#refusedAt === this.#hash.replayDiffersAt ? this.#refusedAt : undefined;
  }

  /** Call it after each change of the server, since a server that loses its leader has still caught up. */
  review(): void {
    if (this.#stage !== 'over' && this.#hasCaughtUp()) this.#stage = 'over';
  }

  noteCommand(): void {
    if (this.#stage === 'no-commands') this.#stage = this.#hasCaughtUp() ? 'over' : 'running';
  }

  /** Call it after the comparison with the checkpoint of an audit entry. */
  noteAudit(): void {
    this.review();
    if (this.#stage === 'running') this.#hash.noteReplay();
  }

  refuse(): void {
    this.#refusedAt = this.#hash.replayDiffersAt;
  }
}
