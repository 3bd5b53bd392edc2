import { linePlot, mean, type Span } from '@konsul/simulation/report/internal';
import { type Check, checkLine, checkTable, shown } from '../jobs/check.js';
import { jobRunner } from '../jobs/job-runner.js';
import type { Finished } from '../jobs/run-jobs.js';
import { commit, type Picture, show, table, writeReport } from '../jobs/write-report.js';
import type { Options } from '../options.js';
import {
  FLIP_MS,
  type StabilityJob,
  type StabilityOutcome,
  type StabilityScenario,
} from './stability-run.js';

const SCENARIOS: readonly StabilityScenario[] = ['bootstrap', 'crash', 'flip-flop', 'egress-loss'];
const TITLES: Readonly<Record<StabilityScenario, string>> = {
  bootstrap: 'All join at once',
  crash: 'Ten crash at once',
  'flip-flop': 'Ten hear nothing for 20 s, then hear for 20 s, and so on',
  'egress-loss': 'One in a hundred loses 80 % of what it sends',
};
/** The Rapid paper's results for memberlist, with 1,000 to 2,000 members. */
const PUBLISHED: Readonly<Record<StabilityScenario, string>> = {
  bootstrap: '901 of 1,000 possible sizes; about 95 s with 2,000 members. Rapid: 4',
  crash: 'many sizes, one after another; 0.64 kB/s. Rapid: one step, after 10 s; 0.71 kB/s',
  'flip-flop': 'never removes all, oscillates. Rapid removes exactly those',
  'egress-loss': 'never removes them for good, views differ. Rapid removes exactly those',
};
/** The size of the paper's smallest cluster. */
const MEMBER_COUNT = 1_000;
const SEED_COUNTS = { quick: 1, sample: 1, full: 5 } as const;

type StabilityResult = Finished<StabilityJob, StabilityOutcome>;

/** Runs the scenarios of the Rapid paper, prints the results, and writes the report. */
export async function reportStability(options: Options): Promise<void> {
  const memberCount = MEMBER_COUNT;
  const jobs = SCENARIOS.flatMap((scenario) =>
    [true, false].flatMap((hasExtras) =>
      Array.from(
        { length: SEED_COUNTS[options.grid] },
        (_, index): StabilityJob => ({
          scenario,
          memberCount,
          hasExtras,
          seed: options.firstSeed + index,
        }),
      ),
    ),
  );
  const results = await jobRunner(options)<StabilityJob, StabilityOutcome>('stability', jobs);
  const checks = stabilityChecks(results);
  for (const check of checks) console.log(checkLine(check));
  const file = writeReport(
    'stability',
    [
      '# Stability of views',
      `This experiment repeats the scenarios of Suresh and others, "Stable and Consistent Membership at Scale with Rapid"
(USENIX ATC 2018), Section 7, with the real core of \`@konsul/swim\`. It has ${memberCount} members; the paper has
1,000 to 2,000. The rows *memberlist's ways* are the same core without Konsul's additions. All values are averages
over the seeds from ${options.firstSeed} on, one run for each seed; commit ${commit()}.`,
      `## Bounds\n\n${checkTable(checks)}`,
      stabilityTable(results),
      ...SCENARIOS.map((scenario) => show('stability', scenario, TITLES[scenario])),
      `The pictures show how many members a member sees, itself included: the line is the average, and the shade goes
from the smallest view to the largest. Pictures and table include only the views (member lists) of members that neither
crash nor lose packets.`,
      `SWIM reports the failure of each member separately. So when ten members fail, the view of another member may change ten
times. Programs that listen to \`members-changed\`, which has all changes of one turn of the event loop, see fewer
changes.`,
      `A member that receives nothing cannot refute that it is suspected, so it is declared failed. When it receives
again, Konsul tells it at once that it was declared failed; it refutes that, and the others list it as alive again.
Without Konsul's additions this may wait for the next exchange of the full state, a minute or more later. Either way the
views change with each interruption; Rapid avoids that because its members agree on each view. *Gone at the end* counts
the faulty members that all healthy members have removed; the run ends in a phase in which the ten faulty members can
receive.`,
    ],
    SCENARIOS.map((scenario) => sizePicture(scenario, results)),
  );
  console.log(file);
}

function of(
  results: readonly StabilityResult[],
  scenario: StabilityScenario,
  hasExtras: boolean,
): readonly StabilityOutcome[] {
  return results
    .filter(({ job }) => job.scenario === scenario && job.hasExtras === hasExtras)
    .map(({ outcome }) => outcome);
}

