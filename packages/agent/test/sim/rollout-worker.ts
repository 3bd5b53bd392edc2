// A worker thread of `rollout-campaign.mjs`. It runs each seed or injected bug that it is sent, and
// replies with the result.
import { parentPort } from 'node:worker_threads';
import { hunt, mistakes } from './rollout-mistakes.js';
import { runRollouts } from './rollout-run.js';

type Job = { readonly seed: number } | { readonly mistake: number };

async function resultOf(job: Job): Promise<object> {
  if ('seed' in job) return await runRollouts(job.seed);
  const mistake = mistakes[job.mistake];
  return { name: mistake?.name, found: mistake && (await hunt(mistake)) };
}

parentPort?.on('message', async (job: Job) => parentPort?.postMessage(await resultOf(job)));
parentPort?.postMessage({ mistakeCount: mistakes.length });
