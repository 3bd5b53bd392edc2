import type * as api from '@konsul/client/api';
import { type Cause, causeTable, causeText, sortCauses } from '../../../request/causes.js';
import type { Verdict } from './explain-datacenter.js';
import type { Explanation } from './messages.js';

/** Builds the explanation for a datacenter, service or node from the findings about it. */
export function explanationOf(
  name: string,
  kinds: readonly string[],
  verdicts: readonly Verdict[],
): Explanation {
  const causes = sortCauses(verdicts.flatMap((verdict) => verdict.causes));
  return {
    name,
    kinds,
    isWorking: verdicts.length > 0 && verdicts.every(({ isWorking }) => isWorking),
    causes: causes.map(inWords),
  };
}

function inWords(cause: Cause): Explanation['causes'][number] {
  return { ...cause, text: causeText(cause), cure: causeTable[cause.cause].cure };
}

/** The explanation as the HTTP API shows it. */
export function explanationView(explanation: Explanation): api.Explanation {
  const { name, kinds, isWorking, causes } = explanation;
  return {
    Name: name,
    Kinds: kinds,
    Working: isWorking,
    Causes: causes.map(({ cause, subject, text, cure, evidence }) => ({
      Cause: cause,
      Subject: subject,
      Text: text,
      Cure: cure,
      Evidence: evidence,
    })),
  };
}
