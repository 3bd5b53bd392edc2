// Runs long tests within a time budget. Exits with 1 if one fails, or if none passes.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { prepare } from '../../../tools/prepare.mjs';
import { LONG_TESTS } from './list.mjs';
import { runCommand } from './run-command.mjs';
import { longestWaitingFirst, runWithinBudget } from './schedule.mjs';

const USAGE = `npm run long -- [options] [WORD...]
  WORD             only the tests whose command contains one of the words
  --minutes 60     the time budget
  --virtual        only the tests that do not depend on real time
  --list           print the tests in the order in which they would run
  --json           print the tests for the nightly workflow
  --history FILE   the record of the runs; default: ~/.cache/konsul/long-tests.json`;
const MINUTES_MAX = 7 * 24 * 60;

/** @returns {never} */
function refuse(problem) {
  console.error(`${problem}\n${USAGE}`);
  process.exit(2);
}

function readArguments() {
  const options = /** @type {const} */ ({
    minutes: { type: 'string', default: '60' },
    history: { type: 'string', default: `${homedir()}/.cache/konsul/long-tests.json` },
    virtual: { type: 'boolean' },
    list: { type: 'boolean' },
    json: { type: 'boolean' },
    help: { type: 'boolean', short: 'h' },
  });
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return refuse(error.message);
  }
}

/** @returns {import('./schedule.mjs').History} */
function readHistory() {
  try {
    return existsSync(values.history) ? JSON.parse(readFileSync(values.history, 'utf8')) : {};
  } catch (error) {
    return refuse(`cannot read ${values.history}: ${error.message}`);
  }
}

/** Reads the file again, since other checkouts share it. */
function record(command, run) {
  const draft = `${values.history}.${process.pid}`;
  mkdirSync(dirname(draft), { recursive: true });
  writeFileSync(draft, JSON.stringify({ ...readHistory(), [command]: run }, undefined, 2));
  renameSync(draft, values.history);
}

function printRow(state, durationMs, command) {
  const duration = durationMs === undefined ? '' : `${Math.round(durationMs / 1000)} s`;
  console.log(`${state.padEnd(10)} ${duration.padStart(7)}  ${command}`);
}

function printList(commands) {
  const history = readHistory();
  for (const command of longestWaitingFirst(commands, history)) {
    const { passedAtMs, durationMs } = history[command] ?? {};
    const day = passedAtMs ? new Date(passedAtMs).toISOString().slice(0, 10) : 'no pass';
    printRow(day, durationMs, command);
  }
}

async function run(command, timeoutMs) {
  console.log(`\n== ${command} (${Math.round(timeoutMs / 1000)} s left)`);
  const outcome = await runCommand(command, timeoutMs);
  console.log(`== ${outcome}`);
  return outcome;
}

async function runTests(tests) {
  const allowed = tests.filter(({ needsRoot }) => !needsRoot || process.getuid?.() === 0);
  const commands = allowed.map(({ command }) => command);
  const plan = { commands, history: readHistory(), budgetMs: minutes * 60_000 };
  await prepare({ withTools: true });
  const results = await runWithinBudget(plan, { nowMs: Date.now, run, record });
  console.log('\n== Totals');
  for (const { outcome, durationMs, command } of results) printRow(outcome, durationMs, command);
  const count = (wanted) => results.filter(({ outcome }) => outcome === wanted).length;
  const [passed, failed] = [count('passed'), count('FAILED')];
  const rest = `${allowed.length - passed - failed} need more time, ${tests.length - allowed.length} need root`;
  console.log(`${passed} passed, ${failed} failed, ${rest}`);
  if (failed > 0 || passed === 0) process.exitCode = 1;
}

const { values, positionals: words } = readArguments();
const minutes = Number(values.minutes);
if (!(minutes > 0 && minutes <= MINUTES_MAX))
  refuse(`--minutes must be above 0 and at most ${MINUTES_MAX}, not ${values.minutes}`);
const offered = LONG_TESTS.filter(({ isVirtual }) => isVirtual || !values.virtual);
for (const word of words) {
  if (!offered.some(({ command }) => command.includes(word)))
    refuse(`no test${values.virtual ? ' on virtual time' : ''} has "${word}" in its command`);
}
const chosen = offered.filter(
  ({ command }) => words.length === 0 || words.some((word) => command.includes(word)),
);

if (values.help) console.log(USAGE);
else if (values.json) console.log(JSON.stringify(chosen));
else if (values.list) printList(chosen.map(({ command }) => command));
else await runTests(chosen);
