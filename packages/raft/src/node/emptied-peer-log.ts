import { FaultLog } from '@konsul/runtime/internal';
import { allMembers, allVoters } from '../core/membership.js';
import type { RaftStatus } from '../core/status.js';
import { reasonOf } from '../errors.js';
import type { RaftEnvironment } from './raft-environment.js';

/** A group counts as stuck after this many of the longest election timeouts without a leader. */
const PATIENCE_TIMEOUTS = 10;
const GROUP = 'group';
const RECORD = 'record';

/** Logs the peers that have returned without their logs, and a group that they leave without a leader. */
export class EmptiedPeerLog {
  readonly #environment: RaftEnvironment<unknown>;
  readonly #peers: FaultLog;
  readonly #own: FaultLog;

  constructor(environment: RaftEnvironment<unknown>) {
    this.#environment = environment;
    this.#peers = new FaultLog(environment);
    this.#own = new FaultLog(environment);
  }

  emptied(peer: string, { configuration }: RaftStatus): void {
    const message =
      'a Raft peer has returned without its log, and counts as down until it has caught up';
    const address = allMembers(configuration).find(({ id }) => id === peer)?.address;
    this.#peers.raise(peer, 'emptied', message, { peer, address, reason: 'emptied' });
  }

  accepted(peer: string): void {
    this.#peers.clear(peer, 'a Raft peer that had lost its log counts again', { peer });
  }

  /** Call it regularly while a voter is emptied. */
  review({ leader, configuration, emptiedVoters = [] }: RaftStatus): void {
    const { settings, areOutagesLogged = true } = this.#environment;
    if (leader !== undefined || emptiedVoters.length === 0 || !areOutagesLogged) {
      this.#own.forget(GROUP);
      return;
    }
    if (!this.#own.hasLasted(GROUP, () => PATIENCE_TIMEOUTS * settings.electionTimeoutMaxMs))
      return;
    const emptied = allVoters(configuration)
      .filter(({ id }) => emptiedVoters.includes(id))
      .map(({ id, address }) => `${id} at ${address}`);
    const message =
      'the Raft group has no leader, and voters that have lost their logs cannot elect one';
    this.#own.raise(GROUP, emptied.join(), message, {
      reason: 'voters-emptied',
      emptied,
      cure: 'a majority of the voters must run with their own disks; if it is permanently lost, use recoverCluster on the server with the most complete log',
    });
  }

  notSaved(error: unknown): void {
    this.#own.raise(RECORD, 'not-saved', 'the ids of the logs of the Raft peers cannot be saved', {
      error: reasonOf(error),
      cure: 'check the space and the health of the disk',
    });
  }

  saved(): void {
    this.#own.clear(RECORD, 'the ids of the logs of the Raft peers are saved again');
  }
}
