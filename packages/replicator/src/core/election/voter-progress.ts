import type { VoterProgress } from '../messages.js';
import type { RoleState } from '../role-state.js';
import { datacenterOf } from './voter-state.js';

/**
 * Remembers how far each other voter has come, and tells it in the heartbeats. So a voter whose
 * data directory was replaced by an older copy learns that it has forgotten votes or writes.
 */
export class ProgressMarks {
  readonly #marks: Map<string, VoterProgress> = new Map();

  /** Takes only the sender's own mark from a heartbeat. */
  note(from: string, marks: readonly VoterProgress[]): void {
    const mark = marks.find(({ id }) => datacenterOf(id) === from);
    const known = this.#marks.get(from);
    if (mark === undefined || (known?.id === mark.id && isBehind(mark, known))) return;
    this.#marks.set(from, mark);
  }

  /** The marks for a heartbeat. Those of former members are dropped. */
  list(state: RoleState): readonly VoterProgress[] {
    for (const name of this.#marks.keys()) {
      if (state.record?.members.includes(name) !== true) this.#marks.delete(name);
    }
    const own = progressOf(state);
    return [...(own === undefined ? [] : [own]), ...this.#marks.values()];
  }
}

/** Whether another datacenter has seen this one further on than it is. */
export function hasGoneBack(state: RoleState, marks: readonly VoterProgress[]): boolean {
  const own = progressOf(state);
  return own !== undefined && marks.some((mark) => mark.id === own.id && isBehind(own, mark));
}

function progressOf({ voter, revision }: RoleState): VoterProgress | undefined {
  return voter && { id: voter.id, revision, saveCount: voter.saveCount };
}

function isBehind(one: VoterProgress, other: VoterProgress): boolean {
  return one.revision < other.revision || one.saveCount < other.saveCount;
}
