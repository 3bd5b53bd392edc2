import { askOther, otherServers, reasonOf } from '../../../../cluster/other-servers.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { type CostRow, callerOf } from '../../../../request/load/cost-ledger.js';
import type { Scheduler } from '../../../../request/load/scheduler.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { operatorLoad, operatorTop, type ServerLoad } from '../endpoints.js';
import { LagWatch } from './lag-watch.js';
import { SlowMachine } from './slow-machine.js';

const ASK_TIMEOUT_MS = 2000;
const NO_LOAD = { error: '', spanMs: 0, waitingCount: 0, lagMs: 0, callers: [], endpoints: [] };

export interface LoadModule extends ServerModule {
  readonly lag: Pick<LagWatch, 'frequentMs'>;
}

/** Measures the server's queues and event loop, and reports what its callers cost. */
export function loadServer(server: ServerParts): LoadModule {
  const { clock, config, metrics } = server.context;
  let scheduler: Scheduler | undefined;
  const lag: LagWatch = new LagWatch(clock, (lagMs) => {
    metrics.sample('runtime.event_loop_lag', lagMs);
    slowMachine.onLag(lagMs);
    for (const [queue, size] of scheduler?.sizes() ?? []) {
      metrics.gauge('rpc.queue.length', size, { queue });
    }
  });
  const slowMachine = new SlowMachine(server.group.raft, lag, server.context);
  const ownLoad = (): ServerLoad => {
    if (scheduler === undefined) return { server: config.nodeName, ...NO_LOAD };
    const { ledger } = scheduler;
    const nowMs = clock.nowMs();
    return {
      server: config.nodeName,
      error: '',
      spanMs: ledger.spanMs(nowMs),
      waitingCount: scheduler.sizes().reduce((sum, [, size]) => sum + size, 0),
      lagMs: lag.longestMs,
      callers: ledger.sums(callerOf, nowMs),
      endpoints: ledger.sums(({ endpoint }) => endpoint, nowMs),
    };
  };
  const allLoads = async (caller: RequestCaller): Promise<readonly ServerLoad[]> => {
    const asking = { token: caller.token, timeoutMs: ASK_TIMEOUT_MS };
    const others = otherServers(server).map(({ name, peer }) =>
      askOther(server, peer, operatorLoad, asking).catch(
        (error: unknown): ServerLoad => ({ server: name, ...NO_LOAD, error: reasonOf(error) }),
      ),
    );
    const loads = [ownLoad(), ...(await Promise.all(others))];
    return loads.map((load) => shown(load, caller)).sort((a, b) => (a.server < b.server ? -1 : 1));
  };
  return {
    lag,
    answers: [
      bind(operatorLoad, (_, caller) => shown(ownLoad(), caller)),
      bind(operatorTop, (_, caller) => allLoads(caller)),
    ],
    connect(requests) {
      scheduler = requests.scheduler;
    },
    start: () => lag.start(),
    stop: () => lag.stop(),
  };
}

/** Removes the nodes that the caller may not read, and the datacenters that a hub may hide from it. */
function shown(load: ServerLoad, { may, neighbour }: RequestCaller): ServerLoad {
  const show = (row: CostRow): CostRow => ({
    ...row,
    node: may({ resource: 'node', name: row.node, access: 'read' }) ? row.node : '',
    datacenter: neighbour === undefined ? row.datacenter : '',
  });
  return { ...load, callers: load.callers.map(show), endpoints: load.endpoints.map(show) };
}
