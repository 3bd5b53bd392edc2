import { answerWithin } from '../../../../cluster/promises.js';
import type { AgentAuthorizer } from '../../../../request/authorizer.js';
import { RequestError } from '../../../../request/request-error.js';
import type { RequestOptions } from '../../../../request/requester.js';
import type { AgentConditions } from '../../../../telemetry/conditions.js';
import type { LocalServices } from '../../../data/catalog/local-services.js';
import type { RouteContext } from '../../../route-context.js';
import type { OwnSidecars } from '../../sidecars/agent/own-sidecars.js';
import type { Evidence } from '../explanation.js';
import type { Prober } from '../server/prober.js';

/** An instance that a lookup has found. */
export interface FoundInstance {
  readonly node: string;
  readonly datacenter: string;
  readonly host: string;
  readonly port: number;
  /** If the instance is a proxy, its own service name. */
  readonly proxyName?: string | undefined;
}

/** The result of a name that was looked up by the code of the DNS server. */
export interface DnsTrial {
  /** The service that the name leads to; empty if it leads to none. */
  readonly service: string;
  /** The instances that DNS would answer with. */
  readonly instances: readonly FoundInstance[];
  /** The parts of the name, and the settings, that may have left instances out. */
  readonly filters: readonly string[];
  /** The reason if the lookup failed. */
  readonly failure?: string;
}

/** The parts of the asked agent that an explanation uses. */
export interface ExplainingAgent {
  readonly authorizer: AgentAuthorizer;
  readonly prober: Pick<Prober, 'lookAt' | 'touch'>;
  readonly services: LocalServices;
  readonly sidecars: OwnSidecars;
  readonly conditions: Pick<AgentConditions, 'list'>;
  /** Why calls fail, while the servers refuse to enrol this agent. */
  readonly enrolmentRefusal?: () => string | undefined;
  readonly dns: {
    readonly isOn: boolean;
    /** The token that DNS uses. */
    token(): string;
    /** The setting that gives DNS its token for the names in a datacenter. */
    tokenName(datacenter: string): string;
    /** Whether DNS has a token that another datacenter has issued. */
    hasTokenOf(datacenter: string): boolean;
    /** Looks a name up with a token; without one, with the token that DNS uses. */
    lookUp(name: string, token?: string): Promise<DnsTrial>;
  };
}

export type ExplainContext = RouteContext<ExplainingAgent>;

/** One question of a caller, for which the asked agent gathers evidence. */
export interface Inquiry {
  readonly context: ExplainContext;
  readonly token: string;
  /** The service, node or datacenter. */
  readonly name: string;
  /** The datacenter that has it. */
  readonly datacenter: string;
  /** The datacenter for which the caller has given the token; empty if it has named none. */
  readonly namedDatacenter: string;
  readonly deadlineAtMs: number;
}

const STEP_TIMEOUT_MS = 4000;

/** Runs one step of an inquiry. If it fails or is late, the result says that `what` is unchecked. */
export async function gather(
  { context: { clock }, token, datacenter, namedDatacenter, deadlineAtMs }: Inquiry,
  what: string,
  step: (options: RequestOptions) => Promise<Evidence>,
): Promise<Evidence> {
  const isOverview = datacenter !== namedDatacenter;
  const leftMs = Math.max(0, Math.round(deadlineAtMs - clock.nowMs()));
  try {
    return await answerWithin(Math.min(STEP_TIMEOUT_MS, leftMs), clock, (signal) =>
      step({ token, datacenter, namedDatacenter, isOverview, signal }),
    );
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    return { unchecked: [`${what} (${error.detail})`] };
  }
}
