import type * as api from '@konsul/client/api';
import type { Fault } from '@konsul/simulation';
import { jsonOf } from '../call.js';
import { inflict } from '../faults.js';
import { FEDERATION } from '../operator.js';
import type { LossOfOne } from '../script.js';
import type { Violation, WorkloadContext } from '../workload.js';
import { Callers } from './callers.js';

/** The time in which callers settle at their servers, and their answers become cached. */
const WARM_UP_MS = 2000;
const PRIMARY_STAYS = 'the primary stays during the loss of a minority of servers';

/**
 * Takes one server out of service, and judges its callers while that lasts. Nothing is judged if
 * another disturbance comes near, since the loss may then be more than a minority.
 */
export async function loseOneServer(
  context: WorkloadContext,
  { loss, server }: { readonly loss: LossOfOne; readonly server: string },
  durationMs: number,
): Promise<readonly Violation[]> {
  const { timeline, nowMs } = context;
  const [datacenter = '', role = ''] = server.split('-');
  const startedAtMs = nowMs();
  const servers = await leaderFirst(context, datacenter);
  if (servers === undefined) return [];
  const victim = servers[role === 'leader' ? 0 : Number(role.at(-1))] as string;
  const others = servers.filter((name) => name !== victim);
  const callers = new Callers(context, {
    datacenter,
    // A server without a link to any other server has nobody to pass its own callers on to.
    excused: loss === 'cut-from-servers' ? [victim] : [],
    witness: others.at(-1) as string,
  });
  const before = await primaryOf(context, others[0] as string);
  callers.start();
  await context.sleep(WARM_UP_MS);
  const wasCalm = timeline.isCalm(startedAtMs, nowMs());
  const [fromMs, countBefore] = [nowMs(), timeline.disturbances.length];
  await inflict(context, faultOf(loss, victim, others), durationMs);
  const violations = [...callers.judge(fromMs, nowMs())];
  const after = await primaryOf(context, others[0] as string);
  const isAlone = wasCalm && timeline.disturbances.length === countBefore + 1;
  await callers.stop();
  context.count(isAlone ? `${loss} judged` : `${loss} beside other faults`);
  if (before === undefined || after !== before) {
    const detail = `the primary ${before} became ${after}`;
    violations.push({ promise: PRIMARY_STAYS, detail, calls: [] });
  }
  return isAlone ? violations : [];
}

function faultOf(loss: LossOfOne, victim: string, others: readonly string[]): Fault {
  if (loss === 'stall-disk') return { type: 'slow-disk', node: victim };
  const lost = loss === 'cut-from-leader' ? others.slice(0, 1) : others;
  return { type: 'cut', pairs: lost.map((other) => [victim, other]) };
}

/** The servers of a datacenter; undefined while it has no leader. */
export async function leaderFirst(
  context: WorkloadContext,
  datacenter: string,
): Promise<readonly string[] | undefined> {
  const address = jsonOf<string>(
    await context.client('roles', datacenter).get('/v1/status/leader'),
  );
  const servers = context.federation.agents.filter(
    (agent) => agent.isServer && agent.datacenter === datacenter,
  );
  const leader = servers.find((agent) => address?.startsWith(`${agent.address}:`));
  return leader && [leader, ...servers.filter((one) => one !== leader)].map(({ name }) => name);
}

async function primaryOf(context: WorkloadContext, agent: string): Promise<string | undefined> {
  const status = jsonOf<api.FederationStatus>(await context.client('roles', agent).get(FEDERATION));
  return status?.Primary || undefined;
}
