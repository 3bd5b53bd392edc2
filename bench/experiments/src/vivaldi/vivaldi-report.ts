import { readFileSync } from 'node:fs';
import { cdfPlot, linePlot, mean } from '@konsul/simulation/report/internal';
import { type Check, checkLine, checkTable, shown } from '../jobs/check.js';
import { DATA_FOLDER } from '../jobs/published.js';
import { commit, show, table, writeReport } from '../jobs/write-report.js';
import type { Options } from '../options.js';
import {
  type Embedding,
  type EmbeddingQuality,
  embed,
  type NearestChoice,
  nearestChoice,
  type RttMatrix,
} from './vivaldi-run.js';

interface MatrixFile {
  readonly name: string;
  readonly file: string;
  readonly unitSeconds: number;
  /**
   * The median relative error in percent that another implementation of the same formulas reached,
   * by number of cycles.
   */
  readonly reference: Readonly<Record<number, number>>;
}

const MATRICES: readonly MatrixFile[] = [
  {
    name: 'PlanetLab-128',
    file: 'rtt-planetlab-128-ms.csv',
    unitSeconds: 0.001,
    reference: { 10: 37, 30: 29, 100: 14, 1000: 12.8 },
  },
  {
    name: 'IBM, 13 regions',
    file: 'rtt-ibm-inter-region-ms.csv',
    unitSeconds: 0.001,
    reference: { 10: 29, 30: 20, 100: 13.4, 1000: 7.4 },
  },
  {
    name: 'Seattle-99',
    file: 'rtt-seattle-99-s.csv',
    unitSeconds: 1,
    reference: { 10: 55, 30: 56, 100: 57, 1000: 56 },
  },
];
const CYCLES = [1, 3, 10, 30, 100, 300, 1_000];
const TABLE_CYCLES = [10, 30, 100, 1_000];
const SEED_COUNT = 5;

interface MatrixResult {
  readonly matrix: MatrixFile;
  readonly embeddings: readonly Embedding[];
  readonly choices: readonly NearestChoice[];
}

/** Computes coordinates for the measured matrices, prints the results, and writes the report. */
export async function reportVivaldi({ firstSeed }: Options): Promise<void> {
  const results = MATRICES.map((matrix): MatrixResult => {
    const rtts = readMatrix(matrix);
    const embeddings = Array.from({ length: SEED_COUNT }, (_, index) =>
      embed(rtts, CYCLES, firstSeed + index),
    );
    const choices = embeddings.map(({ clients }) => nearestChoice(rtts, clients));
    return { matrix, embeddings, choices };
  });
  const checks = vivaldiChecks(results);
  for (const check of checks) console.log(checkLine(check));
  const file = writeReport(
    'vivaldi',
    [
      '# Network coordinates, on measured round trips',
      `The Vivaldi client of \`@konsul/serf\` (8 dimensions, height, adjustment, filter, gravity) computes coordinates from
three matrices of measured round trips. In each cycle every node measures the round trip to one random other node.
All values are averages over the seeds ${firstSeed} to ${firstSeed + SEED_COUNT - 1}; commit ${commit()}.`,
      `## Bounds\n\n${checkTable(checks)}`,
      `## Median relative error, %\n\n${errorTable(results)}`,
      `The figures in brackets are those of an independent implementation of the same formulas on the same matrix of
round trips. The table shows medians because the mean error would say nothing: pairs with a round trip below a
millisecond raise it to hundreds of percent. The published errors for other sets of hosts are 11 % (2 dimensions and
height, 1,740 hosts, SIGCOMM 2004) and 14 % (750 hosts, CCR 2004).`,
      show('vivaldi', 'convergence', 'Median relative error by cycle'),
      show('vivaldi', 'errors', 'Relative errors after the last cycle'),
      `## Choosing the nearest peer\n\n${choiceTable(results)}`,
      `The nodes of the Seattle set are phones and laptops whose round trips differ by a third between the two
directions. No coordinates can predict both directions, so the error stays high. Choosing a peer by these coordinates is
still better than choosing one at random.`,
    ],
    [
      { name: 'convergence', svg: convergencePlot(results) },
      { name: 'errors', svg: errorPlot(results) },
    ],
  );
  console.log(file);
  await Promise.resolve();
}

