import {
  type Cancel,
  type Endpoint,
  errorCodesOf,
  formatGoDuration,
} from '@konsul/runtime/internal';
import type { AgentContext } from '../../../../../cluster/agent-context.js';
import { parseIp } from '../../../../../config/address-ranges.js';
import type { CheckRegistration } from '../../../../../config/definitions.js';
import { createMachineTrust, type MachineTrust } from '../../../../../outgoing/machine-trust.js';
import { createNetworkProbe, usesTls } from '../../../../../probes/network-probe.js';
import type { ProbeResult } from '../../../../../probes/probe.js';
import { NameLookups } from './name-lookups.js';
import { noOpinion, type Opinion } from './opinions.js';
import type { ProbedCheck } from './probed-check.js';
import { checkProblem, dialProblem, isName, meantHost, type TargetRule } from './target-rule.js';

const DEFAULT_TIMEOUT_MS = 10_000;
/** A longer timeout would let a few silent targets hold all places for probes. */
const TIMEOUT_MS_MAX = 60_000;
/** The timeout passes in steps, so that a pause of this server costs the target only one. */
const STEP_COUNT = 10;
/** Each probe holds a socket. */
const RUNNING_COUNT_MAX = 2048;
/** Each probe may hold this much of an answer, and any service can choose the target. */
const HEAD_BYTES_MAX = 65_536;

/** The outcomes of failed probes by their error codes. Those of no kind are the server's own trouble. */
const FAILURES: readonly (readonly [codes: RegExp, kind: Opinion['kind'], output: string])[] = [
  [
    /^E(MFILE|NFILE|NOBUFS|NOMEM|ADDRNOTAVAIL|ADDRINUSE)$/,
    'none',
    'a server cannot open a connection',
  ],
  [/^ECONNREFUSED$/, 'silence', 'Connection refused'],
  [/^E(CONNRESET|PIPE)$/, 'silence', 'Connection closed without an answer'],
  [/^E(TIMEDOUT|HOSTUNREACH|HOSTDOWN|NETUNREACH|ACCES|PERM)$/, 'silence', 'No route to the target'],
  [/^E(NOTFOUND|NODATA|AI_\w+)$/, 'silence', 'The host name has no address'],
  [/CERT|SIGNATURE|TLS|SSL|^EPROTO$/, 'failure', 'The TLS handshake failed'],
];

/** Its message holds only fixed words. */
class ForbiddenDial extends Error {}

type Context = Pick<AgentContext, 'clock' | 'logger' | 'metrics' | 'probeNetwork'>;
type Probed = Pick<ProbedCheck, 'definition' | 'address'>;

/** One running probe. */
interface Attempt {
  readonly address: string;
  readonly controller: AbortController;
  /** The name that is being looked up; empty: none. */
  name: string;
  /** Why the probe was aborted. */
  ending?: Opinion;
}

export function timeoutMsOf({ timeoutMs = 0 }: CheckRegistration): number {
  return timeoutMs > 0 ? Math.min(timeoutMs, TIMEOUT_MS_MAX) : DEFAULT_TIMEOUT_MS;
}

/** Sends the probes of this server, within its {@link TargetRule}. */
export class Prober {
  readonly #context: Context;
  readonly #rule: () => TargetRule;
  readonly #names: NameLookups;
  /** It has neither the agent's certificate nor its CA. */
  readonly #trust: MachineTrust;
  readonly #running = new Set<Attempt>();
  #isStopped = false;

  constructor(context: Context, rule: () => TargetRule, names: NameLookups = new NameLookups()) {
    this.#context = context;
    this.#rule = rule;
    this.#names = names;
    this.#trust = createMachineTrust(process.env, context.logger);
  }

