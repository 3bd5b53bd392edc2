import { describe, expect, it } from 'vitest';
import {
  backupName,
  backupStatus,
  backupsAmong,
  isBackupDue,
  obsoleteBackups,
  unfinishedBackups,
} from './backup-rule.js';

const owner = { datacenter: 'dc1', nodeName: 'a' };
const HOUR_MS = 3_600_000;
const START_MS = Date.parse('2030-01-02T03:04:05Z');
const nameAt = (hours: number): string => backupName(owner, START_MS + hours * HOUR_MS);

describe('the backups of a server', () => {
  it('are named after the server and the time, and are listed newest first', () => {
    expect(nameAt(0)).toBe('konsul-backup_dc1_a_20300102T030405Z.tgz');
    expect(backupsAmong([nameAt(0), nameAt(2), nameAt(1)], owner)).toEqual(
      [2, 1, 0].map((hours) => ({ name: nameAt(hours), madeAtMs: START_MS + hours * HOUR_MS })),
    );
  });

  it('do not include those of other servers, or files of users', () => {
    const others = [
      backupName({ ...owner, nodeName: 'a_b' }, START_MS),
      backupName({ ...owner, datacenter: 'dc2' }, START_MS),
      'konsul-backup_dc1_a_before-upgrade.tgz',
      'konsul-backup_dc1_a_20309902T030405Z.tgz',
      'notes.txt',
      `${nameAt(0)}.new`,
    ];
    expect(backupsAmong(others, owner)).toEqual([]);
    expect(unfinishedBackups(others, owner)).toEqual([`${nameAt(0)}.new`]);
  });

  it('of a node with a slash in its name stay inside the directory', () => {
    expect(backupName({ ...owner, nodeName: '../x' }, START_MS)).not.toContain('/');
  });
});

describe('a backup', () => {
  it.each([
    ['there is none', undefined, true],
    ['the newest is an interval old', START_MS - HOUR_MS, true],
    ['the newest is younger', START_MS - HOUR_MS + 1, false],
    ['the clock was set back', START_MS + 1, true],
  ])('where %s: due %s is %s', (_case, newestAtMs, isDue) => {
    expect(isBackupDue(newestAtMs, { nowMs: START_MS, intervalMs: HOUR_MS })).toBe(isDue);
  });

  it('that was tested is kept with the newest others, even if its date is older', () => {
    const files = backupsAmong([0, 1, 2, 3].map(nameAt), owner);
    const gone = (good: string, retainCount: number): string[] =>
      obsoleteBackups(files, { good, retainCount }).map(({ name }) => name);
    expect(gone(nameAt(3), 2)).toEqual([nameAt(1), nameAt(0)]);
    expect(gone(nameAt(0), 1)).toEqual([nameAt(3), nameAt(2), nameAt(1)]);
    expect(gone(nameAt(3), 24)).toEqual([]);
  });

  it('leads to a critical check once it is older than three intervals', () => {
    const at = { nowMs: START_MS, intervalMs: HOUR_MS };
    expect(backupStatus(START_MS - 3 * HOUR_MS, at)).toBe('passing');
    expect(backupStatus(START_MS - 3 * HOUR_MS - 1, at)).toBe('critical');
    expect(backupStatus(undefined, at)).toBe('critical');
  });
});
