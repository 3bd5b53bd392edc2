import { type Cause, causeText } from './causes.js';
import { withBasis } from './headline.js';

/**
 * The state of a datacenter, a service or a node in two sentences. `konsul explain` and the web
 * interface show it as it is, and judge nothing themselves.
 */
export interface Verdict {
  /** `datacenter`, `service` or `node`; empty if nothing has the name. */
  readonly kind: string;
  /** `passing`, `warning`, `critical`, or `unknown` if the token may not see enough. */
  readonly status: string;
  /** A sentence without its full stop. */
  readonly title: string;
  readonly detail: string;
  readonly steps: readonly VerdictStep[];
  /** The words that follow the name in a headline, if they say more than {@link stateOf}. */
  readonly state?: string | undefined;
}

/** Something that an operator should do. */
export interface VerdictStep {
  readonly text: string;
  /** A command that carries out the step; may be empty. */
  readonly command: string;
}

/** Whether something works, and the names of the causes that were found. */
export interface Outcome {
  readonly isWorking: boolean;
  readonly causes: readonly { readonly cause: string }[];
  /** Findings that can be intended. */
  readonly notes?: readonly { readonly cause: string }[];
}

interface DescribedOutcome extends Outcome {
  /** Root causes first. */
  readonly causes: readonly (Cause | { readonly cause: string; readonly text: string })[];
}

/** A headline names this fact, although its root cause comes first in the list. */
const NO_GLOBAL_WRITES = 'global data cannot be written';

/** Says whether something works, in words that follow its name. {@link withBasis} completes them. */
export function stateOf({ isWorking, causes, notes = [] }: Outcome): string {
  if (isWorking) {
    if (causes.some(({ cause }) => cause === 'service-elsewhere'))
      return 'has no instance in this datacenter, but another one reports healthy instances';
    if (causes.some(isOutOfDate)) return 'works, as far as the catalog knows';
    if (causes.some(stopsGlobalWrites)) return `works, but ${NO_GLOBAL_WRITES}`;
    if (!causes.every(isHiding)) return 'works, but a fault was found';
    const isDoubtful = notes.some(
      ({ cause }) =>
        ![
          'instance-unreachable',
          'instance-delisted',
          'areas-waiting',
          'wan-address-silent',
          'dialled-without-area',
          'settings-differ',
          'release-too-old',
          'audience-missing',
          'policy-key-repeated',
          'failover-off-at-primary',
        ].includes(cause),
    );
    return isDoubtful ? 'works, if it is registered as intended' : 'works';
  }
  return causes.some(isHiding) ? 'cannot be judged with this token' : 'does not work';
}

/** The verdict for a name of which no more than the outcome is known. */
export function plainVerdict(name: string, kind: string, outcome: Outcome): Verdict {
  const title = `${name} ${withBasis(stateOf(outcome), [kind])}`;
  return { kind, status: statusOf(outcome), title, detail: '', steps: [] };
}

/** The verdict on a datacenter that nobody could examine, such as one behind a dead hub. */
export function unreachedVerdict(datacenter: string): Verdict {
  const state = 'cannot be reached from here';
  const title = `${datacenter} ${state}`;
  const detail = 'It may still work: ask one of its own agents.';
  return { kind: 'datacenter', status: 'critical', title, detail, steps: [], state };
}

/**
 * Completes a verdict with the outcome of a search for causes. Probes see faults that checks and
 * Raft do not, so they can make a verdict worse, but never better.
 */
export function finalVerdict(name: string, verdict: Verdict, outcome: DescribedOutcome): Verdict {
  const status = statusOf(outcome);
  if (status === 'unknown' || (status === 'critical' && verdict.status !== 'critical'))
    return plainVerdict(name, verdict.kind, outcome);
  const isOfChecks =
    verdict.kind !== 'datacenter' && ['passing', 'warning'].includes(verdict.status);
  if (isOfChecks && outcome.causes.some(isOutOfDate)) {
    const title = `The health of this ${verdict.kind} is out of date`;
    return { ...verdict, status: 'warning', title, detail: `Last known: ${verdict.title}.` };
  }
  if (['passing', 'warning'].includes(verdict.status) && outcome.causes.some(stopsGlobalWrites)) {
    const joint = verdict.title.includes(', but ') ? 'and' : 'but';
    return {
      ...verdict,
      status: 'warning',
      title: `${verdict.title}, ${joint} ${NO_GLOBAL_WRITES}`,
    };
  }
  if (status !== 'warning' || verdict.status !== 'passing') return verdict;
  return { ...verdict, status, title: `${verdict.title}, but ${firstFault(outcome)}` };
}

function firstFault({ causes }: DescribedOutcome): string | undefined {
  const first = causes.find((one) => !isHiding(one));
  return first && ('text' in first ? first.text : causeText(first));
}

function statusOf({ isWorking, causes }: Outcome): string {
  if (isWorking) return causes.every(isHiding) ? 'passing' : 'warning';
  return causes.some(isHiding) ? 'unknown' : 'critical';
}

/** Whether a cause only says that the token may not see everything. */
function isHiding({ cause }: Outcome['causes'][number]): boolean {
  return cause === 'denied' || cause.endsWith('-hidden');
}

function stopsGlobalWrites({ cause }: Outcome['causes'][number]): boolean {
  return ['primary-unreachable', 'federation-unreachable', 'no-elected-primary'].includes(cause);
}

function isOutOfDate({ cause }: Outcome['causes'][number]): boolean {
  return cause === 'health-out-of-date';
}

/** A number with its noun: `1 server`, `2 servers`. */
export function countOf(count: number, noun: string): string {
  return `${withCommas(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** A whole number with a comma between its thousands. Small ones skip the slow `toLocaleString`. */
export function withCommas(count: number): string {
  return count < 1000 ? String(count) : count.toLocaleString('en');
}

const LISTED_COUNT_MAX = 8;

/** The first of some names, and the number of the others. */
export function someNames(names: readonly string[]): string {
  const restCount = names.length - LISTED_COUNT_MAX;
  const more = restCount > 0 ? ` and ${countOf(restCount, 'other')}` : '';
  return `${names.slice(0, LISTED_COUNT_MAX).join(', ')}${more}`;
}
