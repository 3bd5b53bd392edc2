import type { Logger, Metrics } from '@konsul/runtime';
import type { UsageReport } from '../endpoints.js';
import { usedRatios, WARNING_RATIO } from '../usage.js';

/** The time after which a warning is repeated. */
const REPEAT_MS = 600_000;

/** Publishes the size of global data as metrics, and warns before a quota is reached. */
export class UsageReporter {
  readonly #metrics: Metrics;
  readonly #logger: Logger;
  /** When the last warning was logged; undefined: the size is below the warning level. */
  #warnedAtMs: number | undefined;

  constructor({ metrics, logger }: { readonly metrics: Metrics; readonly logger: Logger }) {
    this.#metrics = metrics;
    this.#logger = logger;
  }

  /**
   * Publishes the metrics, and warns if a quota is nearly used up.
   * @param report - undefined if this server does not lead a federated datacenter, which removes
   * the metrics.
   */
  publish(report: UsageReport | undefined, nowMs: number): void {
    const isPrimary = report !== undefined && report.primary === report.datacenter;
    const ratios = isPrimary ? usedRatios(report, report) : undefined;
    this.#metrics.gauge('global.bytes', report?.bytes ?? Number.NaN);
    this.#metrics.gauge('global.items', report?.items ?? Number.NaN);
    this.#metrics.gauge('global.history.bytes', report?.historyBytes ?? Number.NaN);
    for (const quota of ['bytes', 'items'] as const) {
      this.#metrics.gauge('global.quota.used_ratio', ratios?.[quota] ?? Number.NaN, { quota });
    }
    const ratio = Math.max(ratios?.bytes ?? 0, ratios?.items ?? 0);
    if (report === undefined || ratio < WARNING_RATIO) this.#warnedAtMs = undefined;
    else if (this.#warnedAtMs === undefined || nowMs - this.#warnedAtMs >= REPEAT_MS) {
      this.#warnedAtMs = nowMs;
      const { bytes, maxBytes, items, maxItems } = report;
      const message = `global data uses ${Math.floor(100 * ratio)} % of its quota; see "konsul global usage"`;
      this.#logger.warn(message, { bytes, maxBytes, items, maxItems });
    }
  }
}
