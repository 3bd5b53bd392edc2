// Three members of @konsul/cluster with TLS, beside Redis, etcd and bare Node; see ../README.md.
import { readOptions } from '../../test/support/load/options.mjs';
import { measureOperations, OPERATION_ROWS } from './operations.mjs';
import { measurePauses } from './pauses.mjs';
import { runRows } from './rows.mjs';
import { measureStarts } from './start.mjs';
import { measureTurns } from './turns.mjs';

const options = readOptions(
  {
    rows: ['messages', 'calls', 'commands', 'reads', 'turns', 'start', 'pauses'],
    runs: 3,
    secs: 1,
    warm: 4_000,
    lone: 100,
    messages: 32_000,
    ids: 200_000,
    starts: 3,
    closes: 9,
    port: 24_700,
    profile: '',
  },
  {
    rows: [
      'The rows, or their first words. coldUs is the first run of a row, in processes that have',
      '  run the rows before it. The floor makes the hops of release 0.4.',
      'messages-bursts, messages-lone: A message that all three processes receive, beside',
      '  Redis.',
      "calls-64, calls-serial: callOwner, 64 at once and one by one, beside Redis's INCR. The",
      '  caller owns about a third of the keys, in the floor too.',
      "commands-64, commands-serial, commands-lone: A command at a follower, beside etcd's put.",
      'reads-64, reads-serial: A linearizable read at a follower, beside etcd.',
      'turns-memory, turns-sqlite: The longest time between two ticks of a timer at any member,',
      "  from replicate on: during commands with ids, a follower's restart, and its replacement",
      "  by a new member. The main thread's CPU time leaves out other processes, but also waits",
      '  for the disk, and is exact only to a tick of the kernel.',
      "start: The time until the first command's answer in a new process, without imports: a",
      '  private cluster, a first start with expect: 1, and a restart.',
      'pauses: The longest wait of a caller while the leader closes. The bench store measures a',
      '  kill.',
    ],
    runs: 'A figure is the median of this many runs.',
    secs: 'The seconds of a run of calls, commands or reads.',
    warm: 'The operations on each side before the runs. Lone rows warm up with one run.',
    lone: 'The operations of a lone row. One begins every 10 ms.',
    messages: 'Row messages-bursts: the number of messages.',
    ids: 'Rows turns: the commands with ids.',
    starts: 'Row start: the number of starts.',
    closes: 'Row pauses: the leaders to close.',
    profile: "A folder for the members' CPU profiles.",
  },
);

const OTHER_ROWS = {
  'turns-memory': (settings) => measureTurns('memory', settings),
  'turns-sqlite': (settings) => measureTurns('sqlite', settings),
  start: measureStarts,
  pauses: measurePauses,
};
await runRows(options, { operationRows: OPERATION_ROWS, measureOperations, others: OTHER_ROWS });
