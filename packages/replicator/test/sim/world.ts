import { type Rng, seededRng } from '@konsul/runtime';
import {
  type DifferenceSize,
  defaultReplicatorConfig,
  type ReplicatorEffect,
  type RequestMessage,
  type ResponseMessage,
  type RoleAction,
  type RoleState,
  reduceRole,
} from '../../src/core/index.js';
import type { Message } from '../../src/core/messages.js';
import { isPrimary } from '../../src/core/role-state.js';
import { withoutSecrets } from '../../src/core/secrecy.js';
import {
  bytesOf,
  Datacenter,
  numberOf,
  type Proposal,
  resultOf,
  type Truth,
} from './datacenter.js';
import { describeAction, describeMessage } from './describe.js';
import { Judge, KEYS } from './judge.js';
import { type Letter, readLetter, writeLetter } from './letters.js';
import { describeContent, type Envelope, Network } from './network.js';

export const NAMES: readonly string[] = ['dc1', 'dc2', 'dc3'];

/** The functions that a test may replace to plant a bug. */
export interface Parts {
  readonly reduce: typeof reduceRole;
  readonly deliver: (message: RequestMessage | ResponseMessage) => RequestMessage | ResponseMessage;
  readonly withoutSecrets: typeof withoutSecrets;
  /** If true, a member that lost its data stays outside the federation until a `join`. */
  readonly isJoinExplicit?: boolean;
  /** The most items that one command may list; see `RoleContext.namedMax`. */
  readonly namedMax?: number;
  /** The largest difference that is applied in one command. Absent: answers are not gathered. */
  readonly wholeMax?: DifferenceSize;
  /** If true, the judge excuses no state in which a copy is unfinished. */
  readonly isAlwaysWhole?: boolean;
}

export const soundParts: Parts = {
  reduce: reduceRole,
  deliver: (message) => message,
  withoutSecrets,
};

const ENVELOPES_MAX = 40;
const ANSWER_BYTES: readonly number[] = [1, 80, 1_000_000];

/** Three datacenters, the links between them, and clients. */
export class World {
  readonly judge: Judge = new Judge();
  readonly network: Network = new Network();
  readonly datacenters: readonly Datacenter[];
  readonly log: string[] | undefined;
  readonly rng: Rng;
  readonly #parts: Parts;
  #nowMs = 0;
  readonly #requests = new Map<string, { readonly to: string; readonly callId: number }>();
  #requestCount = 0;
  #lastWrite = 0;
  /** True when commits take effect at once; otherwise they wait for an operation. */
  readonly #isPrompt: boolean;
  #isSettling = false;
  #changedAtMs = 0;

  constructor(seed: number, parts: Parts, log?: string[]) {
    this.rng = seededRng(seed);
    this.#parts = parts;
    this.log = log;
    this.#isPrompt = seed % 3 !== 0;
    const config = {
      ...defaultReplicatorConfig,
      answerBytesMax: ANSWER_BYTES[seed % ANSWER_BYTES.length] ?? 1,
      pullIntervalMs: 100,
      waitMs: 500,
      callTimeoutMs: 2_000,
      retryMsMin: 50,
      retryMsMax: 2_000,
      freezeMsMax: 4_000,
    };
    this.datacenters = NAMES.map(
      (name) =>
        new Datacenter({
          name,
          rng: this.rng,
          config,
          reduce: parts.reduce,
          namedMax: parts.namedMax,
          wholeMax: parts.wholeMax,
          execute: (effect, truth) => this.#execute(name, effect, truth),
        }),
    );
    for (const datacenter of this.datacenters) datacenter.elect(NAMES);
    this.judge.datacenters = this.datacenters;
    this.judge.isAlwaysWhole = parts.isAlwaysWhole === true;
  }

