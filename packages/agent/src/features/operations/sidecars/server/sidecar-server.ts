import {
  type BoundEndpoint,
  bind,
  type ServerModule,
  type ServerParts,
} from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import type { ReportAnswer } from '../../conditions/endpoints.js';
import { reportLifetimeMs } from '../../conditions/reporting-rules.js';
import {
  type SidecarList,
  type SidecarQuestion,
  type SidecarReport,
  sidecarsList,
  sidecarsReport,
} from '../endpoints.js';
import { SidecarStore } from './sidecar-store.js';

export function sidecarServer(server: ServerParts): ServerModule {
  return new SidecarServer(server);
}

/** Keeps the agents' reports in the leader's memory, so that no state of a sidecar enters the log. */
class SidecarServer implements ServerModule {
  readonly answers: readonly BoundEndpoint[] = [
    bind(sidecarsReport, (report, caller) => this.#take(report, caller)),
    bind(sidecarsList, (question, caller) => this.#list(question, caller)),
  ];
  readonly #server: ServerParts;
  #reports = new SidecarStore();

  constructor(server: ServerParts) {
    this.#server = server;
  }

  end(): void {
    this.#reports = new SidecarStore();
  }

  #take(report: SidecarReport, { neighbour }: RequestCaller): ReportAnswer {
    if (this.#server.members.get(report.node) === undefined || neighbour !== undefined)
      throw new RequestError('NOT_FOUND', 'the reporting agent is not a member of this datacenter');
    const nowMs = this.#server.context.clock.nowMs();
    const memberCount = this.#server.datacenterSize();
    this.#reports.put(report, nowMs, reportLifetimeMs(memberCount));
    return { memberCount };
  }

  #list(question: SidecarQuestion, { may }: RequestCaller): SidecarList {
    const { members, context } = this.#server;
    const isShown = ({ node }: SidecarReport): boolean =>
      members.get(node)?.status === 'alive' &&
      may({ resource: 'node', name: node, access: 'read' });
    return { reports: this.#reports.select(question, context.clock.nowMs()).filter(isShown) };
  }
}
