import { machineReport, machineTimes } from '../../test/support/load/machine.mjs';
import { median, rounded } from '../../test/support/load/statistics.mjs';

/**
 * Measures the sides of a comparison alternately, `runCount` times, so that other load on the
 * machine affects all of them. Prints a table and one line of JSON.
 *
 * @param sides by name; each resolves to `{ case: { metric: number } }`. The first is our own.
 */
export async function compare({ bench, runCount, sides, settings = {} }) {
  const names = Object.keys(sides);
  const samples = Object.fromEntries(names.map((name) => [name, {}]));
  const before = machineTimes();
  for (let run = 0; run < runCount; run += 1) {
    // Alternate the order, so that no side always runs second and profits from a warmed-up machine.
    for (const name of run % 2 === 0 ? names : [...names].reverse()) {
      process.stderr.write(`${bench}: run ${run + 1} of ${runCount}, ${name}\n`);
      collect(samples[name], await sides[name]());
    }
  }
  printSamples({ bench, runCount, ...settings }, samples, machineReport(before));
}

/**
 * Like `compare`, but runs all sides once and at the same time. That suits a light load over a long
 * time. Prints the first side beside each of the others.
 */
export async function compareAtOnce({ bench, sides, settings = {} }) {
  const before = machineTimes();
  const [own, ...peers] = await Promise.all(
    Object.entries(sides).map(async ([name, measure]) => {
      const samples = {};
      collect(samples, await measure());
      return { [name]: samples };
    }),
  );
  const machine = machineReport(before);
  for (const peer of peers.length > 0 ? peers : [{}]) {
    printSamples({ bench, runCount: 1, ...settings }, { ...own, ...peer }, machine);
  }
}

function printSamples(heading, samples, machine) {
  const names = Object.keys(samples);
  const medians = Object.fromEntries(names.map((name) => [name, reduceCases(samples[name])]));
  const ratios = ratiosOf(medians, names[0], names[1]);
  console.log(table(medians, ratios));
  console.log(JSON.stringify({ ...heading, medians, ratios, machine }));
}

/**
 * Adds the side of another implementation, whose command is given by `--peer` or the environment
 * variable `BENCH_PEER`.
 */
export function sidesWithPeer(measure, peerCommand, ownCommand) {
  const sides = { konsul: () => measure(ownCommand) };
  if (peerCommand !== undefined) sides.peer = () => measure(peerCommand);
  return sides;
}

function collect(into, cases) {
  for (const [name, metrics] of Object.entries(cases)) {
    into[name] ??= {};
    for (const [metric, value] of Object.entries(metrics)) {
      into[name][metric] ??= [];
      into[name][metric].push(value);
    }
  }
}

function mapCases(cases, change) {
  return Object.fromEntries(
    Object.entries(cases).map(([name, metrics]) => [
      name,
      Object.fromEntries(
        Object.entries(metrics).map(([metric, value]) => [metric, change(value, name, metric)]),
      ),
    ]),
  );
}

function reduceCases(cases) {
  return mapCases(cases, (values) => rounded(median(values)));
}

/**
 * The values of the first side divided by those of the second, for each metric; undefined without a
 * second side.
 */
function ratiosOf(medians, first, second) {
  if (second === undefined) return undefined;
  return mapCases(medians[first], (value, name, metric) =>
    rounded(value / (medians[second][name]?.[metric] ?? Number.NaN)),
  );
}

function table(medians, ratios) {
  const sides = { ...medians, ...(ratios && { ratio: ratios }) };
  const caseNames = [...new Set(Object.values(medians).flatMap(Object.keys))];
  const metrics = [
    ...new Set(
      Object.values(medians).flatMap((cases) => Object.values(cases).flatMap(Object.keys)),
    ),
  ];
  const heading = ['case', 'side', ...metrics];
  const rows = [heading];
  for (const name of caseNames) {
    for (const [side, cases] of Object.entries(sides)) {
      if (cases[name] === undefined) continue;
      rows.push([name, side, ...metrics.map((metric) => cell(cases[name][metric]))]);
    }
  }
  const widths = heading.map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  );
  return rows
    .map((row) =>
      row
        .map((text, column) => text.padEnd(widths[column] ?? 0))
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}

function cell(value) {
  return value === undefined || value === null ? '-' : String(value);
}
