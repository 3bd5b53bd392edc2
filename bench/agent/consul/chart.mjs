// Draws each figure as a bar that begins at "equal": to the right where Konsul is better, and to the
// left where it is worse. The axis is logarithmic, so equal factors have equal lengths on both sides.
import { escapeText } from '@konsul/simulation/report/internal';
import { advantageOf } from '../speed/page.mjs';

const WIDTH = 820;
const NAME_WIDTH = 330;
const TOP = 62;
const LINE_HEIGHT = 18;
/** The room for a number beyond the longest bar. */
const NUMBER_WIDTH = 50;
const STYLE = [
  'text{font:12px system-ui,sans-serif;fill:#222}.title{font-size:15px;font-weight:600}',
  '.back{fill:#fff}.stripe{fill:#f3f3f3}.better{fill:#0072b2}.worse{fill:#d55e00}line{stroke:#666}',
  '@media(prefers-color-scheme:dark){text{fill:#e8e8e8}.back{fill:#15181c}.stripe{fill:#1e2329}',
  '.better{fill:#56b4e9}.worse{fill:#ff8f45}}',
].join('');

const text = (words, x, y, anchor) =>
  `<text x="${x.toFixed()}" y="${y}" text-anchor="${anchor}">${escapeText(words)}</text>`;
const box = (kind, [x, y, width, height]) =>
  `<rect class="${kind}" x="${x.toFixed()}" y="${y}" width="${width.toFixed()}" height="${height}"/>`;

/** The chart of all lines of `results`, as SVG text. */
export function chartOf(results, peerName) {
  const lines = results.flatMap(([, result]) => result.lines);
  const logs = lines.map((line) => Math.log(advantageOf(line)));
  // Leave room for the headings on each side, even if no bar is there.
  const [lowest, highest] = [Math.min(-1, ...logs), Math.max(1, ...logs)];
  const scale = (WIDTH - NAME_WIDTH - 2 * NUMBER_WIDTH) / (highest - lowest);
  const equalX = NAME_WIDTH + NUMBER_WIDTH - lowest * scale;
  const bottom = TOP + lines.length * LINE_HEIGHT;
  const bars = lines.flatMap((line, at) => {
    const advantage = advantageOf(line);
    const [y, endX] = [TOP + at * LINE_HEIGHT, equalX + Math.log(advantage) * scale];
    const isBetter = advantage >= 1;
    const factor = `${Math.max(advantage, 1 / advantage).toFixed(1)}×`;
    const [left, length] = [Math.min(equalX, endX), Math.abs(endX - equalX)];
    return [
      ...(at % 2 === 0 ? [box('stripe', [8, y, WIDTH - 16, LINE_HEIGHT])] : []),
      text(line.measure.replaceAll('`', ''), 14, y + 13, 'start'),
      box(isBetter ? 'better' : 'worse', [left, y + 3, length, LINE_HEIGHT - 6]),
      text(factor, endX + (isBetter ? 5 : -5), y + 13, isBetter ? 'start' : 'end'),
    ];
  });
  const title = escapeText(`Konsul beside ${peerName}`);
  const height = bottom + 12;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" role="img">`,
    `<title>${title}</title><style>${STYLE}</style>`,
    box('back', [0, 0, WIDTH, height]),
    `<text x="14" y="26" class="title">${title}</text>`,
    text('factor between the two, on a logarithmic scale', 14, TOP - 10, 'start'),
    text('Konsul is worse', equalX - 10, TOP - 10, 'end'),
    text('Konsul is better', equalX + 10, TOP - 10, 'start'),
    ...bars,
    `<line x1="${equalX.toFixed()}" x2="${equalX.toFixed()}" y1="${TOP - 22}" y2="${bottom}"/>`,
    '</svg>\n',
  ].join('\n');
}
