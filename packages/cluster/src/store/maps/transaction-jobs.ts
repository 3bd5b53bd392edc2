import { checked } from '../../options.js';
import type { Transaction } from '../api/store.js';
import { replacesFailed } from '../jobs/failed-job.js';
import { JOB_RULES } from '../jobs/job-options.js';
import { type JobRun, runOf } from '../jobs/job-run.js';
import type { Queues } from '../jobs/queues.js';
import type { Attempt } from './attempt.js';

/** The calls `add` and `finish` of one transaction, over all its attempts. */
export class TransactionJobs {
  readonly #queues: Queues;
  /** Each run that an attempt has finished, with the last such attempt. */
  readonly #finished = new Map<JobRun, Attempt>();
  #last: Attempt | undefined;
  #running: Promise<unknown> | undefined;

  constructor(queues: Queues) {
    this.#queues = queues;
  }

  callsOf(attempt: Attempt): Pick<Transaction, 'add' | 'finish'> {
    this.#last = attempt;
    return {
      add: (queue, data, options) => {
        const given = checked(options, JOB_RULES);
        const job = this.#queues.spaceOf(queue).newJob(data, given);
        attempt.addJob(job, replacesFailed(given));
        return job.id;
      },
      finish: (job, result) => {
        const run = runOf(job);
        attempt.finishJob(run.finishOf(result));
        if (!this.#finished.has(run)) this.#tell(run);
        this.#finished.set(run, attempt);
      },
    };
  }

  /** Gets the transaction's promise, which does not exist yet during the first attempt. */
  follow(running: Promise<unknown>): void {
    this.#running = running;
    for (const run of this.#finished.keys()) this.#tell(run);
  }

  #tell(run: JobRun): void {
    const finishing = this.#running?.then(() => this.#finished.get(run) === this.#last);
    if (finishing !== undefined) run.awaitFinish(finishing);
  }
}
