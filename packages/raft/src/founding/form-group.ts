import {
  type Cancel,
  type Clock,
  checkOptions,
  disposable,
  FaultLog,
  hostOutputs,
  type Logger,
  type OptionRules,
  option,
  systemClock,
} from '@konsul/runtime/internal';
import { allMembers } from '../core/membership.js';
import {
  isRaftError,
  type RaftErrorCode,
  type RaftErrorReason,
  reasonOf,
  refuseOption,
} from '../errors.js';
import { serverText } from '../node/option-rules.js';
import type { Raft, RaftNodeStatus } from '../node/raft.js';
import {
  admission,
  isOfOtherGroup,
  isServerReport,
  mayFound,
  type ServerReport,
} from './founding-rules.js';

/** Options of {@link formGroup}. */
export interface FormGroupOptions {
  /** A server that has been started. Its id must come from `loadServerId`. */
  readonly raft: Raft<unknown>;
  /** The address of this server, as given to `createRaft`; one of `addresses`. */
  readonly address: string;
  /** The addresses of all voters, such as DNS names; the same list, in one order, on each server. */
  readonly addresses: readonly string[];
  /** Fetches the `report()` of the server at an address. An answer after 5 s is ignored. */
  readonly ask: (address: string) => Promise<unknown>;
  readonly clock?: Clock;
  /** Gets the reason why a group is not founded or a server is not admitted. */
  readonly logger?: Logger;
}

/** The work of {@link formGroup} on one server. It ends with `close`, or when the server stops. */
export interface GroupFormation {
  /** The answer to another server's `ask`. */
  report(): ServerReport;
  close(): Promise<void>;
}

const ROUND_MS = 1000;
const ASK_TIMEOUT_MS = 5000;
/** Servers rarely start at the same instant, so the first rounds log no missing answer. */
const QUIET_MS = 3000;
const GROUP = '';
const CAN_BE_SET = 'the members of the Raft group can be set again';

const PASSING: ReadonlySet<RaftErrorCode | RaftErrorReason | undefined> = new Set([
  'NOT_LEADER',
  'DROPPED',
  'OVERLOADED',
  'OUTCOME_UNKNOWN',
  'STOPPED',
  'ALREADY_BOOTSTRAPPED',
  'change-in-progress',
  'transfer-in-progress',
  'configuration-changed',
] as const);

const RULES: OptionRules<FormGroupOptions> = {
  required: {
    raft: option.methods<Raft<unknown>>('status', 'bootstrap', 'changeMembership'),
    address: serverText,
    addresses: option.texts,
    ask: option.callback,
  },
  optional: { clock: option.clock, logger: option.logger },
};

/**
 * Founds a group once, and keeps a voter at each address. Call it at every start of every server.
 *
 * The server at the first address founds the group when all servers have answered that they have
 * none. The leader adds each server with a new id, in place of the member that had its address. It
 * removes no other member. While all voters answer the leader, nobody is asked.
 *
 * @throws RaftError INVALID_CONFIG; STOPPED when `raft` was not started.
 */
export function formGroup(options: FormGroupOptions): GroupFormation & AsyncDisposable {
  checkOptions(options, RULES, refuseOption);
  const { address, addresses, raft } = options;
  if (!addresses.includes(address)) {
    refuseOption(`addresses must contain ${address}; they are ${addresses.join(', ')}`);
  }
  if (new Set(addresses).size < addresses.length) refuseOption('addresses must all differ');
  raft.status();
  return disposable(new Formation(options));
}

class Formation implements GroupFormation {
  readonly #options: FormGroupOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #faults: FaultLog;
  readonly #quietUntilMs: number;
  readonly #timers = new Set<Cancel>();
  #isClosed = false;

  constructor(options: FormGroupOptions) {
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
    this.#logger = hostOutputs(options).logger;
    this.#faults = new FaultLog({ logger: this.#logger, clock: this.#clock });
    this.#quietUntilMs = this.#clock.nowMs() + QUIET_MS;
    this.#after(0, () => void this.#round());
  }

