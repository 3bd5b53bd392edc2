import { isRaftError, type Raft } from '@konsul/raft';
import { type GroupView, nameOf } from '../../core/group-view.js';
import { STATES } from '../../core/server-state.js';
import { planVoters, successorOf } from '../../core/voters.js';
import type { Host } from '../host.js';
import { takeFreshSnapshot } from '../state/fresh-snapshot.js';
import type { ReplicatedState } from '../state/replicated-state.js';
import type { Succession } from '../state/succession.js';
import type { GroupServerParts, ServerStatus } from './group-server.js';

const FRESH_MS = 10_000;

/** Carries out a leader's changes of the voters, one at a time. */
export class VoterChanges {
  readonly #host: Host;
  readonly #succession: Succession;
  readonly #state: ReplicatedState;
  #isBusy = false;
  /** The last snapshot that was begun for new servers. */
  #snapshot = { ids: [] as readonly string[], isRunning: false, endMs: 0 };

  constructor(succession: Succession, { host, state }: GroupServerParts) {
    this.#succession = succession;
    this.#state = state;
    this.#host = host;
  }

  follow({ raft, view, state, isLeading }: ServerStatus): void {
    if (this.#isBusy || !isLeading || !STATES[state].takesPart) return;
    if (raft === undefined || view === undefined) return;
    // Raft notices a disk that hangs only while it writes, and an idle leader writes nothing.
    const work = state === 'disk-hangs' ? this.#succession.handOver() : this.#change(raft, view);
    if (work === undefined) return;
    this.#isBusy = true;
    void work
      .catch((error: unknown) =>
        this.#host.logger.debug('a change of the servers is put off', { error }),
      )
      .finally(() => {
        this.#isBusy = false;
      });
  }

  #change(raft: Raft<string>, view: GroupView): Promise<void> | undefined {
    const changes = planVoters(view);
    const idsOf = (wanted: string): string[] =>
      changes.filter(({ type }) => type === wanted).map(({ id }) => id);
    // The store's old commands keep their meaning, so a copy, which may live briefly, costs no snapshot.
    // But its heap may be too small for the earlier states of a store that has shrunk.
    const hasShrunk = this.#state.storage.peak?.hasShrunk === true;
    const added = idsOf('add-learner').filter(
      (id) => hasShrunk || view.servers.get(id)?.isCopy !== true,
    );
    if (changes.length === 0 || !this.#hasSnapshotFor(raft, added)) return undefined;
    const change = async (): Promise<void> => {
      await raft.changeMembership(changes, {
        expectedConfigurationIndex: view.log.configurationIndex,
      });
      const named = changes.map(({ type, id }) => `${type} ${nameOf(view, id)}`).join(', ');
      this.#host.logger.info('the servers of the group have changed', { changes: named });
    };
    if (!idsOf('demote').includes(view.own.id)) return change();
    // Raft would choose the next leader without a look at its replica.
    if (successorOf(view) !== undefined) return this.#succession.handOver();
    return this.#succession.handOverBy(idsOf('promote')[0] ?? '', change);
  }

  /** New servers begin with the present state. If the snapshot fails, they get the log. */
  #hasSnapshotFor(raft: Raft<string>, ids: readonly string[]): boolean {
    if (ids.length === 0 || !this.#state.hasCommands()) return true;
    if (this.#snapshot.isRunning || this.#state.hash.differs) return false;
    const { ids: served, endMs } = this.#snapshot;
    if (this.#host.clock.nowMs() - endMs < FRESH_MS && ids.some((id) => served.includes(id)))
      return true;
    const snapshot = { ids, isRunning: true, endMs: 0 };
    this.#snapshot = snapshot;
    void takeFreshSnapshot(raft)
      .then(() => this.#state.storage.peak?.forget())
      .catch((error: unknown) => {
        if (isRaftError(error, 'STOPPED') || isRaftError(error, 'REFUSED')) return;
        this.#host.logger.error('a snapshot was not taken, so new members apply old commands', {
          error,
        });
      })
      .finally(() => {
        snapshot.isRunning = false;
        snapshot.endMs = this.#host.clock.nowMs();
      });
    return false;
  }
}
