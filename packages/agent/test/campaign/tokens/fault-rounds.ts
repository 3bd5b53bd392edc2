// In each round, callers ask the client agent default and stale questions at the same time, while its
// server has a fault, and data and tokens change.
import type { NetworkEvent } from '@konsul/simulation';
import type { SimulatedAgent } from '../../../src/testing/index.js';
import type { AuditCheck } from './audit-check.js';
import { CATALOG_QUESTIONS, KEY_QUESTIONS, type Question, withParameter } from './fleet.js';
import { type Operator, TOKENS, type Token } from './operator.js';
import { Reader } from './reader.js';
import { SERVER_FAULTS, type ServerFault, ServerFaults } from './server-faults.js';
import type { TokensRun } from './tokens-run.js';
import { Watcher } from './watcher.js';

const DATACENTER = 'dc1';
const SERVER_PORT = 8300;
const CHANGE_COUNT = 3;
/** Each change is followed by reads for longer than a stale answer may lag. */
const READ_COUNT = 6;
const READ_PAUSE_MS = 250;
const WAIT_MS = 2000;
/** After this time without a stale read, no long poll reports the changes of stale answers. */
const UNWATCHED_MS = 65_000;

/** The other answers list the servers, which the faults change more often than references are read. */
const QUESTIONS = [...KEY_QUESTIONS, ...CATALOG_QUESTIONS.filter(({ url }) => /web/i.test(url))];

/** Knows the address to which a client agent has sent its last call. */
export class CalledServer {
  address = '';

  readonly observe = ({ type, from, to }: NetworkEvent): void => {
    const isCall = type === 'stream-delivered' && to.port === SERVER_PORT;
    if (isCall && from.host.startsWith('10.1.1.')) this.address = to.host;
  };
}

export interface FaultRoundsOptions {
  readonly run: TokensRun;
  readonly audit: AuditCheck;
  readonly operator: Operator;
  readonly called: CalledServer;
}

export class FaultRounds {
  readonly #options: FaultRoundsOptions;
  readonly #faults: ServerFaults;
  readonly #client: SimulatedAgent;
  readonly #question: Question;
  readonly #tokens: readonly Token[];
  readonly #default: readonly Reader[];
  readonly #stale: readonly Reader[];

  constructor(options: FaultRoundsOptions) {
    const { run, audit, operator } = options;
    this.#options = options;
    this.#faults = new ServerFaults(run, operator, () => this.#findServer());
    this.#client = run.federation.agent(DATACENTER);
    this.#question = run.oneOf(...QUESTIONS);
    this.#tokens = run.shuffled(TOKENS).slice(0, 2);
    const readersOf = (mode: string): Reader[] => {
      const url = withParameter(this.#question.url, mode);
      const place = { run, audit, agent: this.#client, url };
      return this.#tokens.map((token) => new Reader(place, { token, way: 'header' }));
    };
    this.#default = readersOf('');
    this.#stale = readersOf('stale');
  }

  async play(): Promise<void> {
    const { run, operator } = this.#options;
    const unwatched = run.oneOf(...SERVER_FAULTS);
    for (const fault of run.shuffled(SERVER_FAULTS)) {
      for (const token of this.#tokens) await operator.widen(token);
      // An agent caches an answer at its second request.
      for (const _ of ['first', 'second']) await this.#compare([...this.#default, ...this.#stale]);
      await this.#playRound(fault, fault === unwatched);
    }
  }

  /**
   * @param isUnwatched - whether the stale readers pause until the end of the round. Only the
   * confirmations of default reads then speak for their answers.
   */
  async #playRound(fault: ServerFault, isUnwatched: boolean): Promise<void> {
    const { run } = this.#options;
    const before = await this.#findServer();
    run.note(`a round at the client agent of ${before.name}: ${fault}`);
    run.count(`rounds at a client agent: ${fault}`);
    if (isUnwatched) await run.federation.sleep(UNWATCHED_MS);
    const readers = isUnwatched ? this.#default : [...this.#default, ...this.#stale];
    await this.#faults.during(fault, async () => {
      for (let count = 0; count < CHANGE_COUNT; count += 1) await this.#changeAndRead(readers);
    });
    await this.#compare(this.#default);
    await this.#compare(this.#stale);
    if ((await this.#findServer()) !== before) run.count(`moves of the client agent: ${fault}`);
  }

  async #changeAndRead(readers: readonly Reader[]): Promise<void> {
    const { run } = this.#options;
    const paused = this.#stale.filter((reader) => !readers.includes(reader));
    await this.#compare(readers);
    const watched = readers.filter(() => run.oneOf(true, false, false));
    const watchers = watched.map((reader) => new Watcher(reader, WAIT_MS));
    await Promise.all([this.#change(), this.#compare(readers)]);
    for (let count = 0; count < READ_COUNT; count += 1) {
      await Promise.all([this.#compare(readers), ...paused.map((one) => one.readReference())]);
      await run.federation.sleep(READ_PAUSE_MS);
    }
    await Promise.all(watchers.map((watcher) => watcher.judge(0)));
  }

  async #change(): Promise<void> {
    const { run, operator } = this.#options;
    if (run.oneOf(true, true, false)) await operator.changeData(DATACENTER, this.#question);
    else await operator.writeToken(run.oneOf(...this.#tokens));
  }

  async #compare(readers: readonly Reader[]): Promise<void> {
    const { run } = this.#options;
    await Promise.all(
      readers.map(async (reader) => {
        await run.federation.sleep(run.oneOf(0, 0, 5, 30));
        await reader.readReference();
        await reader.compare();
      }),
    );
  }

  async #findServer(): Promise<SimulatedAgent> {
    const { run, called } = this.#options;
    return await run.until('the client agent has a server', async () => {
      await run.must(this.#client.name, 'GET status/leader');
      return run.serversOf(DATACENTER).find(({ address }) => address === called.address);
    });
  }
}
