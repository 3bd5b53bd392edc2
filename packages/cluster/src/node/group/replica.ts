import { isRaftError } from '@konsul/raft';
import { type CancelSignal, option } from '@konsul/runtime';
import { candidatesOf } from '../../core/voters.js';
import { ClusterError, closedError, isClusterError, reasonOf } from '../../errors.js';
import type { Group, GroupStatus, ReplicateOptions, SubmitOptions } from '../../group.js';
import {
  checkArgument,
  checked,
  DEFAULT_TIMEOUT_MS,
  SUBMIT_RULES,
  WAIT_RULES,
} from '../../options.js';
import type { WaitOptions } from '../../wait-options.js';
import { encodeChecked, type Schema } from '../../wire/json.js';
import { abortedError, within } from '../waiting.js';
import { CommandService } from './command-service.js';
import { GroupServer, type GroupServerParts } from './group-server.js';
import { LeaderTasks } from './leader-tasks.js';
import { Readiness } from './readiness.js';
import { openState, type ReplicatedState } from './replicated-state.js';
import { groupIdOf, lockDirectory } from './server-directory.js';
import { Submitter } from './submitter.js';

/** The limit of each step of `close`. */
const STEP_MS = 3_000;

export type ReplicaParts = Omit<GroupServerParts, 'directory' | 'state'> & {
  readonly closing: CancelSignal;
};

/**
 * Opens this member's copy of a replicated state.
 *
 * @throws ClusterError DIRECTORY_UNUSABLE, INVALID_CONFIG, CLOSED
 */
export async function openReplica(
  options: ReplicateOptions<Schema, unknown, unknown>,
  parts: ReplicaParts,
): Promise<Replica> {
  const { directory: path, commands, machine, recover } = options;
  const { host, port, closing } = parts;
  const clusterName = port.pool.identity.datacenter;
  const directory = await lockDirectory({ path, clusterName, host }, closing);
  let state: ReplicatedState | undefined;
  let server: GroupServer | undefined;
  try {
    const own = await directory.load(Number(options.expect));
    state = await openState(machine, { commands, directory: path, host });
    if (own.group === undefined && state.hasCommands()) throw directory.foreignState();
    const all = { ...parts, directory, state };
    server = new GroupServer(own, all);
    await server.start(recover?.trim());
    return new Replica(server, commands, all);
  } catch (cause) {
    await server?.stop().catch(() => undefined);
    await Promise.allSettled([state?.close(), directory.close()]);
    throw isClusterError(cause) ? cause : directory.unusable(reasonOf(cause), cause);
  }
}

/** This member's copy of a replicated state, and the steps that close it. */
export class Replica {
  readonly group: Group<unknown, unknown>;
  readonly #server: GroupServer;
  readonly #commands: Schema;
  readonly #parts: ReplicaParts & GroupServerParts;
  readonly #submitter: Submitter;
  readonly #tasks: LeaderTasks;
  readonly #readiness: Readiness;
  #isClosed = false;

  constructor(server: GroupServer, commands: Schema, parts: ReplicaParts & GroupServerParts) {
    const { links, membership, host } = parts;
    const service = new CommandService({ server, commands, links, host });
    this.#server = server;
    this.#commands = commands;
    this.#parts = parts;
    this.#submitter = new Submitter({ server, service, membership, host });
    this.#tasks = new LeaderTasks(server, host);
    this.#readiness = new Readiness(server, links, host);
    server.onChange(() => {
      if (server.problem?.reason === 'stopped')
        this.#submitter.failAll('STOPPED', server.problem.text);
    });
    void this.#readiness.watch(parts.closing);
    this.group = {
      submit: (command, options) => this.#submit(command, options),
      read: (query, options) => this.#read(query, options),
      whileLeader: (task) => {
        checkArgument('task', task, option.callback);
        return this.#tasks.add(task);
      },
      status: () => this.#status(),
    };
  }

  /** The reason why this member has not yet been ready. */
  get obstacle(): string | undefined {
    return this.#readiness.obstacle;
  }

  get problem(): string | undefined {
    return this.#server.problem?.text;
  }

