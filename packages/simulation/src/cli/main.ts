import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import process from 'node:process';
import { commandProcess, type FlagSpec, parseArguments } from '@konsul/runtime/command-line';
import { decodeText, suggestion, systemClock } from '@konsul/runtime/internal';
import { requireHappenings } from '../sim/check-happenings.js';
import { checkProtocolOptions } from '../sim/check-protocol-options.js';
import { type SimulationDescription, withMemberCount } from '../sim/description.js';
import { parseDescription } from '../sim/parse-description.js';
import { runSimulation, type SimulationResult } from '../sim/run-simulation.js';
import { simulationReport, summaryLines } from '../sim/simulation-report.js';
import { integer } from '../sim/words.js';
import type { SimulatedProtocol } from '../simulated-protocol.js';
import { loadProtocol } from './load-protocol.js';
import { progressLines } from './progress.js';

/** The text of `konsul-sim --help`. */
const HELP = `konsul-sim: runs a cluster that a text file describes, on virtual time

  konsul-sim run FILE [options]     run the file, print a summary, write a report with charts
  konsul-sim check FILE             check the file and print a summary of it

  --seed N           replaces the file's seed
  --seeds N          runs the file N times, with this seed, the next one, and so on
  --members N        replaces the number of members, in the same proportions
  --protocol MODULE  the protocol: a file or package with an export 'protocol' that starts members
                     (default @konsul/swim/simulated)
  --out DIR          directory for the report (default FILE.report)

A file has one statement per line; # begins a comment.

  title Two sites, one of which is cut off
  seed 7
  duration 2m
  members 60 in east                          named east-0, east-1, ...
  members 40 in west join at 10s within 5s
  link latency=uniform:0.2:1                  all links
  link east - west latency=uniform:40:45      both ways; > is one way
  matrix rtt.csv rtt ms                       measured latencies; each member gets the next row
  set suspicionMultiplier 5                   an option of the protocol
  at 30s kill east-3 east-4
  at 40s leave west-1
  at 50s for 20s partition east | west        any fault of a fault plan, for members or sites
  at 80s for 5s links east > west lossRatio=0.3
`;

/** The outputs of the program; tests pass their own. */
export interface Console {
  out(text: string): void;
  error(text: string): void;
  /** Whether `error` writes to a terminal. Progress is shown only there. Default false. */
  readonly isTerminal?: boolean;
}

const FLAG_NAMES = ['seed', 'seeds', 'members', 'protocol', 'out'] as const;

type FlagName = (typeof FLAG_NAMES)[number];

/** Every flag has a value; `HELP` describes them. */
const FLAGS: readonly FlagSpec[] = FLAG_NAMES.map((name) => ({ name, kind: 'value', help: '' }));
const SEED_COUNT_MAX = 10_000;
const MEMBER_COUNT_MAX = 10_000;

/**
 * The program `konsul-sim`.
 *
 * @returns the exit code: 0 for success, 1 when a run failed, 2 for wrong arguments or a wrong description.
 */
export async function main(
  args: readonly string[],
  console: Console = processConsole(),
): Promise<number> {
  let call: Call;
  try {
    call = readCall(args);
  } catch (error) {
    console.error(`konsul-sim: ${reasonOf(error)}\nkonsul-sim --help says how it is called`);
    return 2;
  }
  if (call.command === 'help') {
    console.out(HELP);
    return 0;
  }
  let prepared: Prepared;
  try {
    prepared = await prepare(call);
  } catch (error) {
    console.error(`konsul-sim: ${reasonOf(error)}`);
    return 2;
  }
  const { description, protocol } = prepared;
  console.out(outline(description));
  if (call.command === 'check' || protocol === undefined) return 0;
  try {
    await run(call, { description, protocol }, console);
    return 0;
  } catch (error) {
    console.error(`konsul-sim: ${reasonOf(error)}`);
    return 1;
  }
}

function processConsole(): Console {
  const { stdout, stderr } = commandProcess();
  return {
    out: (text) => stdout(`${text}\n`),
    error: (text) => stderr(`${text}\n`),
    isTerminal: process.stderr.isTTY,
  };
}

interface Call {
  readonly command: 'run' | 'check' | 'help';
  readonly file: string;
  readonly seed: number | undefined;
  readonly seedCount: number;
  readonly memberCount: number | undefined;
  readonly protocol: string | undefined;
  readonly outFolder: string | undefined;
}

function readCall(args: readonly string[]): Call {
  const { flags, words, isHelpAsked } = readWords(args);
  const [command = 'help', file = '', ...others] = words;
  const { seed, seeds, members, protocol, out } = flags;
  const call: Omit<Call, 'command'> = {
    file,
    seed: seed === undefined ? undefined : integer('--seed', seed, [0, 2 ** 32 - 1]),
    seedCount: seeds === undefined ? 1 : integer('--seeds', seeds, [1, SEED_COUNT_MAX]),
    memberCount:
      members === undefined ? undefined : integer('--members', members, [1, MEMBER_COUNT_MAX]),
    protocol,
    outFolder: out,
  };
  if (isHelpAsked || command === 'help') return { ...call, command: 'help' };
  if (command !== 'run' && command !== 'check') {
    const hint = existsSync(command)
      ? `; did you mean run ${command}?`
      : suggestion(command, ['run', 'check', 'help']);
    throw new Error(`there is no command ${command}${hint}`);
  }
  if (file === '') throw new Error(`${command} needs a FILE`);
  if (others.length > 0) throw new Error(`${command} takes one FILE, not also ${others.join(' ')}`);
  return { ...call, command };
}

