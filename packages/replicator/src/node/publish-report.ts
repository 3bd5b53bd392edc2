import {
  type EventHub,
  type Logger,
  type Metrics,
  type OccasionalLog,
  unreachable,
} from '@konsul/runtime/internal';
import type { ReplicatorReport } from '../core/index.js';
import type { ReplicatorEvents } from '../events.js';

interface Outputs {
  readonly log: OccasionalLog;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly events: EventHub<ReplicatorEvents>;
}

/** Turns a report of the core into log lines, metrics and events. */
export function publishReport(
  report: ReplicatorReport,
  { log, logger, metrics, events }: Outputs,
): void {
  switch (report.type) {
    case 'proven':
      events.emit('proven', { source: report.source });
      return;
    case 'differs':
      log.warn(`differs ${report.source}`, 'digests differ; everything is compared', report);
      events.emit('differs', { source: report.source });
      return;
    case 'taken-over':
      metrics.increment('federation.replication.items', report.itemCount);
      return;
    case 'failed':
      log.warn(`failed ${report.source}`, 'replication failed; it is tried again', report);
      return;
    case 'other-federation':
      log.warn(
        `other ${report.datacenter}`,
        'a datacenter belongs to another federation; global data is not shared with it',
        report,
      );
      return;
    case 'leadership': {
      const { isLeader, term, reason } = report;
      const text = isLeader ? 'leads' : 'does not lead';
      logger.info(`this datacenter ${text} the group that elects the primary`, { term, reason });
      return;
    }
    case 'set-aside':
      metrics.increment('federation.replication.set_aside', report.items.length);
      log.warn('set aside', 'items set aside', { count: report.items.length });
      events.emit('set-aside', report.items);
      return;
    default:
      unreachable(report);
  }
}
