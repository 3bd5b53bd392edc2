import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { onTestFinished } from 'vitest';
import { finish, pass } from '../../../../test/support/steps.js';
import { voterNames } from '../../src/core/election/voter-state.js';
import type { RoleCommand, Version } from '../../src/core/index.js';
import type { Message } from '../../src/core/messages.js';
import { isOpen } from '../../src/core/role-state.js';
import { createReplicator, MemoryStore, type Replicator } from '../../src/index.js';
import type { ElectionPart } from '../../src/store.js';
import { messageCodec } from '../../src/wire/message-codec.js';
import { type Sealed, sealedCodec } from '../../src/wire/sealed-codec.js';

/** A datacenter's store, and the host of its replicator. Tests set the fields to cause faults. */
export class Datacenter extends MemoryStore {
  replicator!: Replicator;
  part: ElectionPart = 'voter';
  acknowledgement: 'durable' | 'primary' = 'primary';
  isDeposed = false;
  logBlocker: string | undefined;
  beforeCommit: ((command: RoleCommand) => Promise<void> | undefined) | undefined;
  readonly log: RoleCommand[] = [];

  get isServing(): boolean {
    return isOpen(this.state, this.datacenter) && this.replicator.hasLease();
  }

  get voters(): readonly string[] {
    return voterNames(this.state.voter);
  }

  write(key: string): Promise<Version> {
    return this.replicator.write([{ type: 'set', key, kind: 0, value: new Uint8Array(1) }]);
  }

  override async commit(command: RoleCommand): ReturnType<MemoryStore['commit']> {
    await this.beforeCommit?.(command);
    this.log.push(command);
    return await super.commit(command);
  }
}

/** Real replicators on virtual time. dc1 is the primary, dc2 a voter, and dc3 a witness. */
export class RunningFederation {
  readonly clock: VirtualClock = new VirtualClock();
  readonly dc1: Datacenter = new Datacenter('dc1');
  readonly dc2: Datacenter = new Datacenter('dc2');
  readonly dc3: Datacenter = new Datacenter('dc3');
  /** Asked when a call begins, and again for its answer. */
  isLost: (call: { from: string; to: string; type: Message['type'] }) => boolean = () => false;
  readonly #running = new Map<string, Replicator>();
  #seed = 0;

  static async start(
    acknowledgement: Datacenter['acknowledgement'] = 'primary',
  ): Promise<RunningFederation> {
    const federation = new RunningFederation();
    const { clock, dc1, dc2, dc3 } = federation;
    dc1.acknowledgement = acknowledgement;
    dc3.part = 'witness';
    await federation.run(dc1).found();
    for (const one of [dc2, dc3]) await finish(clock, federation.run(one).join('dc1'));
    await federation.until(() => [dc1, dc2, dc3].every(({ voters }) => voters.length === 3));
    await pass(clock, 1_000);
    return federation;
  }

  /** Starts a datacenter's replicator in place of the former one. */
  run(store: Datacenter): Replicator {
    const { datacenter } = store;
    this.#running.get(datacenter)?.stop();
    store.replicator = createReplicator({
      datacenter,
      store,
      peers: {
        datacenters: () => [...this.#running.keys()],
        call: (to, bytes) => this.#call(datacenter, to, bytes),
      },
      mayJoin: () => true,
      elections: {
        acknowledgement: store.acknowledgement,
        part: () => store.part,
        logBlocker: () => store.logBlocker,
        async confirmLeadership() {
          if (store.isDeposed) throw new Error('another server leads');
        },
      },
      clock: this.clock,
      rng: seededRng(++this.#seed),
      logger: silentLogger,
    });
    this.#running.set(datacenter, store.replicator);
    onTestFinished(() => store.replicator.stop());
    return store.replicator;
  }

  isolate(name: string): void {
    this.isLost = ({ from, to }) => from === name || to === name;
  }

  /** Fails if two primaries serve at once meanwhile. */
  async until(isDone: () => boolean): Promise<void> {
    for (let waitedMs = 0; !isDone(); waitedMs += 100) {
      if (waitedMs > 60_000) throw new Error(`still false after a minute: ${isDone}`);
      await pass(this.clock, 100);
      if (this.dc1.isServing && this.dc2.isServing) throw new Error('two primaries serve');
    }
  }

  async #call(from: string, to: string, bytes: Uint8Array): Promise<Uint8Array> {
    const { type } = messageCodec.decode((sealedCodec.decode(bytes) as Sealed).content) as Message;
    await new Promise<void>((resolve) => this.clock.schedule(this.clock.nowMs() + 5, resolve));
    if (this.isLost({ from, to, type })) throw new Error('the call is lost');
    const answer = await this.#running.get(to)!.handle(from, bytes);
    if (this.isLost({ from, to, type })) throw new Error('the answer is lost');
    return answer;
  }
}
