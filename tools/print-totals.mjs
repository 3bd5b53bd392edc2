// Prints the skipped tests of vitest's JSON reports, and then the totals in one plain line.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';

/** These files have tests that only run when the nightly workflow sets their variable. */
const NIGHTLY_FILES = ['closing.test.ts', 'rotations.test.ts'];

const reports = process.argv.slice(2).map((path) => JSON.parse(readFileSync(path, 'utf8')));
for (const { name, assertionResults } of reports.flatMap((report) => report.testResults)) {
  if (NIGHTLY_FILES.includes(basename(name))) continue;
  for (const { status, fullName } of assertionResults) {
    if (status !== 'passed' && status !== 'failed') console.log(`SKIPPED: ${fullName}`);
  }
}
const sum = (count) => reports.reduce((total, report) => total + count(report), 0);
const passed = sum((report) => report.numPassedTests);
const failed = sum((report) => report.numFailedTests);
const skipped = sum((report) => report.numPendingTests + report.numTodoTests);
process.stdout.write(`${passed} passed, ${failed} failed, ${skipped} skipped\n`);
