import type { CheckStatus } from '../../../../../config/definitions.js';

/** The outcome of one server's attempt to probe a check. */
export interface Opinion {
  /**
   * - `answer`: the target has answered.
   * - `silence`: it has not answered, or has refused the connection.
   * - `failure`: the probe has failed otherwise, as at a name that leads outside.
   * - `none`: the server has not probed, or cannot tell. The status means nothing.
   */
  readonly kind: 'answer' | 'silence' | 'failure' | 'none';
  readonly status: CheckStatus;
  /** Fixed words and the status code. It never holds text from the target. */
  readonly output: string;
}

export function noOpinion(reason: string): Opinion {
  return { kind: 'none', status: 'critical', output: reason };
}

/**
 * Combines the opinions of all servers that were asked. Any answer counts, and the best one wins. Any
 * other result needs two servers, unless the datacenter has only one.
 */
export function verdictOf(opinions: readonly Opinion[], serverCount: number): Opinion {
  for (const status of ['passing', 'warning', 'critical']) {
    const answer = opinions.find((one) => one.kind === 'answer' && one.status === status);
    if (answer !== undefined) return answer;
  }
  const failed = opinions.filter(({ kind }) => kind !== 'none');
  const [first] = failed;
  if (first !== undefined && failed.length >= Math.min(2, serverCount)) {
    return failed.find(({ kind }) => kind === 'failure') ?? first;
  }
  const reason = opinions.find(({ kind }) => kind === 'none')?.output ?? 'no other server is alive';
  return noOpinion(
    first ? `one server finds it failed, and no second one can tell: ${reason}` : reason,
  );
}
