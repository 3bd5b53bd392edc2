import { Buffer, isUtf8 } from 'node:buffer';
import type * as api from '@konsul/client/api';
import { formatTable } from '@konsul/runtime/command-line/internal';

const VALUE_LENGTH_MAX = 60;
const NAMES_SHOWN_MAX = 3;

/** A rollout's progress as text: the number of waves that have started, a slash, and the total. */
export function progressOf(rollout: api.Rollout): string {
  return `${rollout.Wave}/${rollout.Waves.length}`;
}

/** Waves as the flags name them, for example `dc2 > eu-*,us-1`. */
export function wavesText(waves: readonly (readonly string[])[]): string {
  return waves.map((wave) => wave.join(',')).join(' > ');
}

/** A rollout as a row of `rollout list`. */
export function rolloutRow(rollout: api.Rollout): readonly string[] {
  const names = rollout.Changes.map((change) => oneLine(change.Name));
  const more = names.length > NAMES_SHOWN_MAX ? [`+${names.length - NAMES_SHOWN_MAX}`] : [];
  return [
    rollout.ID,
    rollout.State,
    progressOf(rollout),
    [...names.slice(0, NAMES_SHOWN_MAX), ...more].join(' '),
    notesOf(rollout).join('; ') || '-',
  ];
}

/** Notes on why a rollout was rolled back, and on the datacenters whose health it did not watch. */
export function notesOf(rollout: api.Rollout): readonly string[] {
  const unwatched = rollout.Waves.flatMap((wave) => wave.Unwatched).map(
    (one) => `not watched: ${one.Datacenter}: ${one.Reason}`,
  );
  return [rollout.Reason, ...unwatched].filter(Boolean).map(oneLine);
}

/** The fields of a rollout, one per line. */
export function headText(rollout: api.Rollout): string {
  const waves = rollout.Waves;
  const fields = [
    ['ID', rollout.ID],
    ['Description', oneLine(rollout.Description)],
    ['State', rollout.State],
    ...notesOf(rollout).map((note) => ['Note', note]),
    ['Waves', wavesText(waves.map((wave) => wave.Datacenters))],
    ['Open waves', progressOf(rollout)],
    ['Hold', rollout.Hold],
    ['Prefix', oneLine(rollout.Prefix)],
    ['Started', rollout.StartedAt ?? ''],
    ['Started by', rollout.StartedBy],
    ['Ended', rollout.EndedAt ?? ''],
  ];
  return formatTable(
    fields.filter(([, text]) => text !== '').map(([name, text = '']) => [`${name}:`, text]),
  );
}

/** The changes of a rollout as a table, with their values if the answer has them. */
export function changesText(rollout: api.Rollout): string {
  const changes = rollout.Changes;
  const hasValues = changes.some((change) => change.After !== undefined);
  const rows = changes.map((change) => [
    ...[change.Action, change.Kind ?? '', change.Name].map(oneLine),
    ...(hasValues ? [change.Before, change.After].map(valueText) : []),
  ]);
  return formatTable([
    ['Action', 'Kind', 'Name', ...(hasValues ? ['Before', 'After'] : [])],
    ...rows,
  ]);
}

/** A table with each datacenter's status in a rollout. */
export function datacentersText(datacenters: readonly api.RolloutDatacenter[]): string {
  const rows = datacenters.map((one) =>
    [String(one.Wave), one.Datacenter, one.Status, one.HealthyFor ?? '', one.Reason].map(
      (text) => oneLine(text) || '-',
    ),
  );
  return formatTable([['Wave', 'Datacenter', 'Status', 'Healthy for', 'Note'], ...rows]);
}

function valueText(value: api.Base64 | null | undefined): string {
  if (value === undefined) return '(hidden)';
  if (value === null) return '-';
  const bytes = Buffer.from(value, 'base64');
  if (!isUtf8(bytes)) return `(${bytes.length} bytes)`;
  const text = oneLine(bytes.toString());
  if (text.length <= VALUE_LENGTH_MAX) return text || '(empty)';
  return `${text.slice(0, VALUE_LENGTH_MAX)}... (${bytes.length} bytes)`;
}

/** Replaces line ends and other control characters, which would break a table or a terminal. */
function oneLine(text: string): string {
  return text.replace(/\p{Cc}+/gu, ' ').trim();
}
