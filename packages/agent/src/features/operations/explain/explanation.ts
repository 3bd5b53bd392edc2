import type * as api from '@konsul/client/api';
import { type Cause, causeTable, causeText, sortCauses } from './causes.js';
import type { Diagnosis } from './explain-datacenter.js';
import { type Dialled, withBasis } from './headline.js';
import type { Explanation, SentCause } from './messages.js';
import { finalVerdict, plainVerdict, stateOf, type Verdict } from './verdict.js';

/**
 * Builds the explanation for a datacenter, service or node from the findings about it.
 * A diagnosis without a verdict concerns everything that has the name.
 */
export function explanationOf(
  name: string,
  kinds: readonly string[],
  diagnoses: readonly Diagnosis[],
): Explanation {
  const shared = diagnoses.filter(({ verdict }) => verdict === undefined);
  const verdicts = diagnoses.flatMap(({ verdict, ...own }) =>
    verdict === undefined ? [] : finalVerdict(name, verdict, merged([own, ...shared])),
  );
  const { isWorking, causes } = merged(diagnoses);
  return {
    name,
    kinds,
    isWorking,
    causes: causes.map(inWords),
    verdicts,
    suggestion: '',
    checked: diagnoses.flatMap(({ checked = [] }) => checked),
    unchecked: diagnoses.flatMap(({ unchecked = [] }) => unchecked),
    otherPort: diagnoses.find(({ otherPort }) => otherPort !== undefined)?.otherPort,
    notes: diagnoses.flatMap(({ notes = [] }) => notes),
  };
}

/** Findings that the asked agent adds to the explanation of the servers. */
export interface Evidence {
  readonly causes?: readonly SentCause[];
  readonly notes?: readonly SentCause[];
  readonly checked?: readonly string[];
  readonly unchecked?: readonly string[];
  readonly dialled?: Dialled;
  /** Whether callers get nothing that works. */
  readonly isBroken?: boolean;
  /** Whether DNS answers the name with an address. */
  readonly isResolved?: boolean;
  readonly sidecars?: api.SidecarCounts;
  /** Changes the verdict on a service by what its callers get. */
  readonly revise?: (verdict: Verdict) => Verdict;
}

/** An explanation with the findings of the asked agent. */
export type FullExplanation = Explanation & {
  readonly sidecars?: api.SidecarCounts | undefined;
  readonly dialled?: Dialled | undefined;
};

/** Adds evidence, which can make the verdicts worse, but never better. */
export function withEvidence(explanation: Explanation, all: readonly Evidence[]): FullExplanation {
  const added = all.flatMap(({ causes = [] }) => causes);
  // The servers' verdicts are final for their own causes, and each has its own outcome.
  const ofAdded = { isWorking: !all.some(({ isBroken }) => isBroken), causes: added };
  // The servers know a closed sidecar from its check, and the asked agent from its state.
  const isRestated = ({ cause, subject }: SentCause): boolean =>
    cause === 'sidecar-closed' &&
    added.some((one) => one.cause === cause && one.subject === subject);
  const revised = (verdict: Verdict): Verdict =>
    verdict.kind === 'service'
      ? all.reduce((one, { revise }) => revise?.(one) ?? one, verdict)
      : verdict;
  return {
    ...explanation,
    sidecars: all.find(({ sidecars }) => sidecars)?.sidecars,
    dialled: all.find(({ dialled }) => dialled)?.dialled,
    notes: [explanation, ...all].flatMap(({ notes = [] }) => notes),
    checked: [...new Set([explanation, ...all].flatMap(({ checked = [] }) => checked))],
    isWorking: explanation.isWorking && ofAdded.isWorking,
    causes: [...explanation.causes.filter((one) => !isRestated(one)), ...added],
    verdicts: explanation.verdicts.map((one) =>
      finalVerdict(explanation.name, revised(one), ofAdded),
    ),
    unchecked: [...new Set([explanation, ...all].flatMap(({ unchecked = [] }) => unchecked))],
  };
}

/** Adds the findings of `more` to a diagnosis, whose outcome stays. */
export function withFindings(diagnosis: Diagnosis, more: Partial<Diagnosis>): Diagnosis {
  const both = [diagnosis, more];
  return {
    ...diagnosis,
    causes: both.flatMap(({ causes = [] }) => causes),
    notes: both.flatMap(({ notes = [] }) => notes),
    checked: both.flatMap(({ checked = [] }) => checked),
    unchecked: both.flatMap(({ unchecked = [] }) => unchecked),
  };
}

function merged(diagnoses: readonly Diagnosis[]): Diagnosis {
  return {
    isWorking: diagnoses.length > 0 && diagnoses.every(({ isWorking }) => isWorking),
    causes: sortCauses(diagnoses.flatMap(({ causes }) => causes)),
  };
}

export function inWords({ isConsequence, ...cause }: Cause): SentCause {
  const cure = isConsequence
    ? 'Fix the causes that are listed before this one.'
    : causeTable[cause.cause].cure;
  return { ...cause, text: causeText(cause), cure };
}

/** The explanation as the HTTP API shows it. */
export function explanationView(explanation: FullExplanation): api.Explanation {
  const { name, kinds, isWorking, causes, verdicts, suggestion, unchecked, notes } = explanation;
  const title = headlineOf(explanation);
  const shown =
    verdicts.length > 0
      ? verdicts
      : [{ ...plainVerdict(name, kinds[0] ?? '', explanation), title }];
  return {
    Name: name,
    Kinds: kinds,
    Working: isWorking,
    Headline: title,
    Verdicts: shown.map(verdictView),
    ...(suggestion === '' ? {} : { Suggestion: suggestion }),
    Checked: explanation.checked,
    ...(unchecked.length === 0 ? {} : { Unchecked: unchecked }),
    ...(explanation.sidecars && { Sidecars: explanation.sidecars }),
    Causes: causes.map(causeView),
    ...(notes.length === 0 ? {} : { Notes: notes.map(causeView) }),
  };
}

function causeView({ cause, subject, text, cure, evidence }: SentCause): api.ExplanationCause {
  return { Cause: cause, Subject: subject, Text: text, Cure: cure, Evidence: evidence };
}

/** The words of a verdict count only if they agree with the outcome of all that has the name. */
function headlineOf(explanation: FullExplanation): string {
  const { name, kinds, isWorking, verdicts, dialled } = explanation;
  const worded = verdicts.find(
    ({ state, status }) => state !== undefined && (status !== 'critical') === isWorking,
  );
  return `${name} ${withBasis(worded?.state ?? stateOf(explanation), kinds, dialled)}`;
}

/** A verdict as the HTTP API shows it. */
export function verdictView({ kind, status, title, detail, steps }: Verdict): api.Verdict {
  const Steps = steps.map(({ text, command }) => ({ Text: text, Command: command }));
  return { Kind: kind, Status: status, Title: title, Detail: detail, Steps };
}
