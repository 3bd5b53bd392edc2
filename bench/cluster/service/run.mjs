// An Express service of three processes on the store, beside Redis; see ../../README.md.
import { readOptions } from '../../../test/support/load/options.mjs';
import { runRows } from '../rows.mjs';
import { measureRequests, REQUEST_ROWS } from './requests.mjs';
import { SIDE_NAMES } from './sides.mjs';
import { measureIdle, measureSet, measureTransactions } from './store-costs.mjs';

const options = readOptions(
  {
    rows: ['all', 'session', 'cache', 'limit', 'set', 'transactions', 'idle'],
    sides: SIDE_NAMES,
    runs: 5,
    secs: 1,
    busy: 3_000,
    light: 150,
    warm: 20_000,
    renewals: 1,
    settle: 45,
    port: 25_100,
    profile: '',
  },
  {
    rows: [
      'session, cache, limit, all: A request that loads an unchanged session, finds one of',
      '  1,000 cached values, is counted, or does all three.',
      'set: The packets and the CPU time of a set at a follower, one by one, beside a bare',
      '  submit.',
      'transactions: The runs of the function for each of 400 simultaneous transactions on one',
      '  key.',
      'idle: The share of a core that three idle members take with a store, and three others',
      '  without, from --settle seconds on.',
      'Requests come from one caller or in turn from 20,000, and names such as all-1 or',
      '  limit-20000-busy select among these. A busy row keeps 48 requests open, and its',
      '  toRedis and toReplicated compare rates. A light row sends one every 10 ms, and',
      '  compares median latencies. The cold lines are the first requests of new processes,',
      '  after the data is loaded.',
    ],
    sides: [
      "default: The store's adapters with their default options. Members use TLS.",
      'tuned: The cache has a maxAgeMs of 1,000, and the limiter an excessPerProcess of 1,000',
      '  for one caller, or 5 for many.',
      'redis: connect-redis, @keyv/redis and rate-limit-redis on one connection, without TLS,',
      '  to one Redis with appendfsync everysec.',
      'replicated: The same adapters, to a primary with two replicas, all with TLS and',
      '  appendfsync always. Each write of a request awaits WAIT 1. The writes of one turn',
      '  share it, and reads queue behind it on the connection.',
      'floor: Each process keeps them in its own memory.',
    ],
    runs: 'The rounds in which the sides take turns. A figure is their median, with its range.',
    secs: 'Rows set and idle: the measured seconds.',
    busy: 'The requests of a busy run. The first fifth is not measured.',
    light: 'The same for a light run.',
    warm: 'The requests that each side serves between the cold lines and the rounds.',
    renewals: [
      'The share of callers that gets a session that is due for renewal, before each run. The',
      "single caller's session is never due. connect-redis renews at every request.",
    ],
    settle: 'Row idle: the seconds before the measurement.',
    profile: [
      "A folder for the members' CPU profiles. They come from one more run of each row of",
      'requests.',
    ],
  },
);

await runRows(options, {
  operationRows: REQUEST_ROWS,
  measureOperations: measureRequests,
  others: {
    set: measureSet,
    transactions: measureTransactions,
    idle: measureIdle,
  },
});
