import { mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { linePlot } from '@konsul/simulation/report';
import { median } from '../harness/statistics.mjs';

/**
 * The results of one side: samples by number of callers and metric.
 *
 * @typedef {Record<string, Record<'rate' | 'p50' | 'p99' | 'cpuUs' | 'errs', number[]>>}
 * SideSamples
 */

const REPORTS = fileURLToPath(new URL('../reports/', import.meta.url));
const OURS = 'konsul';
const STORE_TITLES = { disk: 'on disk', mem: 'in memory' };
const CPU_RATIO_MAX = 0.2;
const P99_RATIO_MAX = 0.3;
const NO_LIMITS = { rate: {}, p99: {}, cpu: {} };

/**
 * The lowest accepted ratio of our rate to the peer's, by store and number of callers; undefined if
 * the case has no target.
 */
function wantedRate(store, callers) {
  if (store === 'mem') return callers >= 16 ? 4 : undefined;
  if (callers >= 256) return 6;
  if (callers >= 16) return 5;
  return callers === 1 ? 2 : undefined;
}

/**
 * Makes a table for every peer of every store. Only comparisons with the peers in `judged` have
 * bounds.
 */
export function raftSections(stores, judged) {
  return Object.entries(stores).flatMap(([store, sides]) => {
    const peers = Object.keys(sides).filter((name) => name !== OURS);
    return (peers.length > 0 ? peers : [undefined]).map((peer) =>
      section(store, { sides, peer, isJudged: judged.has(peer) }),
    );
  });
}

function section(store, { sides, peer, isJudged }) {
  const own = sides[OURS];
  const other = peer === undefined ? {} : sides[peer];
  return {
    id: `${store}-${(peer ?? 'alone').replaceAll(/[^a-z0-9.]+/g, '-')}`,
    title: `Log ${STORE_TITLES[store]}${peer === undefined ? '' : `, beside ${peer}`}`,
    rows: Object.keys(own).flatMap((callers) =>
      rowsOf(
        { callers, own: own[callers], other: other[callers] },
        isJudged ? limitsOf(store, callers) : NO_LIMITS,
      ),
    ),
  };
}

function limitsOf(store, callers) {
  const ratioMin = wantedRate(store, Number(callers));
  const isDisk = store === 'disk';
  return {
    rate: ratioMin === undefined ? {} : { ratioMin },
    p99: isDisk ? { ratioMax: P99_RATIO_MAX } : {},
    cpu: isDisk ? { ratioMax: CPU_RATIO_MAX } : {},
  };
}

function rowsOf({ callers, own, other }, limits) {
  const row = (what, metric, limit = {}) => ({
    measure: `${callers} callers, ${what}`,
    label: `${callers}: ${what}`,
    ours: own[metric],
    ...(other && { peer: other[metric] }),
    ...limit,
  });
  return [
    row('entries/s', 'rate', limits.rate),
    row('p50 ms', 'p50'),
    row('p99 ms', 'p99', limits.p99),
    row('CPU us/entry', 'cpuUs', limits.cpu),
  ];
}

/**
 * Draws rate, latency and CPU by number of callers, with all sides in each picture. Lines for the
 * store in memory and for p99 are dashed.
 */
export function writeRaftPictures(stores) {
  mkdirSync(REPORTS, { recursive: true });
  const picture = (name, title, yTitle, metrics) => {
    const x = { title: 'callers', scale: /** @type {const} */ ('log') };
    const y = { title: yTitle, scale: /** @type {const} */ ('log') };
    const subtitle = 'three servers on one machine, 256-byte entries; medians';
    const series = metrics.flatMap(({ metric, suffix, only }) =>
      seriesOf(only === undefined ? stores : { [only]: stores[only] ?? {} }, metric, suffix),
    );
    writeFileSync(`${REPORTS}${name}.svg`, linePlot({ title, subtitle, x, y, series }));
  };
  picture('raft-throughput', 'Committed entries per second', 'entries/s', [{ metric: 'rate' }]);
  picture('raft-latency', 'Latency of a commit, log on disk', 'ms', [
    { metric: 'p50', suffix: ' p50', only: 'disk' },
    { metric: 'p99', suffix: ' p99', only: 'disk' },
  ]);
  picture('raft-cpu', 'CPU of all three servers per entry', 'us/entry', [{ metric: 'cpuUs' }]);
}

function seriesOf(stores, metric, suffix = '') {
  const names = [...new Set(Object.values(stores).flatMap((sides) => Object.keys(sides)))];
  return Object.entries(stores).flatMap(([store, sides]) =>
    Object.entries(sides).map(([name, levels]) => ({
      label: `${name}, ${store}${suffix}`,
      colourIndex: names.indexOf(name),
      isDashed: store === 'mem' || metric === 'p99',
      points: Object.entries(levels).map(
        ([callers, samples]) => /** @type {const} */ ([Number(callers), median(samples[metric])]),
      ),
    })),
  );
}
