import {
  type Clock,
  createSystemRng,
  option,
  type Rng,
  systemClock,
  Waiters,
} from '@konsul/runtime/internal';
import { drawId } from '../core/core-parts.js';
import { syncedVersionOf } from '../core/history.js';
import type { RoleRefusal, Version, WriteOperation } from '../core/index.js';
import { isFit } from '../core/role/writing.js';
import { holdsVersion } from '../core/role-state.js';
import { ReplicatorError, refuseOption } from '../errors.js';
import type {
  GroupReplicator,
  GroupReplicatorOptions,
  ReplicatorServer,
} from '../group-replicator.js';
import { commandCodec } from '../wire/command-codec.js';
import { checkedWrite, setOperation } from './check-write.js';
import { type ReplicatedStore, targetOf } from './replicated-store.js';
import { WRITE_METHOD, type WriteAnswer } from './write-method.js';

/** The time in which attempts begin. It also limits each attempt, and the wait for the own copy. */
const TIMEOUT_MS = 10_000;
const RETRY_MS = 200;
/** These end by themselves when a primary has started, or a switch is complete. */
const PASSING_REFUSALS: readonly unknown[] = ['not-federated', 'not-primary', 'closed', 'frozen'];
/** Codes of the router and of the RPC layer after which another attempt would fail, too. */
const FINAL_CODES: readonly unknown[] = [
  'DATACENTER_UNREACHABLE',
  'UNKNOWN_METHOD',
  'FRAME_TOO_LARGE',
];

type Outcome = Exclude<WriteAnswer, { type: 'refused' }>;

/** Sends the writes of any server to the primary's leader. */
export class WriteSender {
  readonly #store: ReplicatedStore;
  readonly #server: ReplicatorServer;
  readonly #stopped: AbortSignal;
  readonly #clock: Clock;
  readonly #rng: Rng;
  readonly #waiters: Waiters;

  constructor(options: GroupReplicatorOptions, server: ReplicatorServer, stopped: AbortSignal) {
    this.#store = options.store;
    this.#server = server;
    this.#stopped = stopped;
    this.#clock = options.clock ?? systemClock;
    this.#rng = options.rng ?? createSystemRng();
    this.#waiters = new Waiters(this.#clock);
    const { wake } = this.#waiters;
    // The view also becomes ready without a change of the data.
    const cancels = [targetOf(this.#store).watch(wake), this.#store.view.watch(wake)];
    stopped.addEventListener('abort', () => {
      for (const cancel of cancels) cancel();
      this.#waiters.close();
    });
  }

  async write(operations: readonly WriteOperation[]): Promise<Version> {
    const outcome = await this.#send(operations, this.#clock.nowMs() + TIMEOUT_MS);
    if (outcome.type === 'written') return outcome.version;
    throw refused('a condition of the write is not met', 'conflict');
  }

  async update(
    ...[key, change]: Parameters<GroupReplicator['update']>
  ): Promise<string | undefined> {
    const problem = option.callback(change, 'change');
    if (problem !== undefined) refuseOption(problem);
    const { view } = this.#store;
    const untilMs = this.#clock.nowMs() + TIMEOUT_MS;
    await this.#waiters.until(() => view.problem === undefined, untilMs);
    do {
      this.#refuseIfStopped();
      if (view.problem !== undefined) throw refused(`the data is not ready: ${view.problem}`);
      const item = targetOf(this.#store).get(key);
      const text = change(item?.value && Buffer.from(item.value).toString());
      const operations: WriteOperation[] = [
        { type: 'check', key, expected: item?.value === undefined ? 'absent' : item.version },
        text === undefined ? { type: 'delete', key } : setOperation(key, text),
      ];
      if ((await this.#send(operations, untilMs)).type === 'written') return text;
    } while (this.#clock.nowMs() < untilMs);
    const causes = "others write it too often, or this server's copy lags";
    throw refused(`${JSON.stringify(key)} was outdated here for 10 s: ${causes}`, 'conflict');
  }

  /** Resolves once this server's copy holds the write, or the writes that it conflicts with. */
  async #send(operations: readonly WriteOperation[], untilMs: number): Promise<Outcome> {
    // A seeded `rng` repeats its ids after a restart, and the primary would skip such a write.
    const id = `${drawId(this.#rng)}-${syncedVersionOf(this.#store.state.line)?.index ?? 0}`;
    const outcome = await this.#deliver(requestOf(operations, id), untilMs);
    const version = outcome.type === 'written' ? outcome.version : outcome.latest;
    const isHeld = (): boolean => version === undefined || holdsVersion(this.#store.state, version);
    const waitUntilMs = outcome.type === 'written' ? this.#clock.nowMs() + TIMEOUT_MS : untilMs;
    await this.#waiters.until(isHeld, waitUntilMs);
    return outcome;
  }

  async #deliver(request: Uint8Array, untilMs: number): Promise<Outcome> {
    // The datacenter that may have applied the write. No other one knows its id, so no other one gets it.
    let inDoubt: string | undefined;
    for (;;) {
      this.#refuseIfStopped();
      const primary = inDoubt ?? this.#store.state.record?.primary;
      let failure: ReplicatorError;
      let isPassing: boolean;
      try {
        const answer = await this.#ask(primary, request);
        if (answer.type !== 'refused') return answer;
        const { reason, refusal } = answer;
        failure = inDoubt === undefined ? refused(reason, refusal) : unconfirmed(inDoubt, reason);
        isPassing = PASSING_REFUSALS.includes(refusal);
      } catch (cause) {
        // The router may have made several attempts, and reports only the last one.
        inDoubt = primary;
        failure = unconfirmed(primary, cause);
        isPassing = !FINAL_CODES.includes((cause as { code?: unknown }).code);
      }
      this.#refuseIfStopped();
      if (!isPassing || this.#clock.nowMs() + RETRY_MS >= untilMs) throw failure;
      await this.#waiters.until(() => false, this.#clock.nowMs() + RETRY_MS);
    }
  }

  async #ask(primary: string | undefined, request: Uint8Array): Promise<WriteAnswer> {
    if (primary === undefined) {
      const reason = `${this.#store.datacenter} is not a member of a federation`;
      return { type: 'refused', reason, refusal: 'not-federated' };
    }
    // A last attempt with little time would end in doubt, where a whole one gets an answer.
    const limits = { timeoutMs: TIMEOUT_MS, signal: this.#stopped };
    return await this.#server.call(primary, WRITE_METHOD, request, limits);
  }

  #refuseIfStopped(): void {
    if (this.#stopped.aborted) throw new ReplicatorError('STOPPED', 'the replicator was stopped');
  }
}

function requestOf(operations: readonly WriteOperation[], id: string): Uint8Array {
  const action = checkedWrite({ type: 'write', claim: undefined, id, operations });
  if (operations.some(({ type }) => type === 'delete-prefix'))
    refuseOption('delete-prefix works only with current().write on the leader of the primary');
  // The encoding replaces half a character, so the primary would write another key.
  if (!operations.every(isFit))
    throw refused('an item is over 16 MiB, or its key has half a character', 'unfit');
  return commandCodec.encode({ action, random: '', pool: [] });
}

function refused(reason: string, refusal?: RoleRefusal): ReplicatorError {
  return new ReplicatorError('REFUSED', reason, refusal && { refusal });
}

function unconfirmed(primary: string | undefined, cause: unknown): ReplicatorError {
  const reason = cause instanceof Error ? cause.message : String(cause);
  const text = `${primary} has not confirmed the write, which may have been applied: ${reason}`;
  return new ReplicatorError('UNREACHABLE', text, { cause });
}
