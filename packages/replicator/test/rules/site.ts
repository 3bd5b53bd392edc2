import { answerPull } from '../../src/core/answer-pull.js';
import { claimOf } from '../../src/core/claim.js';
import { syncedVersionOf } from '../../src/core/history.js';
import {
  type Answer,
  type Beat,
  emptyRoleState,
  type Item,
  ItemIndex,
  type Pull,
  type PullQuery,
  type RoleAction,
  type RoleOutcome,
  type RoleRefusal,
  type RoleState,
  reduceRole,
} from '../../src/core/index.js';
import { readAnswer } from '../../src/core/read-answer.js';
import { beatOf } from '../../src/core/role/hearing.js';
import { assertRole } from '../../src/core/role-invariants.js';
import { seenBy } from '../../src/core/role-state.js';

let drawn = 0;
/** A number that was never returned before, as 16 digits. */
export function draw(): string {
  drawn += 1;
  return drawn.toString(16).padStart(16, '0');
}

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = (item: Item | undefined): string | undefined =>
  item?.value === undefined ? undefined : new TextDecoder().decode(item.value);

const POOL = ['dc1', 'dc2', 'dc3'];

/** One datacenter without a leader; the test does the leader's work. */
export class Site {
  readonly datacenter: string;
  state: RoleState = emptyRoleState;
  readonly items: Map<string, Item> = new Map();
  readonly setAside: string[] = [];
  readonly index: ItemIndex = new ItemIndex();
  readonly #writes: Set<string> = new Set();
  #logIndex = 0;

  constructor(datacenter: string) {
    this.datacenter = datacenter;
  }

  /** Commits an action. It must not be refused, unless the test expects that refusal. */
  do(action: RoleAction, refusal?: RoleRefusal): RoleOutcome {
    this.#logIndex += 1;
    const outcome = reduceRole(
      this.state,
      { action, random: draw(), pool: POOL },
      {
        datacenter: this.datacenter,
        index: this.#logIndex,
        items: { get: (key) => this.items.get(key), items: () => this.items.values() },
        isKnownWrite: (id) => this.#writes.has(id),
      },
    );
    if (outcome.refusal !== refusal) throw new Error(`${action.type}: ${outcome.refusal}`);
    if (action.type !== 'restore') assertRole(this.state, outcome.state, this.datacenter);
    this.state = outcome.state;
    for (const [key, item] of outcome.changes) {
      if (item === undefined) this.items.delete(key);
      else this.items.set(key, item);
      this.index.refresh(key, item);
    }
    for (const { item, reason } of outcome.setAside) {
      this.setAside.push(`${item.key}=${textOf(item) ?? 'gone'} ${reason}`);
    }
    if (outcome.writeId !== undefined) this.#writes.add(outcome.writeId);
    return outcome;
  }

  set(key: string, text: string): RoleOutcome {
    const value = bytesOf(text);
    const operations = [{ type: 'set', key, kind: 0, value } as const];
    return this.do({ type: 'write', claim: undefined, id: undefined, operations });
  }

  delete(...keys: string[]): RoleOutcome {
    const operations = keys.map((key) => ({ type: 'delete', key }) as const);
    return this.do({ type: 'write', claim: undefined, id: undefined, operations });
  }

  /** The live items as `key=text`. */
  get data(): string[] {
    const live = [...this.items.values()].filter(({ value }) => value !== undefined);
    return live.map((item) => `${item.key}=${textOf(item)}`).sort();
  }

  get beat(): Beat {
    const beat = beatOf(this.state);
    if (beat === undefined) throw new Error(`${this.datacenter} belongs to no federation`);
    return beat;
  }

  hear(from: Site, beat: Beat = from.beat): RoleOutcome {
    return this.do({ type: 'hear', from: from.datacenter, message: beat });
  }

  /** Sends this site's pending `Ask` to another site and handles the answer. */
  ask(other: Site): void {
    const { record, closed } = this.state;
    if (record === undefined || closed === undefined) throw new Error('there is no question');
    const message = { type: 'ask', record, question: closed.question } as const;
    const { reply } = other.do({ type: 'hear', from: this.datacenter, message });
    if (reply?.type !== 'beat' && reply?.type !== 'stranger') throw new Error('no answer');
    this.do({ type: 'hear', from: other.datacenter, message: reply });
  }

  pullFrom(query: PullQuery, parts: Partial<Pull> = {}): Pull {
    const { record, line, catchUp } = this.state;
    if (record === undefined) throw new Error(`${this.datacenter} belongs to no federation`);
    return {
      type: 'pull',
      federation: record.id,
      claim: claimOf(record),
      number: 1,
      isRecovery: false,
      position: catchUp?.position ?? syncedVersionOf(line),
      by: catchUp?.by,
      last: line.at(-1),
      seen: seenBy(this.state),
      revision: undefined,
      wish: query,
      waitMs: 0,
      ...parts,
    };
  }