  /** Ends an operation. */
  endTurn(): void {
    if (this.#isPrompt) this.#commitAll();
  }

  /** Restores all links and lets time pass without further operations. */
  settle(): void {
    this.log?.push('settle');
    this.#isSettling = true;
    this.network.healAll();
    this.#changedAtMs = this.#nowMs;
    // Run until nothing has changed for 7 s. All timers are shorter, so nothing more can happen
    // after that.
    for (let round = 0; round < 60 && this.#nowMs < this.#changedAtMs + 7_000; round += 1) {
      this.calm(20);
    }
    this.judge.onSettled(this.datacenters);
  }

  /**
   * Lets everything work for a while: proposals commit, and messages arrive unless their link is
   * cut.
   */
  calm(roundCount: number): void {
    for (let round = 0; round < roundCount; round += 1) {
      this.#commitAll();
      const envelope = this.network.take(0);
      if (envelope === undefined) this.pass(50);
      else if (!this.network.isBlocked(envelope)) this.#deliver(envelope);
    }
    this.#commitAll();
  }

  read(at: Datacenter, key: string): void {
    const value = numberOf(at.data.items.get(key));
    at.lastRead = { key, value, modified: at.data.modified.get(key) };
  }

  write(
    at: Datacenter,
    make: (number: number) => Extract<RoleAction, { type: 'write' }>['operations'],
    was?: number,
  ): void {
    this.#lastWrite += 1;
    const number = this.#lastWrite;
    const { record } = at.data.role;
    const write: Proposal['write'] = { number, was };
    if (record === undefined) {
      this.#writeAlone(at, make(number), number);
      return;
    }
    const { cuts, epoch, primary } = record;
    const isHere = isPrimary(at.data.role, at.name);
    const action: RoleAction = {
      type: 'write',
      claim: isHere ? undefined : { cuts, epoch, primary },
      id: String(number),
      operations: make(number),
    };
    if (isHere) this.propose(at, action, write);
    else this.send(at.name, primary, { type: 'write', action, write });
  }

  /** Writes in a datacenter without a federation, where global data is an ordinary prefix. */
  #writeAlone(
    at: Datacenter,
    operations: Extract<RoleAction, { type: 'write' }>['operations'],
    number: number,
  ): void {
    const index = at.data.index + 1;
    const items = new Map(at.data.items);
    for (const operation of operations) {
      if (operation.type === 'delete-prefix') items.clear();
      else if (operation.type === 'delete') items.delete(operation.key);
      else if (operation.type === 'set') {
        const { key, kind, value } = operation;
        items.set(key, { key, kind, value, version: { run: '', index } });
      }
    }
    const before = at.data;
    const isOther = (key: string): boolean => items.get(key) !== before.items.get(key);
    const changed = KEYS.filter(isOther).map((key) => [key, index] as const);
    const modified = new Map([...before.modified, ...changed]);
    const glimpsed = new Set([...before.glimpsed, number]);
    at.data = { ...before, index, items, modified, glimpsed };
    this.judge.onLocalWrite(before, at.data, number);
    at.step({ type: 'committed', keys: KEYS }, this.#nowMs);
  }

  /**
   * Runs a client's compare-and-set. The client's ModifyIndex is checked in its own datacenter, and
   * the write to the primary then expects the item's version.
   */
  compareAndSet(at: Datacenter): void {
    const read = at.lastRead;
    if (read === undefined || at.data.modified.get(read.key) !== read.modified) return;
    const item = at.data.items.get(read.key);
    const expected = item?.value === undefined ? 'absent' : item.version;
    this.write(
      at,
      (number) => [{ type: 'set', key: read.key, kind: 0, value: bytesOf(number), expected }],
      read.value ?? 0,
    );
  }

  propose(at: Datacenter, action: RoleAction, write?: Proposal['write']): void {
    at.propose(action, { pool: NAMES, write });
  }

  #commitAll(): void {
    for (let isBusy = true; isBusy;) {
      isBusy = false;
      for (const datacenter of this.datacenters) {
        if (datacenter.queue.length === 0) continue;
        this.commit(datacenter);
        isBusy = true;
      }
    }
  }