/**
 * Splits the arguments into flags and other words. Flags may stand anywhere, but nothing after `--`
 * is a flag.
 */
function readWords(args: readonly string[]): {
  readonly flags: Partial<Record<FlagName, string | undefined>>;
  readonly words: readonly string[];
  readonly isHelpAsked: boolean;
} {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const flags: Partial<Record<FlagName, string | undefined>> = {};
  const words: string[] = [];
  let isHelpAsked = false;
  let rest = args.slice(0, end);
  while (rest.length > 0) {
    const read = parseArguments(rest, FLAGS, refuse);
    isHelpAsked ||= read.isHelpAsked;
    for (const [name, texts] of read.values) flags[name as FlagName] = texts.at(-1);
    const [word, ...others] = read.positionals;
    if (word !== undefined) words.push(word);
    rest = others;
  }
  return { flags, words: [...words, ...args.slice(end + 1)], isHelpAsked };
}

function refuse(problem: string): never {
  throw new Error(problem);
}

/**
 * A command-line call that has been validated, so that mistakes show up before hours are spent on a
 * run.
 */
interface Prepared {
  readonly description: SimulationDescription;
  /** Undefined when `check` needs no protocol, because the file sets none of its options. */
  readonly protocol: SimulatedProtocol | undefined;
}

async function prepare(call: Call): Promise<Prepared> {
  const description = attempt(call.file, () => readDescription(call));
  // The command `check` needs the protocol only to check its options. Without options, it works
  // even if no protocol is installed.
  const isBare = call.protocol === undefined && Object.keys(description.options).length === 0;
  if (call.command === 'check' && isBare) return { description, protocol: undefined };
  const protocol = await loadProtocol(call.protocol);
  attempt(call.file, () => checkProtocolOptions(protocol, description));
  if (call.command === 'run') attempt('--out', () => makeReportFolder(reportFolder(call)));
  return { description, protocol };
}

/** Runs `work`. If it throws, `subject` is put before the error's message. */
function attempt<Result>(subject: string, work: () => Result): Result {
  try {
    return work();
  } catch (cause) {
    throw new Error(`${subject}: ${reasonOf(cause)}`, { cause });
  }
}

function readText(path: string): string {
  const bytes = readFileSync(path);
  return attempt(basename(path), () => decodeText(bytes));
}

function readDescription({ file, seed, memberCount }: Call): SimulationDescription {
  const read = parseDescription(readText(file), {
    readFile: (path) => readText(resolve(dirname(file), path)),
  });
  const seeded = seed === undefined ? read : { ...read, seed };
  if (memberCount === undefined) return seeded;
  const scaled = withMemberCount(seeded, memberCount);
  requireHappenings(scaled);
  return scaled;
}

function reportFolder({ outFolder, file }: Call): string {
  return outFolder ?? `${file}.report`;
}

function outline({
  title,
  groups,
  faults,
  actions,
  durationMs,
  seed,
}: SimulationDescription): string {
  const memberCount = groups.reduce((sum, { count }) => sum + count, 0);
  const sites = new Set(groups.map(({ site }) => site)).size;
  return (
    `${title}: ${counted(memberCount, 'member')} in ${counted(sites, 'site')} ` +
    `for ${durationMs / 1000} s, ${counted(actions.length, 'action')}, ` +
    `${counted(faults.length, 'fault')}, seed ${seed}`
  );
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

async function run(
  call: Call,
  { description, protocol }: Prepared & { readonly protocol: SimulatedProtocol },
  console: Console,
): Promise<void> {
  const results: SimulationResult[] = [];
  const { durationMs } = description;
  const report = (line: string): void => console.error(line);
  for (let index = 0; index < call.seedCount; index += 1) {
    const seed = description.seed + index;
    const startedAtMs = systemClock.nowMs();
    const result = await runSimulation(
      { ...description, seed },
      {
        protocol,
        ...(console.isTerminal === true
          ? { progress: progressLines({ seed, durationMs, tell: report }) }
          : {}),
      },
    );
    const elapsedMs = systemClock.nowMs() - startedAtMs;
    console.error(
      `seed ${seed}: ${result.eventCount} events in ${(elapsedMs / 1000).toFixed(1)} s, ` +
        `${((1000 * elapsedMs) / result.eventCount).toFixed(1)} µs each`,
    );
    results.push(result);
  }
  console.out(summaryLines(results).join('\n'));
  const folder = reportFolder(call);
  for (const { name, text } of simulationReport(results)) writeFileSync(join(folder, name), text);
  console.out(`report: ${join(folder, 'report.md')}`);
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/**
 * Makes the report folder with its parents and tests that files can be written in it, before hours
 * are spent on a run.
 *
 * Each directory of the path is made separately: with `recursive`, Node's `mkdirSync` hangs where
 * the system refuses to make directories, such as under `/proc`.
 */
function makeReportFolder(folder: string): void {
  const missing: string[] = [];
  for (let at = resolve(folder); !existsSync(at); at = dirname(at)) missing.unshift(at);
  for (const at of missing) mkdirSync(at);
  // The path exists but is not a directory: let `mkdirSync` throw the system's own message.
  if (!statSync(folder).isDirectory()) mkdirSync(folder);
  const probe = join(folder, `.konsul-sim-${process.pid}`);
  writeFileSync(probe, '');
  rmSync(probe);
}
