import { drawId } from '@konsul/replicator/internal';
import { createRepeater } from '../../../../cluster/repeater.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import type { CallRule } from '../../../../request/call-rule.js';
import { RequestError } from '../../../../request/request-error.js';
import { treeOf } from '../../../../store/state.js';
import { isMarked } from '../../../global/federation/requests/execution-mark.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import { federationSubject } from '../../../global/federation/server/federation-subject.js';
import { isFederated, roleOf } from '../../../global/federation/table.js';
import { headTable, historySizeTable } from '../../global-history/table.js';
import { globalUsage, type UsageReport } from '../endpoints.js';
import type { Quotas, Usage } from '../usage.js';
import { BoundsGate } from './bounds-gate.js';
import { UsageMeter } from './usage-meter.js';
import { UsageReporter } from './usage-reporter.js';

const REPORT_INTERVAL_MS = 1000;

/** The part of the limits that runs on servers. */
export interface BoundsModule extends ServerModule {
  /** This server's quotas and their use; undefined while the use is unknown. */
  quotaUse(): (Usage & Quotas) | undefined;
  /** Applies the limits to a write that the primary makes through its own log, under a lock. */
  readonly callRule: CallRule;
}

/** Measures global data on the leader, and applies the limits if the datacenter is the primary. */
export function boundsServer(server: ServerParts): BoundsModule {
  const { context, holder, use } = server;
  const { config, clock, rng, logger } = context;
  const { datacenter } = config;
  const leader = new LeaderMeter(server);
  const gate = new BoundsGate({
    ...context,
    datacenter,
    settings: () => config.globalData,
    state: () => holder.state,
    usage: () => leader.meter?.usage,
  });
  use(federationServer).federation.addGate(gate);
  const reporter = new UsageReporter(context);
  const repeater = createRepeater({
    ...context,
    intervalMs: REPORT_INTERVAL_MS,
    subject: federationSubject(holder),
    task: async () => {
      const usage = await leader.meter?.whenCounted();
      reporter.publish(usage && leader.meter && reportOf(server, usage), clock.nowMs());
    },
    onError: (error) => logger.warn('the size of global data could not be measured', { error }),
  });
  const stopListening = holder.onChanged(() => leader.update());
  return {
    quotaUse() {
      const { maxBytes, maxItems } = config.globalData;
      const { used } = gate;
      return used && { ...used, maxBytes, maxItems };
    },
    answers: [
      bind(globalUsage, async () => {
        const { meter } = leader;
        if (meter !== undefined) return reportOf(server, await meter.whenCounted());
        if (isFederated(holder.state)) throw new RequestError('NO_LEADER', 'No cluster leader');
        throw new RequestError('INVALID', 'this datacenter belongs to no federation');
      }),
    ],
    callRule: {
      interceptWrite(write, next) {
        const operations = write.endpoint.lockedGlobal?.(write.call.request);
        if (!operations?.length) return next(write);
        const { token } = write.call.options;
        return withinBounds(gate, { id: drawId(rng), operations, token, datacenter }, () =>
          next(write),
        );
      },
    },
    begin: () => leader.update(true),
    end: () => leader.update(false),
    stop() {
      stopListening();
      repeater.stop();
    },
  };
}

async function withinBounds<Result>(
  gate: BoundsGate,
  write: Parameters<BoundsGate['beforeAccept']>[0],
  commit: () => Promise<Result>,
): Promise<Result> {
  try {
    gate.beforeAccept(write);
    return await commit();
  } finally {
    gate.afterAccept(write);
  }
}

/**
 * Measures the size of global data while this server leads a datacenter that belongs to a
 * federation.
 */
class LeaderMeter {
  meter: UsageMeter | undefined;
  readonly #server: ServerParts;
  #isLeading = false;

  constructor(server: ServerParts) {
    this.#server = server;
  }

  update(isLeading: boolean = this.#isLeading): void {
    const { holder, context } = this.#server;
    this.#isLeading = isLeading;
    if (isLeading && isFederated(holder.state)) {
      this.meter ??= new UsageMeter(holder, context.clock);
    } else {
      this.meter?.stop();
      this.meter = undefined;
    }
  }
}

function reportOf(
  { context: { config }, holder: { state } }: ServerParts,
  usage: Usage,
): UsageReport {
  const { maxBytes, maxItems, writesPerSecond, historyBytes } = config.globalData;
  return {
    ...usage,
    maxBytes,
    maxItems,
    writesPerSecond,
    datacenter: config.datacenter,
    primary: roleOf(state).record?.primary ?? '',
    isRecording: treeOf(state, headTable).size > 0,
    historyBytes: treeOf(state, historySizeTable).get('')?.bytes ?? 0,
    historyBytesMax: historyBytes,
    isExecuting: isMarked(state),
  };
}