  commit(at: Datacenter): void {
    const committed = at.commitNext();
    if (committed === undefined) return;
    const { proposal, outcome } = committed;
    const { action } = proposal.command;
    this.#changedAtMs = this.#nowMs;
    this.log?.push(`  ${at.name} commits ${describeAction(action)}: ${outcome.refusal ?? 'done'}`);
    const { known, glimpsed } = this.judge.onCommit(at, committed);
    at.data = { ...at.data, known, glimpsed };
    at.step({ type: 'committed', keys: KEYS }, this.#nowMs);
    const { commandId } = proposal;
    if (commandId === undefined) return;
    if (commandId < 0) {
      const joiner = NAMES[-1 - commandId] ?? '';
      if (outcome.reply?.type !== 'joined') return;
      const { record } = outcome.reply;
      this.send(at.name, joiner, { type: 'joined', action: { type: 'join', record } });
      return;
    }
    const result = resultOf(outcome);
    at.step({ type: 'committed-command', commandId, result }, this.#nowMs, proposal.truth);
  }

  pass(ms: number): void {
    this.#nowMs += ms;
    for (const datacenter of this.datacenters) {
      const deadlineMs = datacenter.core.nextDeadlineMs();
      if (deadlineMs !== undefined && deadlineMs <= this.#nowMs) {
        datacenter.step({ type: 'tick' }, this.#nowMs);
      }
    }
  }

  /** Delivers a request to a deposed Raft leader that does not know it yet. */
  deliverToFormer(detail: number): void {
    const envelope = this.network.peek(detail);
    if (envelope?.content.type !== 'request') return;
    const { from, to, content } = envelope;
    const at = this.datacenters.find(({ name }) => name === to);
    const former = at?.former?.data.role;
    const message = former && this.#read(content, former);
    const answer = message && at?.askFormer(from, message, this.#nowMs);
    if (answer === undefined || this.network.isBlocked(envelope)) return;
    this.network.take(detail);
    this.log?.push(`  ${from} -> former leader of ${to}: ${describeMessage(content.message)}`);
    const { truth } = answer;
    const letter = writeLetter(answer.message, { ...this.#parts, record: former?.record });
    this.send(to, from, { type: 'response', callId: content.callId, ...letter, truth });
  }

  deliverOne(detail: number, isTaken: boolean): void {
    const envelope = this.network.peek(detail);
    if (envelope === undefined || this.network.isBlocked(envelope)) return;
    if (isTaken) this.network.take(detail);
    this.#deliver(envelope);
  }

  send(from: string, to: string, content: Envelope['content']): void {
    if (from === to || (this.network.size >= ENVELOPES_MAX && !this.#isSettling)) return;
    if ('message' in content && content.message !== undefined) {
      this.judge.onSent(to, content.message);
    }
    this.network.add({ from, to, content });
  }

  #read<Sent extends Message>(letter: Letter<Sent>, state: RoleState): Sent | undefined {
    const heard = readLetter(letter, {
      state,
      isJoinExplicit: this.#parts.isJoinExplicit === true,
    });
    return heard && (this.#parts.deliver(heard as RequestMessage) as Sent);
  }

  #deliver({ from, to, content }: Envelope): void {
    const at = this.datacenters.find(({ name }) => name === to);
    if (at === undefined) return;
    const said = describeContent(content);
    if (said !== undefined && !this.#isSettling) this.log?.push(`  ${from} -> ${to}: ${said}`);
    switch (content.type) {
      case 'request': {
        this.#requestCount += 1;
        const requestId = this.#requestCount;
        this.#requests.set(`${to}/${requestId}`, { to: from, callId: content.callId });
        const message = this.#read(content, at.data.role);
        if (message !== undefined) {
          at.step({ type: 'request', requestId, from, message }, this.#nowMs);
        } else this.#respond(at, requestId, undefined);
        return;
      }
      case 'response': {
        const message = this.#read(content, at.data.role);
        at.step({ type: 'response', callId: content.callId, message }, this.#nowMs, content.truth);
        return;
      }
      case 'write':
        this.propose(at, content.action, content.write);
        return;
      case 'join':
        at.propose({ type: 'admit', datacenter: from }, { pool: NAMES });
        at.queue.push({ ...(at.queue.pop() as Proposal), commandId: -1 - NAMES.indexOf(from) });
        return;
      case 'joined':
        this.propose(at, content.action);
        return;
    }
  }

  #execute(name: string, effect: ReplicatorEffect, truth: Truth | undefined): void {
    const at = this.datacenters.find((datacenter) => datacenter.name === name);
    if (at === undefined) return;
    switch (effect.type) {
      case 'call': {
        const { callId, message, to } = effect;
        const { record } = at.data.role;
        const letter = writeLetter(message, { ...this.#parts, record, called: to });
        this.send(name, to, { type: 'request', callId, ...letter });
        return;
      }
      case 'respond':
        this.#respond(at, effect.requestId, effect.message);
        return;
      case 'commit':
        at.queue.push({
          command: effect.command,
          commandId: effect.commandId,
          write: undefined,
          truth,
        });
        return;
      case 'confirm-leadership':
      case 'durable':
        throw new Error(`${effect.type} is no effect of this world, which has no elections`);
      case 'forget-call':
      case 'report':
        return;
    }
  }

  #respond(at: Datacenter, requestId: number, message: ResponseMessage | undefined): void {
    const { name, data } = at;
    const request = this.#requests.get(`${name}/${requestId}`);
    if (request === undefined) return;
    const { to, callId } = request;
    const letter = writeLetter(message, { ...this.#parts, record: data.role.record });
    const truth = { from: name, data: at.sourceOf(message) };
    this.send(name, to, { type: 'response', callId, ...letter, truth });
  }
}
