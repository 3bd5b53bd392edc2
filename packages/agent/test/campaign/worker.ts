// A process of `campaign.mjs`. It runs each job that it is sent, and replies with the result.
import { drawAgentless, playAgentless } from './agentless/agentless.js';
import { playStory } from './copies/stories.js';
import { drawStory } from './copies/story.js';
import { generateDiscovery } from './discovery/generate-discovery.js';
import { generateElections } from './elections/generate-elections.js';
import { playScene } from './elections/scenes.js';
import { generateScript, type Size } from './generate-script.js';
import { drawThinLinks, playThinLinks } from './links/thin-links.js';
import { drawMirrors, playMirrors } from './mirrors/mirrors.js';
import { playRemote } from './remote/episodes.js';
import { describeViolations } from './report.js';
import { type RunOptions, type RunResult, runScript } from './run-script.js';
import { drawDisaster } from './runbooks/disaster.js';
import { playDisaster } from './runbooks/procedures.js';
import { playSafeguards } from './safeguards/safeguards.js';
import { drawSafeguards } from './safeguards/story.js';
import { formatScript, parseScript, type Script } from './script.js';
import { shrinkScript } from './shrink-script.js';
import { drawSlow, playSlow } from './slow/slow.js';
import { playTokens } from './tokens/rounds.js';
import { drawTokens } from './tokens/tokens-run.js';
import { electionWorkloads, workloadNamed, workloads } from './workloads/all.js';

type OnLine = RunOptions['onLine'];

const STORIES = {
  agentless: (seed: number, onLine: OnLine) => playAgentless(drawAgentless(seed), onLine),
  copies: (seed: number, onLine: OnLine) => playStory(drawStory(seed), onLine),
  links: (seed: number, onLine: OnLine) => playThinLinks(drawThinLinks(seed), onLine),
  mirrors: (seed: number, onLine: OnLine) => playMirrors(drawMirrors(seed), onLine),
  remote: playRemote,
  runbooks: (seed: number, onLine: OnLine) => playDisaster(drawDisaster(seed), onLine),
  safeguards: (seed: number, onLine: OnLine) => playSafeguards(drawSafeguards(seed), onLine),
  slow: (seed: number, onLine: OnLine) => playSlow(drawSlow(seed), onLine),
  tokens: (seed: number, onLine: OnLine) => playTokens(drawTokens(seed), onLine),
};

const isStory = (shape: string): shape is keyof typeof STORIES => shape in STORIES;

interface Job {
  /** The text of a script. Without it, the script is made from the next three fields. */
  readonly script?: string;
  readonly seed: number;
  readonly shape: Size | 'elections' | 'discovery' | keyof typeof STORIES;
  readonly workloads?: readonly string[];
  /** Shrinks the script as long as it breaks this promise. */
  readonly shrinkFor?: string;
  /** A regular expression. A script that does not match it is not run. */
  readonly needs?: string;
  /** The name of a scene of `elections/scenes.ts`, which is played instead of a script. */
  readonly scene?: string;
  readonly isVerbose?: boolean;
}

function scriptOf(job: Job): Script {
  if (job.script !== undefined) return parseScript(job.script);
  const chosen = job.workloads?.map(workloadNamed);
  if (job.shape === 'elections') return generateElections(job.seed, chosen ?? electionWorkloads);
  if (job.shape === 'discovery') return generateDiscovery(job.seed);
  if (isStory(job.shape)) throw new Error(`the shape ${job.shape} has no scripts`);
  return generateScript(job.seed, job.shape, chosen ?? workloads);
}

async function resultOf(job: Job): Promise<object> {
  const onLine = job.isVerbose ? (line: string) => process.stdout.write(`${line}\n`) : undefined;
  const { shape, seed } = job;
  if (isStory(shape) && job.script === undefined)
    return await measured(() => STORIES[shape](seed, onLine));
  if (job.scene !== undefined) {
    const violations = await playScene(job.scene);
    return {
      broken: violations.map(({ promise }) => promise),
      report: describeViolations(violations),
    };
  }
  if (!new RegExp(job.needs ?? '').test(formatScript(scriptOf(job)))) return { broken: [] };
  const breaks = async (candidate: Script): Promise<boolean> =>
    (await runScript(candidate)).violations.some(({ promise }) => promise === job.shrinkFor);
  const script =
    job.shrinkFor === undefined ? scriptOf(job) : await shrinkScript(scriptOf(job), breaks);
  return { ...(await measured(() => runScript(script, { onLine }))), script: formatScript(script) };
}

async function measured(run: () => Promise<RunResult>): Promise<object> {
  const before = process.cpuUsage();
  const { violations, ...result } = await run();
  const { user, system } = process.cpuUsage(before);
  return {
    ...result,
    broken: [...new Set(violations.map(({ promise }) => promise))],
    report: describeViolations(violations),
    cpuSeconds: (user + system) / 1e6,
  };
}

process.on('message', async (job: Job) => process.send?.(await resultOf(job)));
