import { VOTERS_MIN } from '@konsul/replicator/core/internal';
import { AUTOMATIC_FAILOVER, agreedSettings, WITNESS } from '../../../config/agreed-settings.js';
import type { Cause } from './causes.js';
import type { SettingsReport } from './findings.js';
import type { SentCause } from './messages.js';
import { noteOf } from './notes.js';
import { countOf } from './verdict.js';

const NAME_COUNT_MAX = 5;
const VALUE_COUNT_MAX = 5;

/** A setting with several values. */
export interface Difference {
  readonly key: string;
  /** A line for each value, the rarest first. */
  readonly evidence: readonly string[];
}

export interface SettingsDiagnosis {
  readonly causes: readonly Cause[];
  readonly notes: readonly SentCause[];
}

/** Compares the reports. A value that a report lacks is no difference. */
export function differencesIn(reports: readonly SettingsReport[]): readonly Difference[] {
  return agreedSettings.flatMap(({ key }) => {
    const byValue = new Map<string, { names: string[]; count: number }>();
    for (const report of reports) {
      const value = reportedValue(report, key);
      if (value === undefined) continue;
      const holders = byValue.get(value) ?? { names: [], count: 0 };
      byValue.set(value, holders);
      holders.names.push(...report.names.slice(0, NAME_COUNT_MAX - holders.names.length));
      holders.count += report.count;
    }
    if (byValue.size < 2) return [];
    const sorted = [...byValue].sort(([, one], [, other]) => one.count - other.count);
    const evidence = sorted
      .slice(0, VALUE_COUNT_MAX)
      .map(([value, holders]) => `${key} is ${value} at ${holdersText(holders)}`);
    const restCount = sorted.length - evidence.length;
    if (restCount > 0) evidence.push(`${key} has ${countOf(restCount, 'further value')}`);
    return [{ key, evidence }];
  });
}

export function differenceNotes(
  subject: string,
  differences: readonly Difference[],
): readonly SentCause[] {
  const evidence = differences.flatMap((one) => one.evidence);
  return evidence.length === 0 ? [] : [noteOf('settings-differ', subject, evidence)];
}

/** The state of a federation, as far as it decides whether a difference turns failover off. */
export interface VoterFacts {
  readonly primary: string;
  readonly hasElections: boolean;
  /** The number of datacenters that were asked, among them all that offer to vote. */
  readonly askedCount: number;
}

/** Compares the datacenters that vote or could vote. A witness is never the primary, so it may differ. */
export function compareVoters(
  reports: readonly SettingsReport[],
  { primary, hasElections, askedCount }: VoterFacts,
): SettingsDiagnosis {
  const subject = 'the federation';
  const electable = reports.filter((one) => reportedValue(one, WITNESS) !== 'true');
  const abstaining = electable.filter((one) => reportedValue(one, AUTOMATIC_FAILOVER) === 'false');
  const differences = differencesIn(
    electable.map((one) => ({
      ...one,
      settings: one.settings.filter(({ key }) =>
        abstaining.includes(one) ? key === AUTOMATIC_FAILOVER : isOfVoters(key),
      ),
    })),
  );
  const isOffAtPrimary = abstaining.some(({ names }) => names.includes(primary));
  const isOff =
    !hasElections &&
    askedCount >= VOTERS_MIN &&
    (isOffAtPrimary || askedCount - abstaining.length < VOTERS_MIN);
  const blocking = differences.find(({ key }) => isOff && key === AUTOMATIC_FAILOVER);
  const notes = differenceNotes(
    subject,
    differences.filter((one) => one !== blocking),
  );
  if (blocking === undefined) return { causes: [], notes };
  const evidence = [...blocking.evidence, `the primary is ${primary}`];
  // Operators turn failover off by removing the setting at the primary, so that is no fault.
  return isOffAtPrimary
    ? { causes: [], notes: [noteOf('failover-off-at-primary', subject, evidence), ...notes] }
    : { causes: [{ cause: 'failover-disabled', subject, evidence }], notes };
}

function isOfVoters(key: string): boolean {
  return agreedSettings.some((setting) => setting.key === key && setting.among === 'voters');
}

function reportedValue({ settings }: SettingsReport, key: string): string | undefined {
  return settings.find((one) => one.key === key)?.value;
}

function holdersText({ names, count }: Omit<SettingsReport, 'settings'>): string {
  if (names.length === 0) return countOf(count, 'agent');
  const restCount = count - names.length;
  return `${[...names].sort().join(', ')}${restCount > 0 ? ` and ${countOf(restCount, 'other')}` : ''}`;
}
