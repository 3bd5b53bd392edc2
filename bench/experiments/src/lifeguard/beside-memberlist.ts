import { mean } from '@konsul/simulation/report/internal';
import { MACHINES } from '../cluster/machine.js';
import { shown } from '../jobs/check.js';
import { readTable } from '../jobs/published.js';
import { table } from '../jobs/write-report.js';
import { type Anomaly, type ConfigurationName, MEMBER_COUNT, MEMBERLIST_GRID } from './settings.js';
import type { IntervalRun } from './tables.js';

const CONFIGURATIONS = ['SWIM', 'Lifeguard'] as const;

/** Real-time runs of memberlist itself, as recorded by `node bench/run.mjs anomalies`. */
function memberlistRuns(): readonly IntervalRun[] {
  const runs = readTable('lifeguard-memberlist.csv').map(toRun);
  const settings = runs.map(({ job }) => settingOf(job));
  // Leave out settings that were not run with every configuration, which happens when the bench is
  // stopped early.
  return runs.filter(
    ({ job }) =>
      settings.filter((setting) => setting === settingOf(job)).length === CONFIGURATIONS.length,
  );
}

function toRun(row: Readonly<Record<string, string>>): IntervalRun {
  const number = (column: string): number => Number(row[column]);
  return {
    job: {
      configuration: row['configuration'] as ConfigurationName,
      concurrentCount: number('concurrentCount'),
      durationMs: number('durationMs'),
      intervalMs: number('intervalMs'),
    },
    outcome: {
      falsePositiveCount: number('falsePositiveCount'),
      healthyFalsePositiveCount: number('healthyFalsePositiveCount'),
      messageCount: number('messageCount'),
      byteCount: number('byteCount'),
      testMs: number('testMs'),
    },
  };
}

function settingOf({ concurrentCount, durationMs, intervalMs }: Anomaly): string {
  return [concurrentCount, durationMs, intervalMs].join(' ');
}

/** Extracts one measured number from the outcome of a run. */
type Figure = (outcome: IntervalRun['outcome']) => number;

/** Messages per member and second. */
const messageRate: Figure = ({ messageCount, testMs }) =>
  messageCount / MEMBER_COUNT / (testMs / 1000);

const messages: Figure = ({ messageCount }) => messageCount;
const falsePositives: Figure = ({ falsePositiveCount }) => falsePositiveCount;

/** The messages of Lifeguard as a percentage of SWIM's, over runs with the same settings. */
export function loadPercent(runs: readonly IntervalRun[]): number {
  return (100 * average(runs, 'Lifeguard', messages)) / average(runs, 'SWIM', messages);
}

/**
 * Compares our runs with memberlist's, by the number of blocked members and by how long they are
 * blocked.
 */
export function besideMemberlist(ours: readonly IntervalRun[]): string {
  const theirs = memberlistRuns();
  const sides = [theirs, ours];
  const [theirLoad, ourLoad] = sides.map((runs) => shown(loadPercent(runs)));
  return `## Compared with memberlist

HashiCorp's memberlist was put to the same test in real time: 128 members in one process, some of them blocked in the
same way as ours, ${theirs.length / CONFIGURATIONS.length} settings of the quick grid once, with Lifeguard's parts off
and on (\`node bench/run.mjs anomalies\`). That machine had ${MACHINES.bench.processorCount} cores, and it took
${MACHINES.bench.messageMs} ms of CPU time for each message. So members that were unblocked read only a few of the
waiting messages before they were blocked again. Our members get the same machine here, in simulation, and all runs use
the same seed. Over all settings Lifeguard sends ${theirLoad} % of SWIM's messages with memberlist, and ${ourLoad} %
here.

Messages per member and second:

${compared(sides, messageRate)}

False positives per run:

${compared(sides, falsePositives)}`;
}

function compared(sides: readonly (readonly IntervalRun[])[], figure: Figure): string {
  const cells = (isMeant: (run: IntervalRun) => boolean): string[] =>
    CONFIGURATIONS.flatMap((name) =>
      sides.map((runs) => shown(average(runs.filter(isMeant), name, figure))),
    );
  const { durationsMs, concurrentCounts } = MEMBERLIST_GRID;
  const rows = durationsMs.flatMap((durationMs) =>
    concurrentCounts.map((concurrentCount) => [
      `${shown(durationMs / 1000, 2)} s`,
      `${concurrentCount}`,
      ...cells(
        ({ job }) => job.durationMs === durationMs && job.concurrentCount === concurrentCount,
      ),
    ]),
  );
  const columns = CONFIGURATIONS.flatMap((name) => [`${name}, memberlist`, 'ours']);
  return table(
    ['anomalies of', 'members', ...columns],
    [...rows, ['all', '', ...cells(() => true)]],
  );
}

function average(runs: readonly IntervalRun[], name: ConfigurationName, figure: Figure): number {
  return mean(
    runs.filter(({ job }) => job.configuration === name).map(({ outcome }) => figure(outcome)),
  );
}
