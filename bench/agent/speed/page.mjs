// Makes the page `docs/speed.md` from the results of the rows.
import { rounded } from '../../harness/statistics.mjs';
import { INSTANCE_COUNT, KEY_COUNT, SERVICE_COUNT, VALUE_BYTES } from './data.mjs';
import { ROWS } from './rows.mjs';
import { CALLER_COUNT } from './sides.mjs';

const LINE_LENGTH_MAX = 120;

const number = (value) => rounded(value)?.toLocaleString('en', { maximumFractionDigits: 4 }) ?? '?';

/**
 * Returns the target of a table line as text, and whether it is met. Returns undefined if the line
 * has no target.
 */
function resultOf({ ours, peer, unit, ratioMax, ratioMin, max, min }) {
  if (ratioMax !== undefined)
    return { text: `at most ${ratioMax}`, isMet: ours / peer <= ratioMax };
  if (ratioMin !== undefined)
    return { text: `at least ${ratioMin}`, isMet: ours / peer >= ratioMin };
  if (max !== undefined) return { text: `at most ${max} ${unit}`, isMet: ours <= max };
  return min === undefined ? undefined : { text: `${min} ${unit}`, isMet: ours >= min };
}

function table(header, rows) {
  const lines = [header, header.map(() => '---'), ...rows];
  return lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** The table of figures. `results` has the name and the result of each row. */
export function figuresTable(results) {
  const cellsOf = ([name, { peer: peerName, lines }]) =>
    lines.map((line, at) => {
      const { measure, unit, ours, peer } = line;
      const result = resultOf(line);
      return [
        at === 0 ? ROWS[name].title : '',
        measure,
        `${number(ours)} ${unit}`,
        peer === undefined ? '' : `${number(peer)}${at === 0 ? `, ${peerName}` : ''}`,
        peer === undefined ? '' : (ours / peer).toFixed(2),
        result === undefined ? '' : `${result.text}: ${result.isMet ? 'met' : '**missed**'}`,
      ];
    });
  const header = ['row', 'measure', 'Konsul', 'peer', 'Konsul / peer', 'target'];
  return table(header, results.flatMap(cellsOf));
}

/** Breaks a paragraph into lines. */
function wrapped(text, indent = '') {
  const line = new RegExp(`(.{1,${LINE_LENGTH_MAX - indent.length}})(?: |$)`, 'g');
  return [...text.matchAll(line)].map(([, words]) => words).join(`\n${indent}`);
}

const item = (name, text) => wrapped(`- **${ROWS[name].title}** (\`${name}\`). ${text}`, '  ');

function machineTable(results) {
  const cellsOf = ([name, { date, commit, rounds, secs, loadBefore, machine }]) => [
    `\`${name}\``,
    `${date}, ${commit}`,
    `${rounds} × ${secs} s`,
    `${machine.cpus} × ${machine.cpuModel}, Node ${machine.node}`,
    number(loadBefore),
    number(machine.loopMops),
    number(machine.durableWritesPerSecond),
  ];
  const header = ['row', 'date, commit', 'rounds', 'machine', 'load', 'loop', 'disk'];
  return table(header, results.map(cellsOf));
}

export function pageOf(results) {
  const missed = results.filter(([, { lines }]) =>
    lines.some((line) => resultOf(line)?.isMet === false),
  );
  const parts = [
    '# Speed of the agent',
    wrapped(
      '`npm run bench -- agent` compares the agent with other programs, its peers, and writes this page. It takes about five minutes. The option `--rows` takes names of rows, such as `dns,watches`; the other rows keep their figures. [Reads and their consistency](guides/reads.md) explains how the agent answers.',
    ),
    figuresTable(results),
    '## Missed targets',
    missed.map(([name]) => item(name, ROWS[name].missedBecause)).join('\n') || 'None.',
    '## Method',
    wrapped(
      `The data is ${number(KEY_COUNT)} keys of ${VALUE_BYTES} bytes, and ${SERVICE_COUNT} services with ${INSTANCE_COUNT} instances that have a check each. ${CALLER_COUNT} callers on the same machine choose among these keys and services at random, and each sends its next request when it has a response. Konsul and the program that it is compared with take turns after a warm-up, and each figure is the median of these rounds. Microseconds are CPU time per request, in user and system mode, of the serving processes. Other work on the machine changes these CPU times less than it changes rates and delays.`,
    ),
    results.map(([name]) => item(name, ROWS[name].method)).join('\n'),
    wrapped(
      'The bench needs Linux. The row `dns` needs `apt-get install unbound dnsperf`. The row `etcd` needs Go, which takes some minutes to build etcd the first time.',
    ),
    '## Machine',
    wrapped(
      '"Load" is the load average just before the bench began. "Loop" is millions of steps per second of a simple loop, and "disk" is durable writes of 512 bytes per second. Do not compare runs in which these differ much.',
    ),
    machineTable(results),
  ];
  return `${parts.join('\n\n')}\n`;
}