function readMatrix({ file, unitSeconds }: MatrixFile): RttMatrix {
  const lines = readFileSync(new URL(file, DATA_FOLDER), 'utf8').trim().split('\n').slice(1);
  return lines.map((line) =>
    line
      .split(',')
      .slice(1)
      .map((cell) => Number(cell) * unitSeconds),
  );
}

function average(result: MatrixResult, cycle: number, key: keyof EmbeddingQuality): number {
  return mean(result.embeddings.map(({ quality }) => quality.get(cycle)?.[key] ?? Number.NaN));
}

function vivaldiChecks(results: readonly MatrixResult[]): readonly Check[] {
  const percent = (index: number, max: number): Check => {
    const result = results[index];
    return {
      what: `median relative error after 1,000 cycles, ${result?.matrix.name}`,
      value: result === undefined ? Number.NaN : 100 * average(result, 1_000, 'relativeP50'),
      min: 0,
      max,
      unit: '%',
    };
  };
  return [
    percent(0, 15),
    percent(1, 10),
    // The third matrix has no quality target. Its coordinates only have to stay finite and be
    // better than chance.
    percent(2, 100),
    ...results.map(({ matrix, choices }) => ({
      what: `round trip to the peer that looks nearest, of a random one's, ${matrix.name}`,
      value:
        (100 * mean(choices.map(({ chosenMs }) => chosenMs))) /
        mean(choices.map(({ randomMs }) => randomMs)),
      min: 0,
      max: 100,
      unit: '%',
    })),
  ];
}

function errorTable(results: readonly MatrixResult[]): string {
  return table(
    ['matrix', ...TABLE_CYCLES.map((cycle) => `${cycle} cycles`), 'absolute p50 / p90, ms'],
    results.map((result) => [
      result.matrix.name,
      ...TABLE_CYCLES.map((cycle) => {
        const ours = shown(100 * average(result, cycle, 'relativeP50'));
        return `${ours} (${result.matrix.reference[cycle]})`;
      }),
      `${shown(average(result, 1_000, 'absoluteP50Ms'))} / ${shown(average(result, 1_000, 'absoluteP90Ms'))}`,
    ]),
  );
}

function choiceTable(results: readonly MatrixResult[]): string {
  return table(
    ['matrix', 'best possible, ms', 'looks nearest, ms', 'random, ms'],
    results.map(({ matrix, choices }) => [
      matrix.name,
      ...(['bestMs', 'chosenMs', 'randomMs'] as const).map((key) =>
        shown(mean(choices.map((choice) => choice[key]))),
      ),
    ]),
  );
}

function convergencePlot(results: readonly MatrixResult[]): string {
  return linePlot({
    title: 'Median relative error of estimated round trips',
    x: { title: 'cycles', scale: 'log' },
    y: { title: 'percent', min: 0 },
    series: results.map((result) => ({
      label: result.matrix.name,
      points: CYCLES.map((cycle) => [cycle, 100 * average(result, cycle, 'relativeP50')]),
    })),
  });
}

function errorPlot(results: readonly MatrixResult[]): string {
  return cdfPlot({
    title: 'Relative errors of all pairs after 1,000 cycles',
    x: { title: 'relative error', scale: 'log', min: 0.001, max: 10 },
    series: results.map(({ matrix, embeddings }) => ({
      label: matrix.name,
      values: thinned(embeddings.flatMap(({ relativeErrors }) => relativeErrors)),
    })),
  });
}

/** Thins out the values, keeping enough of them to draw the same curve. */
function thinned(values: readonly number[]): readonly number[] {
  const ordered = [...values].sort((left, right) => left - right);
  const step = Math.max(1, Math.floor(ordered.length / 400));
  return ordered.filter((_, index) => index % step === 0);
}
