import { applyCommand } from '../../src/store/core/commands.js';
import { Draft, EMPTY_STATE } from '../../src/store/core/rows.js';

/** The store's core without a log. Change the fields to choose the facts of the next command. */
export function pureStore(settings = {}) {
  const store = {
    state: EMPTY_STATE,
    version: 2,
    bytesMax: 1e9,
    term: 1,
    timeMs: 1_000,
    ...settings,
    /** Applies one command, and gives its outcomes. */
    runAll(...operations) {
      const { version, bytesMax, term, timeMs } = store;
      const draft = new Draft(store.state);
      const answer = applyCommand(draft, { version, bytesMax, operations }, { timeMs, term });
      store.state = draft.commit().state;
      return answer.outcomes;
    },
    run: (type, fields = {}) => store.runAll({ type, ...fields })[0],
    set: (key, value, more = {}) => store.run('set', { ticket: 0, key, value, ttlMs: 0, ...more }),
    commit(changes, ticket = 0) {
      const nothing = { writes: [], keys: [], ranges: [], untilMs: null, dropped: [] };
      return store.run('commit', { ticket, commit: { ...nothing, reserveMs: 100, ...changes } });
    },
    row: (key) => store.state.rows.get(key),
    keys: (prefix = '') => [...store.state.rows.entries(prefix)].map(({ key }) => key),
    values: (prefix) => [...store.state.rows.entries(prefix)].map(({ value }) => value.value),
  };
  return store;
}
