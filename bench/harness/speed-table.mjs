import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { barPlot } from '@konsul/simulation/report/internal';
import { median, rounded, sorted } from '../../test/support/load/statistics.mjs';

const REPORTS = fileURLToPath(new URL('../reports', import.meta.url));
const OURS_COLUMN = 'ours';

/**
 * A measure with the samples of both sides.
 *
 * @typedef {object} Row
 * @property {string} measure - With its unit.
 * @property {readonly number[]} ours
 * @property {readonly number[]} [peer]
 * @property {boolean} [isPaired] - Samples at the same position were taken within a second. The
 * ratio of each pair is then more reliable than the ratio of the medians, since the machine's speed
 * changes over time.
 */

/** Returns the row with its `ratio`: that of the medians, or the median of the pairs' ratios. */
function withRatio(row) {
  const { ours, peer = [] } = row;
  const ratio = row.isPaired
    ? median(ours.map((own, index) => ratioOf(own, peer[index])))
    : ratioOf(median(ours), median(peer));
  return { ...row, ratio };
}

/** Returns our value divided by the peer's, or NaN if the peer's value is 0. */
function ratioOf(own, other) {
  return other > 0 ? own / other : Number.NaN;
}

/**
 * Replaces those sections of a report in `bench/reports` that were measured again, and keeps the
 * others. The `measured` text of each section says when and on which machine it was measured.
 */
export function renewSections(name, sections) {
  const path = `${REPORTS}/${name}.json`;
  const known = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')).sections : [];
  const renewed = known.map((old) => sections.find(({ id }) => id === old.id) ?? old);
  return [...renewed, ...sections.filter(({ id }) => !known.some((old) => old.id === id))];
}

/**
 * Writes `<name>.md`, a picture for each section, and all samples as JSON. The default folder is
 * `bench/reports`.
 *
 * @param {object} report
 * @param {string} report.name
 * @param {string} report.title
 * @param {string} report.intro - Markdown, like `text` and `measured` of a section.
 * @param {any[]} report.sections - Each has `id`, `title` and `rows`.
 * @param {any} [report.machine] - For sections that were measured together.
 * @param {string} [report.folder]
 */
export function writeSpeedTable({ name, title, intro, sections, machine, folder = REPORTS }) {
  mkdirSync(folder, { recursive: true });
  const compared = sections.map((section) => ({ ...section, rows: section.rows.map(withRatio) }));
  const text = [
    `# ${title}`,
    intro,
    ...(machine === undefined ? [] : [machineText(machine)]),
    ...compared.flatMap((section) => sectionText(name, section)),
  ].join('\n\n');
  writeFileSync(`${folder}/${name}.md`, `${text}\n`);
  for (const section of compared) {
    const picture = ratioPicture(section);
    if (picture !== undefined) writeFileSync(`${folder}/${pictureName(name, section)}`, picture);
  }
  const data = { title, machine, sections: compared };
  writeData(`${folder}/${name}.json`, data);
  return compared;
}

/** A section's id can contain a peer's name, such as `hashicorp/raft v1.7.3`. */
function pictureName(name, { id }) {
  return `${name}-${id}.svg`.replaceAll(/[^\w.]+/g, '-');
}

/** Writes JSON in the layout that the linter requires of every file. */
function writeData(path, data) {
  writeFileSync(path, `${JSON.stringify(data, undefined, 2)}\n`);
  const biome = fileURLToPath(import.meta.resolve('@biomejs/biome/bin/biome'));
  spawnSync(process.execPath, [biome, 'format', '--write', path]);
}

/** The rows as lines for a terminal. */
export function speedTableText(rows) {
  return rows.map(withRatio).map((row) => cellsOf(row).join(' | '));
}

function sectionText(name, section) {
  const hasPicture = ratioPicture(section) !== undefined;
  const heading = ['measure', OURS_COLUMN, 'peer', 'ratio'];
  const lines = [heading, heading.map(() => '---'), ...section.rows.map(cellsOf)];
  return [
    `## ${section.title}`,
    ...(section.text === undefined ? [] : [section.text]),
    lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n'),
    ...(section.measured === undefined ? [] : [section.measured]),
    ...(hasPicture
      ? [`![${section.title}: our value divided by the peer's](${pictureName(name, section)})`]
      : []),
  ];
}

function cellsOf(row) {
  const { measure, ours, peer = [], ratio } = row;
  return [measure, spread(ours), spread(peer), String(rounded(ratio) ?? '-')];
}

/** The median, followed by the lowest and highest value when there are several. */
function spread(values) {
  const ordered = sorted(values.filter((value) => Number.isFinite(value)));
  if (ordered.length === 0) return '-';
  const middle = String(rounded(median(ordered)));
  if (ordered.length === 1) return middle;
  return `${middle} (${rounded(ordered[0])}-${rounded(ordered[ordered.length - 1])})`;
}

/** A bar chart of the ratios. */
function ratioPicture({ title, rows }) {
  const shown = rows.filter(({ ratio }) => Number.isFinite(ratio));
  if (shown.length === 0) return undefined;
  return barPlot({
    title: `${title}: our value divided by the peer's`,
    groups: shown.map(({ label, measure }) => label ?? measure),
    groupTitle: '',
    width: Math.max(720, shown.length * 110),
    y: { title: 'ratio', min: 0 },
    series: [{ label: 'measured', values: shown.map(({ ratio }) => ratio) }],
  });
}

/** A sentence about the machine on which a measurement was made. */
export function machineText({ cpus, cpuModel, node, busyShare, load, loopMops }) {
  return (
    `${cpus} CPUs (${cpuModel}), Node ${node}; average CPU use of the machine ${Math.round((busyShare ?? 0) * 100)} %, ` +
    `load ${load} at the end; a loop that measures CPU speed ran ${loopMops} million times a second.`
  );
}
