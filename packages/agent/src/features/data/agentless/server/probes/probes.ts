import type { ServerModule, ServerParts } from '../../../../../cluster/server-module.js';
import { PROBE_METHOD, ProbeCalls } from './probe-calls.js';
import { ProbeSchedule, type ReportProbe, type ScheduleParts } from './probe-schedule.js';
import { Prober } from './prober.js';
import { targetRuleOf } from './server-rule.js';

/** The checks that servers run: the leader keeps the time, and every server sends probes for it. */
export class Probes {
  readonly methods: NonNullable<ServerModule['methods']>;
  readonly #parts: ScheduleParts;
  readonly #prober: Prober;
  #schedule: ProbeSchedule | undefined;

  /** @param report - takes the results of instances. Those of external nodes are written here. */
  constructor(server: ServerParts, report: ReportProbe) {
    const rule = targetRuleOf(server);
    this.#prober = new Prober(server.context, rule);
    const calls = new ProbeCalls(server, this.#prober);
    this.#parts = { server, calls, rule, report };
    this.methods = [[PROBE_METHOD, (context, body) => calls.answer(context, body)]];
  }

  /** Called when this server has become the leader. */
  begin(): void {
    this.end();
    this.#schedule = new ProbeSchedule(this.#parts);
  }

  /** Called when this server is no longer the leader. */
  end(): void {
    this.#schedule?.stop();
    this.#schedule = undefined;
  }

  stop(): void {
    this.end();
    this.#prober.stop();
  }
}