  report(): ServerReport {
    const { id, lastIndex, term, configuration } = this.#options.raft.status();
    const withoutLog = term > 0 ? 'voted' : 'empty';
    const state = lastIndex > 0 ? 'member' : withoutLog;
    const members = allMembers(configuration).map((member) => member.id);
    return { id, address: this.#options.address, state, members };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const cancel of this.#timers) cancel();
  }

  async #round(): Promise<void> {
    const { raft, address, addresses } = this.#options;
    const status = raft.status();
    if (!status.isRunning) return;
    for (const member of allMembers(status.configuration)) {
      const fields = { address: member.address };
      this.#faults.clear(
        member.address,
        'a server that was waited for is in the Raft group',
        fields,
      );
    }
    try {
      if (status.role === 'leader') await this.#admit(status);
      else if (status.lastIndex === 0 && address === addresses[0]) await this.#found();
      else if (status.leader !== undefined) {
        this.#faults.clear(GROUP, 'another server leads the Raft group and sets its members');
      }
    } catch (error) {
      if (!isPassing(error)) {
        const fields = { error: reasonOf(error) };
        this.#faults.raise(
          GROUP,
          fields.error,
          'the members of the Raft group cannot be set',
          fields,
        );
      }
    }
    this.#after(ROUND_MS, () => void this.#round());
  }

  async #found(): Promise<void> {
    const { raft, addresses } = this.#options;
    const answers = await Promise.all(addresses.map((address) => this.#ask(address)));
    const reports = answers.filter((report) => report !== undefined);
    if (this.#isClosed || reports.length < addresses.length) return;
    if (mayFound(reports)) {
      await raft.bootstrap({ voters: reports.map(({ id, address }) => ({ id, address })) });
      this.#faults.clear(GROUP, CAN_BE_SET);
      this.#logger.info('a new Raft group was bootstrapped', { addresses });
    } else if (reports.every(({ state }) => state !== 'member')) {
      throw new Error(
        'servers have voted, but none has a log; empty all their directories to bootstrap a new group',
      );
    }
  }

  /** Asks only at addresses without a voter that answers, and admits one server in each round. */
  async #admit({ configuration, configurationIndex, peers }: RaftNodeStatus): Promise<void> {
    const { raft, addresses } = this.#options;
    const silent = peers.filter((peer) => peer.lastContactMs > ROUND_MS).map(({ id }) => id);
    const served = configuration.voters.filter(({ id }) => !silent.includes(id));
    const open = addresses.filter((address) => !served.some((voter) => voter.address === address));
    if (open.length === 0) this.#faults.clear(GROUP, 'the Raft group has a voter at each address');
    // Raft itself logs a member that does not answer.
    const isMember = (address: string): boolean =>
      allMembers(configuration).some((one) => one.address === address);
    const reports = await Promise.all(open.map((address) => this.#ask(address, isMember(address))));
    for (const report of reports) {
      if (this.#isClosed || report === undefined) continue;
      if (isOfOtherGroup(configuration, report)) {
        this.#logOtherGroup(report);
        continue;
      }
      const changes = admission(configuration, report);
      if (changes.length === 0) continue;
      const expected = { expectedConfigurationIndex: configurationIndex };
      if ((await raft.changeMembership(changes, expected)) === configurationIndex) continue;
      this.#faults.clear(GROUP, CAN_BE_SET);
      this.#logger.info('a server was admitted to the Raft group', { changes });
      return;
    }
  }

  #logOtherGroup({ id, address }: ServerReport): void {
    // The key differs from the address, whose faults end with every answer.
    this.#faults.raise(`${id} ${address}`, 'other-group', 'a server of another group is refused', {
      peer: id,
      address,
      reason: 'other-group',
      cure: 'find out which group has the data that you need; then empty the directories of the other',
    });
  }

  async #ask(address: string, isQuiet = false): Promise<ServerReport | undefined> {
    if (address === this.#options.address) return this.report();
    let cancel: Cancel | undefined;
    try {
      const answer = await new Promise((resolve, reject) => {
        cancel = this.#after(ASK_TIMEOUT_MS, () => reject(new Error('no answer came in time')));
        Promise.resolve(this.#options.ask(address)).then(resolve, reject);
      });
      if (!isServerReport(answer)) throw new Error('the answer is not the result of report()');
      // An old answer of DNS can lead to another server.
      if (answer.address !== address) throw new Error(`the server of ${answer.address} answers`);
      this.#faults.clear(address, 'a server of the Raft group answers', { address });
      return answer;
    } catch (error) {
      if (isQuiet || this.#isClosed || this.#clock.nowMs() < this.#quietUntilMs) return undefined;
      this.#faults.raise(address, 'no-report', 'the Raft group waits for a server', {
        address,
        error: reasonOf(error),
        cure: 'start the server, or correct its address or whatever the error names; a group is bootstrapped only when all answer',
      });
      return undefined;
    } finally {
      cancel?.();
    }
  }

  #after(delayMs: number, callback: () => void): Cancel | undefined {
    if (this.#isClosed) return undefined;
    const stop = this.#clock.schedule(this.#clock.nowMs() + delayMs, () => {
      this.#timers.delete(cancel);
      callback();
    });
    const cancel = (): void => {
      this.#timers.delete(cancel);
      stop();
    };
    this.#timers.add(cancel);
    return cancel;
  }
}

/** Whether an election or another change has come between, so that the next round may succeed. */
function isPassing(error: unknown): boolean {
  return isRaftError(error) && PASSING.has(error.code === 'REFUSED' ? error.reason : error.code);
}