  /** Probes a check once. It never rejects. */
  async probe({ definition, address }: Probed): Promise<Opinion> {
    const problem = checkProblem(definition, address, this.#rule());
    if (problem !== undefined) return noOpinion(problem);
    if (this.#isStopped || this.#running.size >= RUNNING_COUNT_MAX)
      return noOpinion('a server is busy');
    const attempt: Attempt = { address, controller: new AbortController(), name: '' };
    this.#running.add(attempt);
    // Reading the machine's authorities can take seconds, which say nothing about the target.
    if (usesTls(definition)) await this.#trust().catch(() => undefined);
    const cancelTimeout = this.#limit(attempt, timeoutMsOf(definition));
    try {
      this.#context.metrics.increment('agentless.probes');
      const probe = createNetworkProbe(definition, {
        outputBytesMax: 1,
        hidesAnswer: true,
        headBytesMax: HEAD_BYTES_MAX,
        trust: this.#trust,
        network: this.#context.probeNetwork,
        resolve: (target) => this.#resolve(target, attempt),
      });
      return probe
        ? answerOf(definition, await probe(attempt.controller.signal))
        : noOpinion('it has no probe');
    } catch (error) {
      return attempt.ending ?? failureOf(error);
    } finally {
      cancelTimeout();
      this.#running.delete(attempt);
    }
  }

  stop(): void {
    this.#isStopped = true;
    for (const attempt of this.#running) end(attempt, noOpinion('a server is stopping'));
  }

  /** The probe dials the returned address itself, so no second lookup can lead elsewhere. */
  async #resolve({ host: named, port }: Endpoint, attempt: Attempt): Promise<string> {
    const { signal } = attempt.controller;
    const host = meantHost(named, attempt.address);
    attempt.name = isName(host) ? host : '';
    const addresses = isName(host) ? await this.#names.addressesOf(host, signal) : [host];
    attempt.name = '';
    signal.throwIfAborted();
    const problems = addresses.map((one) => dialProblem({ host: one, port }, this.#rule()));
    const allowed = parseIp(addresses[problems.indexOf(undefined)] ?? '');
    if (allowed !== undefined) return allowed.toString();
    throw new ForbiddenDial(
      `A host name or a redirect leads to a target that ${problems[0] ?? 'has no address'}`,
    );
  }

  /** Ends a probe after its timeout. A wait for the lookups of other names is counted apart. */
  #limit(attempt: Attempt, timeoutMs: number): Cancel {
    const { clock } = this.#context;
    let stepCount = 0;
    let waitCount = 0;
    const next = (): Cancel => clock.schedule(clock.nowMs() + timeoutMs / STEP_COUNT, step);
    const step = (): void => {
      if (this.#names.isWaiting(attempt.name)) waitCount += 1;
      else stepCount += 1;
      if (waitCount === STEP_COUNT) {
        end(attempt, noOpinion('the name server is slow'));
      } else if (stepCount === STEP_COUNT) {
        const output = `No answer within ${formatGoDuration(timeoutMs * 1e6)}`;
        end(attempt, { kind: 'silence', status: 'critical', output });
      } else cancel = next();
    };
    let cancel = next();
    return () => cancel();
  }
}

function end(attempt: Attempt, ending: Opinion): void {
  attempt.ending ??= ending;
  attempt.controller.abort();
}

function answerOf({ http, grpc }: CheckRegistration, { status, output }: ProbeResult): Opinion {
  if (http !== undefined) return { kind: 'answer', status, output };
  const ofGrpc = status === 'passing' ? 'gRPC status SERVING' : 'gRPC status other than SERVING';
  return {
    kind: 'answer',
    status,
    output: grpc === undefined ? 'TCP connection accepted' : ofGrpc,
  };
}

/** The message of an error may quote the target, so only its codes are read. */
function failureOf(error: unknown): Opinion {
  if (error instanceof ForbiddenDial)
    return { kind: 'failure', status: 'critical', output: error.message };
  const codes = errorCodesOf(error);
  const [, kind = 'failure', output = 'No valid answer'] =
    FAILURES.find(([pattern]) => codes.some((code) => pattern.test(code))) ?? [];
  return { kind, status: 'critical', output };
}
