import type * as api from '@konsul/client/api';
import { client, reasonOf, storedToken } from '../data/api';
import { caveatOf } from '../data/follow';
import { useOnce, useRound, useSettled } from '../data/once';

/** Each search makes a server look at all instances, so it is repeated slowly. */
const REFRESH_MS = 10_000;

/** A search of the instances of one datacenter; undefined stands for that of the page. */
export interface Question {
  readonly search: string;
  readonly dc?: string;
}

export interface Found {
  /** In the order of the questions, and undefined for one that has failed. Absent while they run. */
  readonly answers?: readonly (api.UiInstanceSearch | undefined)[];
  /** Says why matches may be missing; empty if none is. */
  readonly gap: string;
}

/** Lets the servers search all instances, which would be too many for a page to load. */
export function useInstanceSearch(questions: readonly Question[]): Found {
  const wanted = JSON.stringify(questions);
  const asked = useSettled(wanted);
  const round = useRound(REFRESH_MS, questions.length > 0);
  const { value } = useOnce(async (signal) => {
    const all: readonly Question[] = JSON.parse(asked);
    const results = await Promise.all(all.map((question) => ask(question, signal)));
    const gap = results.find((one) => one.gap !== '')?.gap ?? '';
    return { asked, gap, answers: results.map(({ answer }) => answer) };
  }, `${asked} ${round}`);
  if (questions.length === 0) return { answers: [], gap: '' };
  return value?.asked === wanted ? value : { gap: 'The instances are still being searched …' };
}

async function ask(
  question: Question,
  signal: AbortSignal,
): Promise<{ readonly answer?: api.UiInstanceSearch; readonly gap: string }> {
  try {
    const query = { stale: true, ...question };
    const answer = await client.request('GET /v1/internal/ui/instance-search', { query, signal });
    const isWhole = [undefined, 'leaderless'].includes(caveatOf(answer, storedToken() !== ''));
    const gap = isWhole ? '' : 'Only the instances that you may read were searched.';
    return { answer: answer.json(), gap };
  } catch (error) {
    const where = question.dc === undefined ? '' : ` of ${question.dc}`;
    return { gap: `The instances${where} were not searched: ${reasonOf(error as Error)}` };
  }
}
