import { compareVersions, covers } from '../../src/core/history.js';
import type { FederationRecord } from '../../src/core/index.js';
import type { Message } from '../../src/core/messages.js';
import { isOneFederation } from '../../src/core/record.js';
import { assertRole } from '../../src/core/role-invariants.js';
import { isOpen } from '../../src/core/role-state.js';
import { isSameVersion } from '../../src/core/version.js';
import { type Committed, type Data, type Datacenter, numberOf, type Truth } from './datacenter.js';
import { textOf } from './letters.js';
import { findMixture } from './wholeness.js';

export class Violation extends Error {
  override readonly name = 'Violation';
}

type Knowledge = Pick<Data, 'known' | 'glimpsed'>;

export const KEYS: readonly string[] = ['a', 'b', 'c'];

function fail(message: string): never {
  throw new Violation(message);
}

/** True when two datacenters belong to one federation. */
function isAllied(one: Datacenter, other: Datacenter | undefined): boolean {
  const [own, theirs] = [one, other].map((each) => each?.data.role.record);
  return own !== undefined && theirs !== undefined && isOneFederation(own, theirs);
}

/**
 * Checks the invariants at every commit of every datacenter. It identifies each write by its
 * number, and tracks which writes and deletions led to each state. So it does not rely on the
 * histories and versions that it is checking.
 */
export class Judge {
  /**
   * True after a promotion by an operator, or after an unannounced rollback of a state. Some data
   * may then be set aside.
   */
  isForced = false;
  /** True once any datacenter has been reset to an older state. */
  isHurt = false;
  /** True if no difference of the run can exceed the stores' `wholeMax`. */
  isAlwaysWhole = false;
  datacenters: readonly Datacenter[] = [];
  readonly #keyOf = new Map<number, string>();
  /** The writes that ended each value, by overwriting or deleting it. */
  readonly #endedBy = new Map<number, number[]>();
  readonly #accepted = new Map<string, string>();
  readonly #writtenIn = new Map<number, Set<string>>();
  readonly #doomed = new Set<number>();
  readonly #listed = new Set<number>();
  readonly #deletions: { key: string; value: number; by: number }[] = [];
  readonly #handed = new Map<string, Data>();
  /**
   * The federation record after each removal. `#removed` holds the removed datacenters that have
   * not joined again.
   */
  readonly #cuts: FederationRecord[] = [];
  readonly #removed = new Set<string>();
  /** For each secret, the datacenters listed in any record with it. */
  readonly #confidants = new Map<string, Set<string>>();
  acceptedCount = 0;

  /**
   * Checks one commit.
   *
   * @returns the writes that the new state includes.
   */
  onCommit(datacenter: Datacenter, committed: Committed): Knowledge {
    const { proposal, before, after, outcome } = committed;
    const { action } = proposal.command;
    try {
      if (action.type !== 'restore') assertRole(before.role, after.role, datacenter.name);
    } catch (error) {
      fail(`${action.type} in ${datacenter.name}: ${error}`);
    }
    if (outcome.refusal !== undefined) return before;
    if (after.role.record !== before.role.record) this.#noteMembers(after.role.record);
    for (const { item, reason } of outcome.setAside) {
      datacenter.setAside.push(numberOf(item) ?? `${reason} ${item.key}`);
      this.#listed.add(numberOf(item) ?? 0);
    }
    if (action.type === 'write') return this.#onWrite(datacenter, committed);
    if (action.type === 'found') this.#onFound(after);
    if (action.type === 'remove') this.#onRemoved(after, action.datacenter);
    if (action.type === 'admit')
      this.#removed.delete(`${after.role.record?.id}/${action.datacenter}`);
    if (action.type === 'hand-over') {
      this.#checkSuccessor(action.from, before);
      const { record } = after.role;
      this.#handed.set(`${record?.id}/${record?.epoch}/${record?.primary}`, before);
    }
    if (outcome.opened !== undefined) this.#onOpened(datacenter, committed);
    const { truth } = proposal;
    if (truth === undefined || (action.type !== 'apply' && action.type !== 'merge')) {
      return before;
    }
    const isDone = action.rest === undefined;
    this.#checkChanges(datacenter, committed, truth);
    const mixture = this.isAlwaysWhole ? findMixture(committed, truth, this.isHurt) : undefined;
    if (mixture !== undefined) fail(`${datacenter.name} shows ${mixture}`);
    if (action.type === 'apply' && isDone) {
      this.#checkInSync(datacenter, after, truth);
      return truth.data;
    }
    return {
      known: isDone ? new Set([...before.known, ...truth.data.known]) : before.known,
      glimpsed: new Set([...before.glimpsed, ...truth.data.glimpsed]),
    };
  }

