// Follows the calls of a fleet's machines, and the server that each of them uses.
import type { SimulatedAgent } from '../../src/testing/index.js';
import { DefaultReaders } from './default-readers.js';
import type { Machines } from './machines.js';

/** The time between two changes of a key that every machine watches. */
const CHANGE_SECONDS = 5;
/** The changes begin late enough that a fault at the start of a step interrupts no write. */
const FIRST_CHANGE_SECOND = 2;

/** The calls, moves and problems of all machines during one step of a test. */
export interface Step {
  readonly name: string;
  /** The calls of each second. */
  readonly counts: readonly number[];
  /** The name of a client agent for each time that it has changed its server, sorted. */
  readonly moves: readonly string[];
  /** Failed requests of applications, outdated answers, and watchers that lack a change. */
  readonly problems: readonly string[];
}

export class WatchedFleet {
  readonly machines: Machines;
  readonly readers: DefaultReaders;
  /** The server to which each client agent has sent its last confirmation, by their names. */
  readonly #serverOf = new Map<string, string>();
  #notedCount = 0;

  constructor(machines: Machines) {
    this.machines = machines;
    this.readers = new DefaultReaders(machines);
  }

  /** Counts the calls while `work` runs, up to the next whole second. */
  async step(name: string, work: () => Promise<unknown>): Promise<Step> {
    const { federation, calls, applications } = this.machines;
    const { readers } = this;
    this.#takeMoves();
    const failureCount = applications.failures.length;
    let isWorking = true;
    const working = work().finally(() => {
      isWorking = false;
    });
    const counts: number[] = [];
    while (isWorking) {
      const before = calls.length;
      const isChangeDue = counts.length % CHANGE_SECONDS === FIRST_CHANGE_SECOND;
      await Promise.all([federation.sleep(1000), isChangeDue && readers.change()]);
      counts.push(calls.length - before);
    }
    await working;
    return {
      name,
      counts,
      moves: this.#takeMoves(),
      problems: [
        ...applications.failures.slice(failureCount),
        ...readers.failures.splice(0),
        ...readers.outdatedWatchers().map((client) => `the watcher on ${client} lacks a change`),
      ],
    };
  }

  /** The client agents that used a server at the end of the last step. */
  clientsOf({ name }: SimulatedAgent): string[] {
    return [...this.#serverOf].flatMap(([client, at]) => (at === name ? client : [])).sort();
  }

  async leader(): Promise<SimulatedAgent> {
    const { servers, federation } = this.machines;
    const { text } = await federation.agent('dc1').request('GET', '/v1/status/leader');
    return servers.find(({ address }) => text.includes(`${address}:`)) as SimulatedAgent;
  }

  async busiestFollower(): Promise<SimulatedAgent> {
    const leader = await this.leader();
    const followers = this.machines.servers.filter((server) => server !== leader);
    followers.sort((one, other) => this.clientsOf(other).length - this.clientsOf(one).length);
    return followers[0] as SimulatedAgent;
  }

  #takeMoves(): string[] {
    const { calls, servers } = this.machines;
    const moves: string[] = [];
    for (const { from, to, kind } of calls.slice(this.#notedCount)) {
      if (!kind.endsWith('confirmation')) continue;
      const { name } = servers.find(({ address }) => address === to) as SimulatedAgent;
      if (this.#serverOf.get(from) !== name) moves.push(from);
      this.#serverOf.set(from, name);
    }
    this.#notedCount = calls.length;
    return moves.sort();
  }
}
