import { createHash } from 'node:crypto';
import { pick, randomBelow } from '@konsul/runtime/internal';
import { applyCommand, emptyState } from './programs.js';

const PART_ROWS = 40;
/** A process that does not close its database loses up to this many transactions. */
const LOST_COMMITS_MAX = 2;

/** By simulated disk: the last commits of its database, as JSON. */
const databases = new WeakMap();

/** The fields of the state are those of the machine, where the checks read them. */
export const stateOf = ({ items, values, filler, column, tree }) => ({
  items,
  values,
  filler,
  column,
  tree,
});

const savedBy = ({ save }, machine, clock) => save?.(stateOf(machine), clock) ?? stateOf(machine);

/** A program takes the fields that it knows, and begins the others empty. */
function restoreBy(program, machine, saved) {
  const known = program.load?.(saved) ?? saved;
  for (const [field, empty] of Object.entries(emptyState(program)))
    machine[field] = known[field] === undefined ? empty : known[field];
}

export function memoryMachine(program, { rng, clock }) {
  const machine = {
    ...emptyState(program),
    program,
    apply: (command) => applyCommand(machine, command, program, rng),
    snapshot: () => savedBy(program, machine, clock),
    restore: (saved) => restoreBy(program, machine, saved),
  };
  return machine;
}

/** A database that lasts as long as `disk`, and is audited in parts. */
export function diskMachine(program, { rng, clock }, disk) {
  if (!databases.has(disk)) databases.set(disk, []);
  const commits = databases.get(disk);
  let records = new Map();
  const image = () => JSON.stringify([savedBy(program, machine, clock), [...records]]);
  const load = (text) => {
    const [state, entries] = JSON.parse(text);
    restoreBy(program, machine, state);
    records = new Map(entries);
  };
  const sync = () => void commits.splice(0, commits.length, image());
  const machine = {
    ...emptyState(program),
    program,
    changedCount: 0,
    open() {
      if (commits.length > 0) load(pick(rng, commits));
      sync();
    },
    close: sync,
    isFault: () => false,
    apply(command) {
      const answer = applyCommand(machine, command, program, rng);
      machine.changedCount = program.changedCount ?? answer[1] ?? 0;
      return answer;
    },
    transaction(work) {
      try {
        work();
      } catch (error) {
        load(commits.at(-1));
        throw error;
      }
      if (commits.push(image()) > LOST_COMMITS_MAX + 1) commits.shift();
    },
    records: {
      entries: () => records,
      set: (key, value) => records.set(key, value),
      delete: (key) => records.delete(key),
    },
    snapshot: () => ({ data: [Buffer.from(image())] }),
    async restore(data) {
      const chunks = [];
      for await (const chunk of data) chunks.push(chunk);
      await new Promise((wake) => clock.schedule(clock.nowMs() + randomBelow(rng, 200), wake));
      load(String(Buffer.concat(chunks)));
      sync();
    },
    nextPart(previous = -PART_ROWS) {
      const part = previous + PART_ROWS;
      return { part, isLast: part + PART_ROWS >= machine.items.length };
    },
    digest: (part) => digestOfRows(machine, part),
  };
  return machine;
}

function digestOfRows({ items, values, column }, first) {
  const rows = [items, values, column ?? []].map((list) => list.slice(first, first + PART_ROWS));
  return createHash('sha1').update(JSON.stringify(rows)).digest().readInt32BE();
}