  #noteMembers(record: FederationRecord | undefined): void {
    for (const secret of record?.secrets ?? []) {
      const known = this.#confidants.get(secret) ?? [];
      this.#confidants.set(secret, new Set([...known, ...(record?.members ?? [])]));
    }
  }

  /**
   * Checks that a datacenter learns a secret only if it was a member while that secret was in
   * force.
   */
  onSent(to: string, message: Message): void {
    for (const [secret, names] of this.#confidants) {
      if (!names.has(to) && textOf(message).includes(secret)) {
        fail(
          `a ${message.type} tells ${to} the secret of a federation to which it does not belong`,
        );
      }
    }
  }

  /** Checks that the new primary of a handover has every write of the old one. */
  #checkSuccessor(name: string, { known }: Data): void {
    const successor = this.datacenters.find((datacenter) => datacenter.name === name);
    const isInSync = [...known].every((write) => successor?.data.known.has(write));
    if (!isInSync && !this.isHurt) fail(`handed over to ${name}, which is not level`);
  }

  onSetBack(data: Data): void {
    this.isHurt = true;
    for (const item of data.items.values()) this.#doomed.add(numberOf(item) ?? 0);
  }

  /**
   * Records a write made outside any federation. Values that it overwrites or deletes count as
   * ended on purpose, not as lost.
   */
  onLocalWrite(before: Data, after: Data, number: number): void {
    for (const [key, item] of before.items) {
      const value = numberOf(item);
      if (value !== undefined && after.items.get(key) !== item) this.#end(value, number);
    }
  }

  #onFound(after: Data): void {
    for (const item of after.items.values()) this.#belongs(numberOf(item), after);
  }

  #onRemoved({ role: { record } }: Data, name: string): void {
    if (record === undefined) return;
    this.#removed.add(`${record.id}/${name}`);
    this.#cuts.push(record);
  }

  #belongs(value: number | undefined, { role }: Data): void {
    if (value === undefined || role.record === undefined) return;
    const ids = this.#writtenIn.get(value) ?? new Set();
    this.#writtenIn.set(value, ids.add(role.record.id));
  }

  #onWrite(datacenter: Datacenter, { proposal, before, after }: Committed): Knowledge {
    const { write } = proposal;
    const { record } = before.role;
    if (write === undefined || record === undefined) return before;
    const { number, was } = write;
    this.acceptedCount += 1;
    const claim = `${record.id}/${record.cuts}/${record.epoch}`;
    const accepter = this.#accepted.get(claim) ?? datacenter.name;
    this.#accepted.set(claim, accepter);
    // Promotions by operators on both sides of a partition may reach the same epoch. Without such
    // promotions, two primaries must never share one.
    if (accepter !== datacenter.name && !this.isForced) {
      fail(`${accepter} and ${datacenter.name} both accept writes in epoch ${record.epoch}`);
    }
    if (before.known.has(number)) fail(`write ${number} was applied twice in ${datacenter.name}`);
    this.#belongs(number, before);
    for (const [key, item] of before.items) {
      if (after.items.get(key) === item) continue;
      const value = numberOf(item);
      if (value === undefined) continue;
      this.#end(value, number);
      if (was !== undefined && was !== value) {
        fail(`cas by who had read ${was} replaced ${key}=${value} in ${datacenter.name}`);
      }
      if (numberOf(after.items.get(key)) === undefined) {
        this.#deletions.push({ key, value, by: number });
      }
    }
    for (const [key, item] of after.items)
      if (numberOf(item) === number) this.#keyOf.set(number, key);
    return {
      known: new Set([...before.known, number]),
      glimpsed: new Set([...before.glimpsed, number]),
    };
  }

  #end(value: number, by: number): void {
    this.#endedBy.set(value, [...(this.#endedBy.get(value) ?? []), by]);
  }

  #isExplained(value: number, { glimpsed }: Knowledge): boolean {
    return this.#endedBy.get(value)?.some((by) => glimpsed.has(by)) === true;
  }

  /** Checks that no value disappears from a datacenter, or becomes older, without a reason. */
  #checkChanges(datacenter: Datacenter, committed: Committed, truth: Truth): void {
    const { before, after, outcome, proposal } = committed;
    const { action } = proposal.command;
    if (action.type !== 'apply' && action.type !== 'merge') return;
    const given = new Set(outcome.setAside.map(({ item }) => numberOf(item)));
    for (const [key, item] of before.items) {
      const value = numberOf(item);
      const next = after.items.get(key);
      if (value === undefined || numberOf(next) === value) continue;
      const isExplained = this.#isExplained(value, truth.data);
      const isOurs =
        this.#writtenIn.get(value)?.has(before.role.record?.id ?? '') === true &&
        // Exempt values that were in a state when it was rolled back: a backup may bring such lost
        // values back, even to a federation that never had them.
        !this.#doomed.has(value);
      if (given.has(value) && !this.isForced && !isExplained && isOurs) {
        fail(`${key}=${value} was given up in ${datacenter.name} although nobody promoted`);
      }
      // A value that was written in two federations is exempt from the next check: a datacenter
      // that was in both, one after the other, may bring it back as a local key.
      const isOnlyOurs = isOurs && this.#writtenIn.get(value)?.size === 1;
      if (given.has(value) && isExplained && isOnlyOurs && !this.isForced && !this.isHurt) {
        fail(`${key}=${value} was given up in ${datacenter.name} although its source had ended it`);
      }
      if (!given.has(value) && !isExplained && !this.#listed.has(value)) {
        fail(`${key}=${value} vanished from ${datacenter.name}; no deletion explains it`);
      }
      const isBack =
        next !== undefined &&
        covers(action.line, item.version) &&
        compareVersions(action.line, next.version, item.version) < 0;
      if (isBack) fail(`${key} went back from ${value} to ${numberOf(next)} in ${datacenter.name}`);
    }
  }

  #checkInSync(datacenter: Datacenter, after: Data, truth: Truth): void {
    for (const key of KEYS) {
      const [here, there] = [after, truth.data].map(({ items }) => numberOf(items.get(key)));
      if (here !== there) {
        fail(`${datacenter.name} calls itself level and has ${key}=${here}, not ${there}`);
      }
    }
  }

  #onOpened({ name }: Datacenter, { before, after }: Committed): void {
    const { record } = after.role;
    const handed = this.#handed.get(`${record?.id}/${record?.epoch}/${name}`);
    if (handed === undefined || before.role.closed !== undefined || this.isHurt) return;
    if (before.role.record?.epoch === record?.epoch) return;
    for (const key of KEYS) {
      const had = numberOf(handed.items.get(key));
      if (numberOf(after.items.get(key)) !== had) fail(`the switch to ${name} lost ${key}=${had}`);
    }
  }

  /** Checks the invariants that must hold once all links work and no more operations occur. */
  onSettled(datacenters: readonly Datacenter[]): void {
    const members = datacenters.filter(({ data }) => data.role.record !== undefined);
    for (const one of members) {
      this.#checkFollower(one, datacenters);
      this.#checkFarewell(one, members);
    }
    const primary = members.find(({ name, data }) => isOpen(data.role, name));
    if (primary === undefined || !members.every((one) => isAllied(one, primary))) return;
    this.#checkWrites(primary, datacenters);
    if (!this.isHurt) this.#checkDeletions(primary, datacenters);
  }

  #checkFollower(one: Datacenter, all: readonly Datacenter[]): void {
    const { record } = one.data.role;
    const find = (name: string): Datacenter | undefined => all.find((other) => other.name === name);
    for (const other of all) {
      const { record: theirs } = other.data.role;
      if (!isAllied(one, other) || theirs?.primary === record?.primary) continue;
      fail(`${one.name} follows ${record?.primary}, ${other.name} ${theirs?.primary}`);
    }
    const primary = find(record?.primary ?? '');
    // Skip the remaining checks in two cases that only an operator can resolve: the primary was
    // emptied and has other data, or it waits for a member that is gone for good.
    if (primary === undefined || !isAllied(one, primary)) return;
    const isAlone = record?.members.some((name) => !isAllied(one, find(name)));
    if (primary.data.role.closed !== undefined && isAlone === true) return;
    if (!isOpen(primary.data.role, primary.name)) fail(`${primary.name} never opened again`);
    const [own, its] = [one, primary].map(({ data }) => JSON.stringify(data.role.record));
    if (own !== its) fail(`records differ: ${one.name} ${own}, ${primary.name} ${its}`);
    this.#checkMember(one);
    for (const key of KEYS) {
      const [here, there] = [one, primary].map(({ data }) => data.items.get(key));
      const isSame =
        numberOf(here) === numberOf(there) &&
        (numberOf(here) === undefined ||
          (here !== undefined &&
            there !== undefined &&
            isSameVersion(here.version, there.version)));
      if (!isSame)
        fail(`${key} is ${numberOf(here)} in ${one.name}, ${numberOf(there)} at the primary`);
      const value = numberOf(there);
      if (value === undefined || this.isHurt) continue;
      if (this.#writtenIn.get(value)?.has(record?.id ?? '') !== true) {
        fail(`${key}=${value} came from outside and got in`);
      }
    }
  }

  /** Checks that a removed datacenter has heard of its removal from the remaining ones. */
  #checkFarewell({ name, data }: Datacenter, members: readonly Datacenter[]): void {
    const { record } = data.role;
    if (record === undefined || this.isForced || this.isHurt) return;
    const isGone = members.some(({ data: { role } }) => {
      const { id, gone } = role.record ?? {};
      return id === record.id && gone?.includes(name) === true;
    });
    if (isGone) fail(`${name} was removed and does not know it`);
  }

  /**
   * Checks that every follower is a member, and that removed datacenters did not become members
   * again.
   */
  #checkMember({ name, data }: Datacenter): void {
    const { record } = data.role;
    if (record === undefined) return;
    if (!record.members.includes(name)) fail(`${name} follows ${record.primary} and is no member`);
    if (this.isHurt) return;
    if (this.#cuts.some((left) => isOneFederation(left, record) && record.cuts < left.cuts)) {
      fail(`${name} follows ${record.primary}, and a removal is undone`);
    }
    const isBack = this.#removed.has(`${record.id}/${name}`);
    if (isBack && !this.isForced)
      fail(`${name} was removed and is back, though nobody asked for it`);
  }

  /**
   * Checks that every acknowledged write still exists, was superseded, or is in a list of set-aside
   * items.
   */
  #checkWrites(primary: Datacenter, all: readonly Datacenter[]): void {
    const { items, known } = primary.data;
    const there = new Set([...items.values()].map(numberOf));
    for (const [value] of this.#keyOf) {
      if (this.#doomed.has(value) || there.has(value)) continue;
      const isElsewhere = all.some(
        ({ setAside, data }) =>
          setAside.includes(value) ||
          (data.role.record === undefined &&
            [...data.items.values()].map(numberOf).includes(value)),
      );
      if (isElsewhere) continue;
      const isSuperseded = known.has(value)
        ? this.#isExplained(value, primary.data)
        : (this.#endedBy.get(value)?.length ?? 0) > 0;
      if (!isSuperseded) fail(`${value} was acknowledged, is nowhere and in no list`);
    }
  }

  #checkDeletions(primary: Datacenter, all: readonly Datacenter[]): void {
    for (const { key, value, by } of this.#deletions) {
      const isBack = numberOf(primary.data.items.get(key)) === value;
      if (!isBack || primary.data.glimpsed.has(by)) continue;
      const isListed = all.some(
        ({ setAside, data }) =>
          data.role.record === undefined ||
          setAside.some((entry) =>
            typeof entry === 'number' ? this.#keyOf.get(entry) === key : entry.endsWith(` ${key}`),
          ),
      );
      if (!isListed) fail(`${key}=${value} came back after a deletion, and no list says so`);
    }
  }
}
