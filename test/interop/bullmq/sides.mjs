// Our queue and BullMQ's behind the same calls. A comment marks each intended difference that is bridged.
import { Queue, UnrecoverableError, Worker } from 'bullmq';

export const WORKER_COUNT = 2;
/** BullMQ's states for each of ours, in running order. */
const BULL_STATES = {
  running: ['active'],
  waiting: ['waiting', 'prioritized'],
  delayed: ['delayed'],
  failed: ['failed'],
  done: ['completed'],
};
export const STATES = Object.keys(BULL_STATES);

export function ourSide(store, name, settings, handler) {
  const queue = store.queue(name);
  const stops = Array.from({ length: WORKER_COUNT }, () => queue.work(handler, settings));
  const describe = ({ id, state, data, priority, attempt, result, error }) => ({
    id,
    state,
    data,
    priority,
    attempt,
    result,
    error: state === 'failed' ? error : undefined,
  });
  return {
    add: (data, options) => queue.add(data, options),
    remove: (id) => queue.remove(id),
    retry: (id) => queue.retry(id),
    pause: () => queue.pause(),
    resume: () => queue.resume(),
    clear: (state) => queue.clear({ state }),
    status: () => queue.status(),
    get: (id) => queue.get(id).then((job) => job && describe(job)),
    list: async (state) => (await queue.list({ state })).map(describe),
    close: () => Promise.all(stops.map((stop) => stop())),
  };
}

export async function bullSide(connection, name, settings, handler) {
  const { concurrency, totalConcurrency, keepDone, keepFailed } = settings;
  const queue = new Queue(name, { connection });
  if (totalConcurrency !== undefined) await queue.setGlobalConcurrency(totalConcurrency);
  const final = ({ message }) => new UnrecoverableError(message);
  const processor = ({ id, data, attemptsStarted: attempt }) =>
    handler(data, { id, attempt, final });
  const workerOptions = {
    connection,
    concurrency,
    // BullMQ keeps all done jobs by default.
    removeOnComplete: keepDone ?? { count: 0 },
    removeOnFail: keepFailed,
  };
  const workers = Array.from(
    { length: WORKER_COUNT },
    () => new Worker(name, processor, workerOptions),
  );
  await Promise.all(workers.map((worker) => worker.waitUntilReady()));
  const stateOf = async (id) => {
    const theirs = await queue.getJobState(id);
    return STATES.find((state) => BULL_STATES[state].includes(theirs));
  };
  const describe = (job, state) => ({
    id: job.id,
    state,
    data: job.data,
    priority: job.priority,
    attempt: job.attemptsStarted,
    result: job.returnvalue ?? undefined,
    error: state === 'failed' ? job.failedReason : undefined,
  });
  return {
    async add(data, { id, priority, delayMs, attempts, backoffMs }) {
      // In BullMQ, a job that has ended and is kept blocks its id.
      if (['done', 'failed'].includes(await stateOf(id))) await queue.remove(id);
      const options = {
        jobId: id,
        priority,
        delay: delayMs,
        // BullMQ's workers have neither option, and its default is one attempt.
        attempts: attempts ?? settings.attempts ?? 3,
        backoff: { type: 'exponential', delay: backoffMs ?? settings.backoffMs },
      };
      return (await queue.add('job', data, options)).id;
    },
    // BullMQ also reports success for an absent job.
    remove: async (id) => (await stateOf(id)) !== undefined && (await queue.remove(id)) === 1,
    async retry(id) {
      // BullMQ throws for a job that has not failed, and renews the attempts only if asked.
      if ((await stateOf(id)) !== 'failed') return false;
      const job = await queue.getJob(id);
      await job.retry('failed', { resetAttemptsMade: true, resetAttemptsStarted: true });
      return true;
    },
    pause: () => queue.pause(),
    resume: () => queue.resume(),
    async clear(state) {
      const removed = await Promise.all(BULL_STATES[state].map((one) => queue.clean(0, 0, one)));
      return removed.flat().length;
    },
    async status() {
      const counts = await queue.getJobCounts();
      const countOf = (state) => BULL_STATES[state].reduce((sum, one) => sum + counts[one], 0);
      const entries = STATES.map((state) => [state, countOf(state)]);
      return { ...Object.fromEntries(entries), isPaused: await queue.isPaused() };
    },
    async get(id) {
      const job = await queue.getJob(id);
      return job && describe(job, await stateOf(id));
    },
    async list(state) {
      const isOldestFirst = state !== 'done' && state !== 'failed';
      const jobs = await queue.getJobs(BULL_STATES[state], 0, -1, isOldestFirst);
      return jobs.map((job) => describe(job, state));
    },
    close: () => Promise.all([...workers, queue].map((one) => one.close())),
  };
}
