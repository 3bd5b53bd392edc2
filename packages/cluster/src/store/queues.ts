import { option } from '@konsul/runtime';
import { ClusterError, closedError, refuseOption } from '../errors.js';
import { randomId } from '../node/host.js';
import { checkArgument, checked, schemaRule, WAIT_RULES } from '../options.js';
import type { Schema } from '../schema.js';
import type { WaitOptions } from '../wait-options.js';
import type { StoreClient } from './client.js';
import { TABLES } from './core/keys.js';
import type { JobRecord, QueueOperation } from './core/queue-operations.js';
import {
  ADD_RULES,
  checkedKey,
  checkedSpace,
  JOB_ID_LENGTH_MAX,
  LIST_RULES,
  WORK_RULES,
} from './limits.js';
import type { RunningWork } from './running-work.js';
import type { Result } from './sender.js';
import type { Queue, StoreKey } from './store.js';
import { storedValue, Values } from './values.js';
import { Worker } from './worker.js';

export interface QueueParts {
  readonly client: StoreClient;
  readonly work: RunningWork;
  readonly jobCountMax: number;
}

function isUnknownOption(name: string): boolean {
  return !Object.hasOwn(ADD_RULES.optional, name);
}

export function openQueue(name: string, schema: Schema, parts: QueueParts): Queue {
  const { client, work, jobCountMax } = parts;
  const { copy, sender, host } = client;
  const queue = checkedSpace(name);
  if (schema !== undefined) checkArgument('schema', schema, schemaRule);
  const values = new Values(schema, `a job of the queue ${JSON.stringify(name)}`);
  const idOf = (id: StoreKey): string => checkedKey(id, 'id of the job', JOB_ID_LENGTH_MAX);
  const send = <Sent extends Exclude<QueueOperation, { readonly type: 'work' }>>(
    operation: Sent,
    options: WaitOptions,
  ): Promise<Result<Sent['type']>> => {
    const length = operation.type === 'add' ? operation.data.length : 0;
    const sending = client.openWrites.run(length, () => sender.send(operation, options));
    return client.fences.track(options.signal, sending);
  };
  const change = async (
    type: 'retry' | 'remove',
    id: StoreKey,
    options: WaitOptions | undefined,
  ): Promise<boolean> => {
    const { outcome } = await send({ type, queue, id: idOf(id) }, checked(options, WAIT_RULES));
    return client.accepted(outcome).isDone;
  };
  const methods: Queue = {
    async add(data, options) {
      if (typeof data === 'string' && Object.keys(options ?? {}).some(isUnknownOption))
        refuseOption('add takes the data of a job, and then delayMs or id; a job has no name');
      const given = checked(options, ADD_RULES);
      // An empty id is mostly an unset value, and would make all such jobs one.
      if (given.id === '') refuseOption('the id of the job is empty');
      const id = given.id === undefined ? randomId(host.rng) + randomId(host.rng) : idOf(given.id);
      const delayMs = Math.max(0, Math.ceil(given.delayMs ?? 0));
      const add = {
        type: 'add',
        queue,
        id,
        data: values.encode(data),
        delayMs,
        jobCountMax,
      } as const;
      const { outcome } = await send(add, given);
      if (outcome.refusal === 'queue-full') {
        const detail = `the queue ${JSON.stringify(name)} has reached its jobCountMax of ${jobCountMax}. Add workers, remove failed jobs, or raise the option`;
        throw new ClusterError('STORE_FULL', detail);
      }
      client.accepted(outcome);
      return id;
    },
    work(handler, options) {
      checkArgument('handler', handler, option.callback);
      const { concurrency = 1, attempts = 3, backoffMs = 1_000 } = checked(options, WORK_RULES);
      if (work.ended.aborted) throw closedError();
      const settings = { name, queue, values, handler, concurrency, attempts, backoffMs };
      const worker = new Worker(client, work, settings);
      return () => worker.stop();
    },
    async failed(options) {
      return client.readPage(TABLES.failed + queue, checked(options, LIST_RULES), (row, state) => {
        const { id, startCount: attempt, error = '' } = JSON.parse(row.value) as JobRecord;
        const data = storedValue(state.rows.get(TABLES.jobs + queue + id)?.value);
        return { id, data, attempt, error };
      });
    },
    retry: (id, options) => change('retry', id, options),
    remove: (id, options) => change('remove', id, options),
    async counts(options) {
      await copy.refresh(checked(options, WAIT_RULES));
      const count = (table: string): number => copy.state.rows.count(table + queue);
      const [waiting, failed] = [count(TABLES.waiting), count(TABLES.failed)];
      return { waiting, running: count(TABLES.jobs) - waiting - failed, failed };
    },
  };
  const { work: startWorker, ...calls } = methods;
  return { work: startWorker, ...client.forProgram(calls) };
}
