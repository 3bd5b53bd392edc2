import type * as api from '@konsul/client/api';
import { type Cause, causeTable, causeText, sortCauses } from '../../../request/causes.js';
import type { Diagnosis } from './explain-datacenter.js';
import type { Explanation } from './messages.js';

/** Builds the explanation for a datacenter, service or node from the findings about it. */
export function explanationOf(
  name: string,
  kinds: readonly string[],
  diagnoses: readonly Diagnosis[],
): Explanation {
  const causes = sortCauses(diagnoses.flatMap((diagnosis) => diagnosis.causes));
  return {
    name,
    kinds,
    isWorking: diagnoses.length > 0 && diagnoses.every(({ isWorking }) => isWorking),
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