/** The seconds from the start of the scenario until all members had the same view and kept it. */
function settledS({ lastUnequalAtMs, beganAtMs }: StabilityOutcome): number {
  return Math.max(0, (lastUnequalAtMs - beganAtMs) / 1_000);
}

function stabilityChecks(results: readonly StabilityResult[]): readonly Check[] {
  const seconds = (what: string, scenario: StabilityScenario, max: number): Check => ({
    what,
    value: Math.max(...of(results, scenario, true).map(settledS)),
    min: 0,
    max,
    unit: 's',
  });
  const crashed = of(results, 'crash', true);
  return [
    seconds('all views equal after all join at once', 'bootstrap', 30),
    seconds('all views equal after ten crash', 'crash', 50),
    {
      what: 'crashed members removed everywhere',
      value: Math.min(...crashed.map(({ removedCount }) => removedCount)),
      min: 10,
      max: 10,
      unit: '',
    },
  ];
}

function stabilityTable(results: readonly StabilityResult[]): string {
  const average = (
    outcomes: readonly StabilityOutcome[],
    value: (outcome: StabilityOutcome) => number,
  ): string => shown(mean(outcomes.map(value)));
  return table(
    [
      'scenario',
      '',
      'all equal after, s',
      'views per member',
      'sizes seen',
      'gone at the end',
      'kB/s per member',
      'memberlist and Rapid, published',
    ],
    SCENARIOS.flatMap((scenario) =>
      [true, false].flatMap((hasExtras) => {
        const outcomes = of(results, scenario, hasExtras);
        if (outcomes.length === 0) return [];
        return [
          [
            TITLES[scenario],
            hasExtras ? 'Konsul' : "memberlist's ways",
            outcomes.some((outcome) => Number.isNaN(settledS(outcome)))
              ? 'not at the end'
              : average(outcomes, settledS),
            `${average(outcomes, (one) => one.viewsPerMemberMean)}, at most ${Math.max(
              ...outcomes.map(({ viewsPerMemberMax }) => viewsPerMemberMax),
            )}`,
            average(outcomes, (one) => one.distinctSizeCount),
            scenario === 'bootstrap'
              ? ''
              : `${average(outcomes, (one) => one.removedCount)} of ${outcomes[0]?.troubledCount ?? 0}`,
            average(outcomes, (one) => one.bytesPerMemberSecond / 1_000),
            PUBLISHED[scenario],
          ],
        ];
      }),
    ),
  );
}

/** Draws the sizes of the views and their spread. */
function sizePicture(scenario: StabilityScenario, results: readonly StabilityResult[]): Picture {
  const runs = [true, false].flatMap((hasExtras, colourIndex) => {
    const [first] = of(results, scenario, hasExtras);
    return first === undefined ? [] : [{ ...first, hasExtras, colourIndex }];
  });
  const secondsOf = (atMs: number, { beganAtMs }: StabilityOutcome): number =>
    (atMs - beganAtMs) / 1_000;
  const fewest = Math.min(
    ...runs.flatMap(({ sizes, troubledCount }) => [
      MEMBER_COUNT - troubledCount,
      ...sizes.map(([, few]) => few),
    ]),
  );
  const svg = linePlot({
    title: TITLES[scenario],
    height: 300,
    x: { title: 'time after it began, s', min: 0 },
    y: { title: 'members seen', min: fewest, max: MEMBER_COUNT },
    spans: scenario === 'flip-flop' ? deafSpans(runs[0]?.durationMs ?? 0) : [],
    series: runs.map((run) => ({
      label: run.hasExtras ? 'Konsul' : "memberlist's ways",
      colourIndex: run.colourIndex,
      points: run.sizes.map(([atMs, , average]) => [secondsOf(atMs, run), average] as const),
    })),
    bands: runs.map((run) => ({
      colourIndex: run.colourIndex,
      points: run.sizes.map(([atMs, few, , most]) => [secondsOf(atMs, run), few, most] as const),
    })),
  });
  return { name: scenario, svg };
}

function deafSpans(durationMs: number): Span[] {
  const periodMs = 2 * FLIP_MS;
  return Array.from({ length: Math.ceil(durationMs / periodMs) }, (_, index) => ({
    from: (index * periodMs) / 1_000,
    to: (index * periodMs + FLIP_MS) / 1_000,
    label: 'deaf',
  }));
}
