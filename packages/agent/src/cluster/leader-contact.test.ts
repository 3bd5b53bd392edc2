import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeDisk, seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, onTestFinished, test } from 'vitest';
import { LeaderContact } from './leader-contact.js';

const LAST_INDEX = 9;
const YEAR_MS = 365 * 86_400_000;

interface Life {
  contactMs: number | undefined;
  isRecovered: boolean;
  appliedIndex?: number;
}

async function directoryOfTest(): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'konsul-contact-'));
  onTestFinished(() => rm(path, { recursive: true }));
  return path;
}

function begin(path: string, clock: VirtualClock, life: Life): LeaderContact {
  return new LeaderContact({
    contactMs: () => life.contactMs,
    isRecovered: () => life.isRecovered,
    position: () => ({ appliedIndex: life.appliedIndex ?? LAST_INDEX, lastIndex: LAST_INDEX }),
    directory: { path, disk: nodeDisk },
    clock,
    rng: seededRng(1),
    logger: silentLogger,
  });
}

test('a server that starts without a leader reports the age of its state, once it has read the state', async () => {
  const path = await directoryOfTest();
  const clock = new VirtualClock();
  const first = begin(path, clock, { contactMs: 20_000, isRecovered: true });
  await first.start(true);
  expect(first.agoMs).toBe(20_000);
  await first.stop();

  const years = 3 * 365 * 86_400_000;
  clock.advanceBy(years);
  const life: Life = { contactMs: undefined, isRecovered: false };
  const second = begin(path, clock, life);
  await second.start(true);
  expect(second.agoMs).toBeUndefined();
  life.isRecovered = true;
  expect(second.agoMs).toBe(years + 20_000);
  life.contactMs = 0;
  expect(second.agoMs).toBe(0);
  await second.stop();
});

test('a server that never had a leader reports no age', async () => {
  const life = { contactMs: undefined, isRecovered: true };
  const contact = begin(await directoryOfTest(), new VirtualClock(), life);
  await contact.start(false);
  expect([contact.agoMs, contact.ageMs]).toEqual([undefined, undefined]);
  await contact.stop();
});

async function ageAtStart(path: string, clock: VirtualClock, appliedIndex: number) {
  const contact = begin(path, clock, { contactMs: undefined, isRecovered: true, appliedIndex });
  await contact.start(true);
  await contact.stop();
  return contact.ageMs;
}

test('a stored time counts only for a state that has the entries of that time', async () => {
  const path = await directoryOfTest();
  const clock = new VirtualClock();
  expect(await ageAtStart(path, clock, 9)).toBe(YEAR_MS);
  for (const appliedIndex of [5, 8, 8]) {
    const contact = begin(path, clock, { contactMs: 0, isRecovered: true, appliedIndex });
    await contact.start(true);
    await contact.stop();
    clock.advanceBy(10_000);
  }
  expect(await ageAtStart(path, clock, 8)).toBe(10_000);
  expect(await ageAtStart(path, clock, 7)).toBe(30_000);
  expect(await ageAtStart(path, clock, 4)).toBe(YEAR_MS);
});

test.each([
  ['without an index counts for the whole log', -2000, LAST_INDEX, 2000],
  ['without an index does not count for a part of the log', -2000, LAST_INDEX - 1, YEAR_MS],
  ['in the future does not count', 2000, LAST_INDEX, YEAR_MS],
])('a stored time %s', async (_, offsetMs, appliedIndex, ageMs) => {
  const path = await directoryOfTest();
  const clock = new VirtualClock();
  const heardAt = new Date(clock.wallMs() + offsetMs).toISOString();
  await writeFile(join(path, 'leader-contact.json'), JSON.stringify({ heardAt }));
  expect(await ageAtStart(path, clock, appliedIndex)).toBe(ageMs);
});

test.each([
  [15_000, true],
  [21_000, false],
])('a crash and %i ms without a leader continue the period: %s', async (downMs, isContinued) => {
  const path = await directoryOfTest();
  const clock = new VirtualClock();
  const life = { contactMs: 0, isRecovered: true };
  const first = begin(path, clock, life);
  first.keepPeriod();
  await first.start(false);
  const file = join(path, 'leader-contact.json');
  const stored = async () => JSON.parse(await readFile(file, 'utf8'));
  // The third write is far sooner than a minute after the first.
  for (let count = 0; count < 3; count += 1) {
    clock.advanceBy(6000);
    const sinceMs = clock.wallMs() - 6000;
    await expect.poll(async () => Date.parse((await stored()).heardAt)).toBeGreaterThan(sinceMs);
    // The file shows before its write has ended, and only then is the next one scheduled.
    await expect.poll(() => clock.pendingCount).toBe(1);
  }
  const { heardAt, ledSince } = await stored();
  const unstopped = await readFile(file);
  await first.stop();
  await writeFile(file, unstopped);

  clock.advanceBy(Date.parse(heardAt) + downMs - clock.wallMs());
  const second = begin(path, clock, life);
  await second.start(true);
  const ledForMs = isContinued ? clock.wallMs() - Date.parse(ledSince) : 0;
  expect(second.period?.beganAgoMs).toBeCloseTo(ledForMs, -1);
  expect(ledForMs > downMs).toBe(isContinued);
  await second.stop();
});
