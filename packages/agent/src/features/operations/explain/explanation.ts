import type * as api from '@konsul/client/api';
import { type Cause, causeTable, causeText, sortCauses } from '../../../request/causes.js';
import type { Diagnosis } from './explain-datacenter.js';
import type { Explanation } from './messages.js';
import { finalVerdict, plainVerdict, type Verdict } from './verdict.js';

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
  };
}

function merged(diagnoses: readonly Diagnosis[]): Diagnosis {
  return {
    isWorking: diagnoses.length > 0 && diagnoses.every(({ isWorking }) => isWorking),
    causes: sortCauses(diagnoses.flatMap(({ causes }) => causes)),
  };
}

function inWords(cause: Cause): Explanation['causes'][number] {
  return { ...cause, text: causeText(cause), cure: causeTable[cause.cause].cure };
}

/** The explanation as the HTTP API shows it. */
export function explanationView(explanation: Explanation): api.Explanation {
  const { name, kinds, isWorking, causes, verdicts, suggestion } = explanation;
  const shown = verdicts.length > 0 ? verdicts : [plainVerdict(name, kinds[0] ?? '', explanation)];
  return {
    Name: name,
    Kinds: kinds,
    Working: isWorking,
    Verdicts: shown.map(verdictView),
    ...(suggestion === '' ? {} : { Suggestion: suggestion }),
    Causes: causes.map(({ cause, subject, text, cure, evidence }) => ({
      Cause: cause,
      Subject: subject,
      Text: text,
      Cure: cure,
      Evidence: evidence,
    })),
  };
}

/** A verdict as the HTTP API shows it. */
export function verdictView({ kind, status, title, detail, steps }: Verdict): api.Verdict {
  const Steps = steps.map(({ text, command }) => ({ Text: text, Command: command }));
  return { Kind: kind, Status: status, Title: title, Detail: detail, Steps };
}
