import { answerJobQuery } from '../../src/store/core/jobs/queries.js';
import { pureStore } from './pure-store.js';

export const queue = '1:q';
export const STATES = ['running', 'waiting', 'delayed', 'failed', 'done'];

export function newJob(id, { data = '0', delayMs = 0, jobCountMax = 1e6, ...details } = {}) {
  return { queue, id, data, delayMs, jobCountMax, details };
}

/** A pure store with the queue `q`, and the lease `x`. `worker` has the details of each `work`. */
export function pureQueue(settings?) {
  const store = pureStore(settings);
  const ask = (type, fields = {}) => answerJobQuery(store.state, { type, queue, ...fields });
  const work = (count, ends = [], lease = 'x') =>
    store.run('work', { queue, lease, ends, count, details: store.worker });
  const list = (states = STATES, more = {}) => ask('list', { states, limit: 1e6, ...more }).jobs;
  const job = (id) => ask('get', { id })?.record;
  /** The end of a job's present run; without fields a success. */
  const endOf = (id, { result = '', ...end } = {}) => {
    const success = { id, index: store.row(`j${queue}${id}`).index, result };
    const isSuccess = end.error === undefined && end.pauseMs === undefined;
    return { heldKey: job(id).heldKey, details: isSuccess ? success : undefined, ...end };
  };
  store.run('open', { lease: 'x', ttlMs: 1e9 });
  return Object.assign(store, {
    ask,
    work,
    list,
    job,
    endOf,
    add: (id, more?) => store.run('add', newJob(id, more)),
    call: (type, id) => store.run(type, { queue, id }).isDone,
    ids: (state) =>
      list([state])
        .map(({ record }) => record.id)
        .join(''),
    end: (id, end?) => work(0, [endOf(id, end)]),
    /** Adds a job to an otherwise idle queue, and ends its run. */
    pass(id, end?, more?) {
      store.run('add', newJob(id, more));
      work(1);
      work(0, [endOf(id, end)]);
    },
    /** Ends the lease as the leader does, and opens it anew. */
    lose(lease = 'x') {
      store.run('expire', { lease, index: store.row(`s${lease}`).index });
      store.run('open', { lease, ttlMs: 1e9 });
    },
  });
}
