import { pick } from '@konsul/runtime';
import { type Call, jsonOf } from '../call.js';
import { checkTerms, type Term } from '../checks/terms.js';
import { within } from '../operator.js';
import type { Violation, Workload, WorkloadContext } from '../workload.js';
import { RESUMING_MS } from './current-reads.js';

const KEY = 'global/locks/job';
const OWNER = '11111111-1111-4111-8111-111111111111';
const RIVAL = '22222222-2222-4222-8222-222222222222';
const ONE_HOLDER = 'a global lock has one holder';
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
    const grants = await takeNewLocks(context);
    await context.recovered;
    const recoveredAtMs = context.nowMs();
    const isLed = await within(context, LEADERLESS_MS_MAX, async () =>
      terms.some(({ fromMs }) => fromMs > recoveredAtMs),
    );
    ending.abort();
    const failures = (await Promise.all(copies)).flat();
    const detail = `no term began within ${LEADERLESS_MS_MAX / 1000} s after the recovery`;
    if (!isLed) failures.push({ promise: HAS_LEADER, detail, calls: [] });
    failures.push(...(await checkStillHeld(context, grants)));
    return () => [...checkTerms(terms, context.timeline), ...failures];
  },
};

const isGranted = (call: Call): boolean => jsonOf<{ Held: boolean }>(call)?.Held === true;

/**
 * Takes locks that nobody has held, for longer than the run. A job's lock would hide a lost grant,
 * since a new primary waits for the holder before it.
 */
async function takeNewLocks(context: WorkloadContext): Promise<readonly Call[]> {
  const calls: Promise<Call>[] = [];
  for (; !context.isOver(); await context.sleep(100, 500)) {
    const path = `/v1/global/lock/global/locks/new-${calls.length}?ttl=1h&acquire=${OWNER}`;
    calls.push(context.client('owner').put(path));
  }
  const grants = (await Promise.all(calls)).filter(isGranted);
  context.count('new locks granted', grants.length);
  return grants;
}

async function checkStillHeld(
  context: WorkloadContext,
  grants: readonly Call[],
): Promise<Violation[]> {
  // A lock is durable only while the datacenters elect their primary.
  const judged = grants.filter(
    ({ calledAtMs }) =>
      context.timeline.of(['disable', 'remove'], calledAtMs - RESUMING_MS).length +
        context.timeline.of('promote', calledAtMs).length ===
      0,
  );
  const tries = judged.map(async (grant): Promise<Violation[]> => {
    const second = await context.client('rival').put(grant.path.replace(OWNER, RIVAL));
    const detail = 'a held lock is granted again';
    return isGranted(second) ? [{ promise: ONE_HOLDER, detail, calls: [grant, second] }] : [];
  });
  return (await Promise.all(tries)).flat();
}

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