  answer(pull: Pull, bytesMax = 1_000_000): Answer {
    const answer = answerPull(this.view, pull, { bytesMax, isLate: true });
    if (answer === undefined) throw new Error(`${this.datacenter} has nothing to say`);
    return answer;
  }

  get view(): Parameters<typeof answerPull>[0] {
    const items = { get: (key: string) => this.items.get(key), items: () => this.items.values() };
    return { datacenter: this.datacenter, state: this.state, items, index: this.index };
  }

  /**
   * Applies one answer to a pull.
   *
   * @returns true when this site has all data afterwards.
   */
  take(pull: Pull, answer: Answer, from?: Site): boolean {
    const todo = pull.wish.type === 'buckets' ? pull.wish.buckets : [];
    const reading = readAnswer(this.view, { pull, todo }, answer);
    if (reading.type === 'level') return true;
    if (reading.type !== 'take-over') throw new Error(`not to be taken: ${reading.type}`);
    const { takeOver } = reading;
    this.do(
      from === undefined
        ? { type: 'apply', ...takeOver }
        : { type: 'merge', from: from.datacenter, ...takeOver },
    );
    return takeOver.rest === undefined;
  }

  /**
   * Pulls from a source until this site has all its data: as changes, by a comparison, or by a
   * merge.
   */
  follow(source: Site): void {
    const isRecovery = this.state.closed !== undefined;
    const from = isRecovery ? source : undefined;
    if (!isRecovery && syncedVersionOf(this.state.line) !== undefined) {
      const pull = this.pullFrom({ type: 'changes', nodes: undefined });
      const answer = source.answer(pull);
      if (answer.content.type === 'changes') {
        if (!this.take(pull, answer)) this.follow(source);
        return;
      }
    }
    this.compare(source, from);
  }

  compare(source: Site, from?: Site): void {
    const parts = { isRecovery: from !== undefined };
    const first = this.pullFrom({ type: 'digests', nodes: this.index.nodeDigests() }, parts);
    const answer = source.answer(first);
    const reading = readAnswer(this.view, { pull: first, todo: [] }, answer);
    if (reading.type !== 'go-on') {
      this.take(first, answer, from);
      return;
    }
    const { position, by, todo } = reading.progress;
    const known = this.index.itemDigests(todo);
    const query = {
      type: 'buckets',
      buckets: todo,
      after: undefined,
      known,
      isLast: true,
    } as const;
    const pull = this.pullFrom(query, { ...parts, position, by, revision: answer.revision });
    if (!this.take(pull, source.answer(pull), from)) throw new Error('one answer must do');
  }
}

/** Creates a federation with dc1 as primary; the other datacenters join and copy all its data. */
export function federate(...names: readonly string[]): readonly [Site, Site, Site] {
  const sites = ['dc1', 'dc2', 'dc3'].map((name) => new Site(name));
  const [dc1, dc2, dc3] = sites as [Site, Site, Site];
  dc1.do({ type: 'found', secret: draw() });
  for (const site of [dc2, dc3]) {
    if (names.includes(site.datacenter)) joinBy(dc1, site);
  }
  return [dc1, dc2, dc3];
}

export function joinBy(primary: Site, joiner: Site): void {
  const { reply } = primary.do({ type: 'admit', datacenter: joiner.datacenter });
  if (reply?.type !== 'joined') throw new Error('not admitted');
  joiner.do({ type: 'join', record: reply.record });
  joiner.follow(primary);
}

/**
 * Promotes a site to primary as an operator would. The `answering` sites report their versions, and
 * their data is merged if they have versions that it lacks.
 */
export function promote(site: Site, ...answering: readonly Site[]): void {
  const { epoch } = site.beat.record;
  site.do({ type: 'promote', epoch, without: 'nobody' });
  for (const other of answering) {
    if (site.state.closed === undefined) return;
    site.ask(other);
  }
  for (const other of answering) {
    const heard = site.state.closed?.heard.find(
      ({ datacenter }) => datacenter === other.datacenter,
    );
    if (heard !== undefined && isAhead(site, heard.seen)) site.follow(other);
  }
  if (site.state.closed !== undefined) site.do({ type: 'promote', epoch, without: 'silent' });
}

function isAhead(site: Site, seen: readonly { run: string; index: number }[]): boolean {
  const { line } = site.state;
  return seen.some(({ run, index }) => !line.some((one) => one.run === run && one.end >= index));
}
