import type { Token } from './operator.js';
import type { TokensRun } from './tokens-run.js';

const PROMISE = "the audit log names each request's own token";
/** An entry awaits the lookup of its token, for which a secondary may ask the primary. */
const LOOKUP_MS = 10_000;
const ENTRY = /accessor_id\W+([\da-f-]{36})?.*user_agent\W+request-(\d+).*status\W+(\d+)/;

interface Request {
  readonly token: Token;
  readonly entries: { readonly accessor: string; readonly status: number }[];
  status?: number;
}

/** Finds each request in the agents' audit logs, by a `User-Agent` of its own. */
export class AuditCheck {
  readonly #requests: Request[] = [];
  /** The tokens that did not exist at some time. An agent logs an empty accessor for those. */
  readonly #missed = new Set<Token>();

  expect(token: Token): { userAgent: string; onAnswer(status: number): void } {
    const request: Request = { token, entries: [] };
    return {
      userAgent: `request-${this.#requests.push(request) - 1}`,
      onAnswer(status) {
        request.status = status;
      },
    };
  }

  allowMissing(token: Token): void {
    this.#missed.add(token);
  }

  onLog(line: string): void {
    const [, accessor = '', number, status] = ENTRY.exec(line) ?? [];
    this.#requests[Number(number)]?.entries.push({ accessor, status: Number(status) });
  }

  async check(run: TokensRun): Promise<void> {
    if (this.#requests.some(({ status, entries }) => status !== undefined && entries.length === 0))
      await run.federation.sleep(LOOKUP_MS);
    for (const [number, { token, status, entries }] of this.#requests.entries()) {
      if (status === undefined) continue;
      const [entry] = entries;
      const isOwn =
        entry?.accessor === token.accessor || (entry?.accessor === '' && this.#missed.has(token));
      if (entries.length !== 1 || !isOwn || entry?.status !== status) {
        const request = `request-${number} of ${token.accessor} got ${status}`;
        run.fail(PROMISE, `${request}, and has the entries ${JSON.stringify(entries)}`);
      }
      run.count('audit entries');
    }
  }
}
