import type { Raft } from '@konsul/raft';
import { type GroupView, nameOf } from '../../core/group-view.js';
import { STATES } from '../../core/server-state.js';
import { planVoters, successorOf } from '../../core/voters.js';
import type { Host } from '../host.js';
import type { ServerStatus } from './group-server.js';

/** Carries out a leader's changes of the voters, one at a time. */
export class VoterChanges {
  readonly #host: Host;
  #isBusy = false;

  constructor(host: Host) {
    this.#host = host;
  }

  follow({ raft, view, state, isLeading }: ServerStatus): void {
    if (this.#isBusy || !isLeading || !STATES[state].takesPart) return;
    if (raft === undefined || view === undefined) return;
    // Raft notices a disk that hangs only while it writes, and an idle leader writes nothing.
    const work = state === 'disk-hangs' ? stepDown(raft, view) : this.#change(raft, view);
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
    if (changes.length === 0) return undefined;
    const named = changes.map(({ type, id }) => `${type} ${nameOf(view, id)}`).join(', ');
    return raft
      .changeMembership(changes, { expectedConfigurationIndex: view.log.configurationIndex })
      .then(() =>
        this.#host.logger.info('the servers of the group have changed', { changes: named }),
      );
  }
}

function stepDown(raft: Raft<string>, view: GroupView): Promise<void> | undefined {
  const successor = successorOf(view);
  return successor === undefined ? undefined : raft.transferLeadership(successor);
}