  /** Ends the leader's tasks, and makes another voter the leader. */
  async handOverLeadership(): Promise<void> {
    await this.#tasks.close();
    const { raft, servers, changes } = this.#server;
    const status = raft?.status();
    if (status?.role !== 'leader') return;
    const isFit = (id: string): boolean =>
      servers.get(id)?.status === 'alive' &&
      status.configuration.voters.some((one) => one.id === id);
    const isSilent = (lastContactMs: number): number => Number(lastContactMs > 500);
    const [successor] = status.peers
      .filter(({ id }) => isFit(id))
      .sort(
        (a, b) =>
          isSilent(a.lastContactMs) - isSilent(b.lastContactMs) || b.matchIndex - a.matchIndex,
      );
    if (successor === undefined) return;
    await raft?.transferLeadership(successor.id).catch(() => undefined);
    // The successor needs this server's vote.
    await changes.until(() => this.#server.leader !== undefined, STEP_MS / 3);
  }

  /** Lets the open commands end, waits for the leader to give this server's vote away, and stops. */
  async close(): Promise<void> {
    const server = this.#server;
    const { state, directory } = this.#parts;
    this.#isClosed = true;
    await server.changes.until(() => this.#submitter.openCount === 0, STEP_MS);
    this.#submitter.failAll('CLOSED', closedError().detail);
    await server.changes.until(() => !this.#hasVoteToGive(), STEP_MS);
    await this.handOverLeadership();
    try {
      await server.stop().finally(() => state.close());
    } finally {
      await directory.close();
    }
  }

  #hasVoteToGive(): boolean {
    const { status, servers, own, problem } = this.#server;
    if (status === undefined || problem !== undefined) return false;
    const { voters, votersOutgoing } = status.configuration;
    const ids = voters.map(({ id }) => id);
    if (!ids.includes(own.id))
      return (
        votersOutgoing.length > 0 ||
        (this.#server.raft?.status().commitIndex ?? 0) < status.configurationIndex
      );
    const staying = ids.filter((id) => servers.get(id)?.status === 'alive');
    return candidatesOf(servers, staying).length > 0;
  }

  async #submit(command: unknown, options: SubmitOptions | undefined): Promise<unknown> {
    const given = checked(options, SUBMIT_RULES);
    const json = encodeChecked(this.#commands, command, 'the command');
    this.#requireRunning();
    return this.#submitter.submit(json, given);
  }

  async #read<Result>(
    query: () => Result,
    options: WaitOptions | undefined,
  ): Promise<Awaited<Result>> {
    checkArgument('query', query, option.callback);
    const { signal, timeoutMs = DEFAULT_TIMEOUT_MS } = checked(options, WAIT_RULES);
    const server = this.#server;
    const { clock } = this.#parts.host;
    const endMs = clock.nowMs() + timeoutMs;
    let reason = 'this server is catching up';
    while (clock.nowMs() < endMs) {
      this.#requireRunning();
      if (signal?.aborted === true) throw abortedError(signal);
      // A group that has not begun to work may yet be given up for one that holds commands.
      const raft = server.own.stage === 'working' && !server.isBarred ? server.raft : undefined;
      const reading = raft?.readIndex(signal === undefined ? undefined : { signal });
      const index = await (reading && within(clock, endMs - clock.nowMs(), reading))?.catch(
        (error) => {
          if (isRaftError(error)) reason = reasonOf(error);
        },
      );
      if (index !== undefined) return await query();
      await server.changes.next();
    }
    throw new ClusterError(
      'TIMEOUT',
      `the read has no answer after ${timeoutMs} ms: ${this.problem ?? reason}`,
    );
  }

  #requireRunning(): void {
    const { problem } = this.#server;
    if (this.#isClosed) throw closedError();
    if (problem?.reason === 'stopped') throw new ClusterError('STOPPED', problem.text);
  }

  #status(): GroupStatus {
    const { own, leader, isLeading, servers } = this.#server;
    const raft = this.#server.raft?.status();
    return {
      id: own.id,
      groupId: own.group === undefined ? undefined : groupIdOf(own.group),
      problem: this.#isClosed ? closedError().detail : this.problem,
      leader: this.#isClosed ? undefined : leader?.name,
      isLeader: isLeading && !this.#isClosed,
      voters: raft?.configuration.voters.map(({ id }) => servers.get(id)?.name ?? id) ?? [],
      raft,
    };
  }
}
