import { Buffer, isUtf8 } from 'node:buffer';
import { formatTable } from '@konsul/runtime/command-line';
import type { JsonView } from '../../json-view.js';

const VALUE_LENGTH_MAX = 60;
const NAMES_SHOWN_MAX = 3;

/** A rollout's progress as text: the number of waves that have started, a slash, and the total. */
export function progressOf(rollout: JsonView): string {
  return `${rollout.field('Wave').text()}/${rollout.field('Waves').items().length}`;
}

/** Waves as the flags name them, for example `dc2 > eu-*,us-1`. */
export function wavesText(waves: readonly JsonView[]): string {
  return waves.map((wave) => textsOf(wave).join(',')).join(' > ');
}

/** A rollout as a row of `rollout list`. */
export function rolloutRow(rollout: JsonView): readonly string[] {
  const names = rollout
    .field('Changes')
    .items()
    .map((change) => oneLine(change.field('Name').text()));
  const more = names.length > NAMES_SHOWN_MAX ? [`+${names.length - NAMES_SHOWN_MAX}`] : [];
  return [
    rollout.field('ID').text(),
    rollout.field('State').text(),
    progressOf(rollout),
    [...names.slice(0, NAMES_SHOWN_MAX), ...more].join(' '),
    notesOf(rollout).join('; ') || '-',
  ];
}

/** Notes on why a rollout was rolled back, and on the datacenters whose health it did not watch. */
export function notesOf(rollout: JsonView): readonly string[] {
  const unwatched = rollout
    .field('Waves')
    .items()
    .flatMap((wave) => wave.field('Unwatched').items())
    .map((one) => `not watched: ${one.field('Datacenter').text()}: ${one.field('Reason').text()}`);
  return [rollout.field('Reason').text(), ...unwatched].filter(Boolean).map(oneLine);
}

/** The fields of a rollout, one per line. */
export function headText(rollout: JsonView): string {
  const waves = rollout.field('Waves').items();
  const fields = [
    ['ID', rollout.field('ID').text()],
    ['Description', oneLine(rollout.field('Description').text())],
    ['State', rollout.field('State').text()],
    ...notesOf(rollout).map((note) => ['Note', note]),
    ['Waves', wavesText(waves.map((wave) => wave.field('Datacenters')))],
    ['Open waves', progressOf(rollout)],
    ['Hold', rollout.field('Hold').text()],
    ['Prefix', oneLine(rollout.field('Prefix').text())],
    ['Started', rollout.field('StartedAt').text()],
    ['Started by', rollout.field('StartedBy').text()],
    ['Ended', rollout.field('EndedAt').text()],
  ];
  return formatTable(
    fields.filter(([, text]) => text !== '').map(([name, text = '']) => [`${name}:`, text]),
  );
}

/** The changes of a rollout as a table, with their values if the answer has them. */
export function changesText(rollout: JsonView): string {
  const changes = rollout.field('Changes').items();
  const hasValues = changes.some((change) => change.field('After').raw() !== undefined);
  const valueColumns = hasValues ? ['Before', 'After'] : [];
  const columns = ['Action', 'Kind', 'Name'];
  const rows = changes.map((change) => [
    ...columns.map((name) => oneLine(change.field(name).text())),
    ...valueColumns.map((name) => valueText(change.field(name))),
  ]);
  return formatTable([[...columns, ...valueColumns], ...rows]);
}

/** A table with each datacenter's status in a rollout. */
export function datacentersText(datacenters: JsonView): string {
  const rows = datacenters
    .items()
    .map((one) =>
      ['Wave', 'Datacenter', 'Status', 'HealthyFor', 'Reason'].map(
        (name) => oneLine(one.field(name).text()) || '-',
      ),
    );
  return formatTable([['Wave', 'Datacenter', 'Status', 'Healthy for', 'Note'], ...rows]);
}

function valueText(value: JsonView): string {
  if (!value.isPresent()) return '-';
  const bytes = Buffer.from(value.text(), 'base64');
  if (!isUtf8(bytes)) return `(${bytes.length} bytes)`;
  const text = oneLine(bytes.toString());
  if (text.length <= VALUE_LENGTH_MAX) return text || '(empty)';
  return `${text.slice(0, VALUE_LENGTH_MAX)}... (${bytes.length} bytes)`;
}

function textsOf(list: JsonView): readonly string[] {
  return list.items().map((item) => item.text());
}

/** Replaces line ends and other control characters, which would break a table or a terminal. */
function oneLine(text: string): string {
  return text.replace(/\p{Cc}+/gu, ' ').trim();
}
