import { ClusterError, refuseOption } from '../errors.js';
import { randomId } from '../node/host.js';
import { checkArgument, checked, schemaRule, WAIT_RULES } from '../options.js';
import type { Schema } from '../schema.js';
import type { WaitOptions } from '../wait-options.js';
import { TABLES } from './core/keys.js';
import type { JobRecord, QueueOperation } from './core/queue-operations.js';
import { ADD_RULES, checkedKey, checkedSpace, JOB_ID_LENGTH_MAX, LIST_RULES } from './limits.js';
import { pageOf } from './pages.js';
import type { Result } from './sending/sender.js';
import type { Queue, QueueCalls, StoreKey } from './store.js';
import type { StoreAccess } from './store-access.js';
import { storedValue, Values } from './values.js';
import type { WorkerOptions } from './worker.js';

/** Makes the call `work` of a queue. */
export type WorkOf = (queue: Pick<WorkerOptions, 'name' | 'queue' | 'values'>) => Queue['work'];

function isUnknownOption(name: string): boolean {
  return !Object.hasOwn(ADD_RULES.optional, name);
}

export function openQueue(
  name: string,
  schema: Schema,
  access: StoreAccess,
  workOf: WorkOf,
): Queue {
  const { sender, host } = access;
  const queue = checkedSpace(name);
  if (schema !== undefined) checkArgument('schema', schema, schemaRule);
  const values = new Values(schema, `a job of the queue ${JSON.stringify(name)}`);
  const idOf = (id: StoreKey): string => checkedKey(id, 'id of the job', JOB_ID_LENGTH_MAX);
  const send = <Sent extends Exclude<QueueOperation, { readonly type: 'work' }>>(
    operation: Sent,
    options: WaitOptions,
  ): Promise<Result<Sent['type']>> => {
    const length = operation.type === 'add' ? operation.data.length : 0;
    const sending = access.openWrites.run(length, () => sender.send(operation, options));
    return access.fences.track(options.signal, sending);
  };
  const change = async (
    type: 'retry' | 'remove',
    id: StoreKey,
    options: WaitOptions | undefined,
  ): Promise<boolean> => {
    const { outcome } = await send({ type, queue, id: idOf(id) }, checked(options, WAIT_RULES));
    return access.accepted(outcome).isDone;
  };
  const calls: QueueCalls = {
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
        jobCountMax: access.jobCountMax,
      } as const;
      const { outcome } = await send(add, given);
      if (outcome.refusal === 'queue-full') {
        const detail = `the queue ${JSON.stringify(name)} has reached its jobCountMax of ${access.jobCountMax}. Add workers, remove failed jobs, or raise the option`;
        throw new ClusterError('STORE_FULL', detail);
      }
      access.accepted(outcome);
      return id;
    },
    async failed(options) {
      const given = checked(options, LIST_RULES);
      const space = TABLES.failed + queue;
      return access.readPage(pageOf(space, given), given, {
        relatedKey: ({ key }) => TABLES.jobs + queue + key.slice(space.length),
        convert(row, job) {
          const { id, startCount: attempt, error = '' } = JSON.parse(row.value) as JobRecord;
          return { id, data: storedValue(job?.value), attempt, error };
        },
      });
    },
    retry: (id, options) => change('retry', id, options),
    remove: (id, options) => change('remove', id, options),
    async counts(options) {
      const prefixes = [TABLES.jobs, TABLES.waiting, TABLES.failed].map((table) => table + queue);
      const counts = await access.count(prefixes, checked(options, WAIT_RULES));
      const [all = 0, waiting = 0, failed = 0] = counts;
      return { waiting, running: all - waiting - failed, failed };
    },
  };
  return { work: workOf({ name, queue, values }), ...access.forProgram(calls) };
}
