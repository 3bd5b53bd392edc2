// The store of @konsul/cluster on three members, beside Redis; see ../../README.md.
import { readOptions } from '../../../test/support/load/options.mjs';
import { runRows } from '../rows.mjs';
import { measureClientOperations, measureFirstAnswer, measureIdleClients } from './clients.mjs';
import { measureFailover } from './failover.mjs';
import { measureKeys } from './keys.mjs';
import { measureLongQueue } from './long-queue.mjs';
import { measureOperations, measureUpdates, OPERATION_ROWS } from './operations.mjs';

const options = readOptions(
  {
    rows: ['get', 'set', 'lock', 'jobs', 'updates', 'keys', 'failover', 'client'],
    runs: 3,
    secs: 1,
    warm: 4_000,
    keys: 1_000_000,
    jobs: 200_000,
    kills: 9,
    clients: 2_000,
    port: 24_900,
    profile: '',
  },
  {
    rows: [
      'get, set, lock: An operation at a follower, 64 at once and one by one, beside one Redis',
      '  with appendfsync always. The floor of set is a bare submit.',
      'jobs-64, jobs-kept-64: A job that is added and run in one process, 64 at once, beside',
      '  BullMQ: plain, and with priorities and kept results.',
      "jobs-run-serial: run, one by one, beside BullMQ's add and waitUntilFinished.",
      'jobs-long: The CPU time of a claim, a get and a page of list, in a store with a tenth of',
      '  the jobs and in one with all.',
      'updates: 16 callers at each of the three members update one key.',
      'keys: The bytes of a key and the CPU time of operations, at a tenth of the keys and at',
      '  all; the longest turn of a snapshot and of a restart.',
      'failover: The longest wait of a caller, and the answered writes that are lost, when the',
      "  leader or Sentinel's primary is killed.",
      'client-operations: The operations of a client that is connected to a follower, beside',
      '  the same Redis.',
      "client-first: The time from the end of the import to a new client's first answer.",
      'client-idle: The memory and the longest turn of a member while many clients connect, and',
      '  while they are idle.',
    ],
    runs: 'A figure is the median of this many runs.',
    secs: 'The seconds of a run of operations.',
    warm: 'The operations on each side before the runs.',
    keys: 'Rows keys and client-first: the number of keys.',
    jobs: 'Row jobs-long: the waiting jobs.',
    kills: 'Row failover: the leaders to kill.',
    clients: 'Row client-idle: the number of clients.',
    profile: "A folder for the members' CPU profiles.",
  },
);

await runRows(options, {
  operationRows: OPERATION_ROWS,
  measureOperations,
  others: {
    'jobs-long': measureLongQueue,
    updates: measureUpdates,
    keys: measureKeys,
    failover: measureFailover,
    'client-operations': measureClientOperations,
    'client-first': measureFirstAnswer,
    'client-idle': measureIdleClients,
  },
});
