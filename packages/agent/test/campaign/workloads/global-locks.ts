import { pick } from '@konsul/runtime';
import { checkTerms, type Term } from '../checks/terms.js';
import { within } from '../operator.js';
import type { Violation, Workload, WorkloadContext } from '../workload.js';

const KEY = 'global/locks/job';
const HAS_LEADER = 'a job has a leader again, and nobody restarts a copy';
/** The first lock of a federation waits for 60 s after a failover, and a holder may have been lost. */
const LEADERLESS_MS_MAX = 95_000;

/** A copy of one job runs in every datacenter, by `lead` of the client library. */
export const globalLocks: Workload = {
  name: 'global-locks',
  async run(context) {
    const terms: Term[] = [];
    const ending = new AbortController();
    const copies = context.datacenters.map((name) => runCopy(context, name, terms, ending.signal));
    while (!context.isOver()) await context.sleep(500);
    await context.recovered;
    const recoveredAtMs = context.nowMs();
    const isLed = await within(context, LEADERLESS_MS_MAX, async () =>
      terms.some(({ fromMs }) => fromMs > recoveredAtMs),
    );
    ending.abort();
    const failures = (await Promise.all(copies)).flat();
    const detail = `no term began within ${LEADERLESS_MS_MAX / 1000} s after the recovery`;
    if (!isLed) failures.push({ promise: HAS_LEADER, detail, calls: [] });
    return () => [...checkTerms(terms, context.timeline), ...failures];
  },
};

async function runCopy(
  context: WorkloadContext,
  datacenter: string,
  terms: Term[],
  ending: AbortSignal,
): Promise<Violation[]> {
  const { nowMs, timeline } = context;
  const konsul = context.client('job', datacenter).agent.createClient();
  const work = async ({ signal, fencingToken }: { signal: AbortSignal; fencingToken: number }) => {
    const term: Term = { datacenter, fencingToken, fromMs: nowMs(), untilMs: Infinity };
    terms.push(term);
    context.count('terms');
    const lost = new Promise((resolve) => signal.addEventListener('abort', resolve));
    await Promise.race([lost, context.sleep(100, pick(context.rng, [500, 1500, 6000]))]);
    term.untilMs = nowMs();
  };
  const failures: Violation[] = [];
  while (!ending.aborted && failures.length === 0) {
    await konsul.lead(KEY, work, { signal: ending }).catch((error: Error) => {
      // A datacenter that has lost its data does not know the copy's token for a while.
      if (timeline.isRestored(datacenter, nowMs(), nowMs())) return;
      const detail = `lead rejects in ${datacenter} at ${nowMs().toFixed(0)} ms: ${error.message}`;
      failures.push({ promise: HAS_LEADER, detail, calls: [] });
    });
    await context.sleep(100, 1000);
  }
  await konsul.close();
  return failures;
}
