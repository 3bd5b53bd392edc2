// Compares the figures of the rows, and prints them with the worst first.

import { ROWS } from '../../test/support/load/routes/rows.mjs';
import { rounded } from '../../test/support/load/statistics.mjs';

export const ENTRIES = ['server', 'client'];
const HEADS = [
  'row',
  'at',
  'Konsul, ms',
  'main threads',
  'peer, ms',
  'ratio',
  'growth',
  "peer's growth",
  'peak MB',
  'compared with',
];

/** `figures` has `ms` and `peakMb` by row, entry, size and side. */
function linesOf(figures) {
  const lines = Object.entries(figures).flatMap(([name, byEntry]) =>
    Object.entries(byEntry).map(([entry, { small, large }]) => {
      const like = ROWS[name]?.like;
      const peer = figures[like ?? name]?.[entry];
      const ours = large?.ours;
      const theirs = peer?.large?.peer;
      return {
        name,
        entry,
        like,
        ours,
        theirs,
        ratio: ours?.ms / theirs?.ms,
        growth: ours?.ms / small?.ours?.ms,
        peerGrowth: theirs?.ms / peer?.small?.peer?.ms,
        smallPeakMb: small?.ours?.peakMb,
      };
    }),
  );
  return lines.filter(({ ratio }) => ratio > 0).sort((one, other) => other.ratio - one.ratio);
}

function cellsOf({ name, entry, like, ours, theirs, ratio, growth, peerGrowth, smallPeakMb }) {
  const numbers = [ours.ms, ours.mainMs, theirs.ms, ratio, growth, peerGrowth].map(
    (value) => rounded(value) ?? '',
  );
  const memory = `${rounded(smallPeakMb) ?? '?'} to ${rounded(ours.peakMb)}; peer ${rounded(theirs.peakMb)}`;
  return [name, entry, ...numbers, ours.peakMb ? memory : '', like ?? ''];
}

function summaryOf(title, lines) {
  if (lines.length === 0) return [];
  const mean = Math.exp(lines.reduce((sum, { ratio }) => sum + Math.log(ratio), 0) / lines.length);
  return `${title}: ${lines.length} lines, worst ratio ${rounded(lines[0].ratio)}, geometric mean ${rounded(mean)}`;
}

/** A table in Markdown, and its summary. Times and ratios are those of the large state. */
export function reportOf(figures) {
  const lines = linesOf(figures);
  const table = [HEADS, HEADS.map(() => '---'), ...lines.map(cellsOf)];
  return [
    table.map((cells) => `| ${cells.join(' | ')} |`),
    '',
    summaryOf('All routes', lines),
    summaryOf(
      'Routes that the peer has',
      lines.filter(({ like }) => like === undefined),
    ),
    summaryOf(
      'Our own routes',
      lines.filter(({ like }) => like !== undefined),
    ),
  ]
    .flat()
    .join('\n');
}
