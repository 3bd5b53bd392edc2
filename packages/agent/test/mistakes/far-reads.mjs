const test = 'test/safety/far-reads.test.ts';

export const mistakes = [
  {
    name: 'a default read gets a followed answer without a confirmation',
    file: 'request/far/far-validator.ts',
    text: 'await followed.source.confirm(followed)',
    replacement: 'true',
    test,
  },
  {
    name: 'a blocking query gets an answer that was on its way when it arrived',
    file: 'request/far/shared-queries.ts',
    text: ' || !isReadAfter(arrivedAtMs, query.sentAtMs, heldMs)',
    replacement: '',
    test,
  },
  {
    name: "a client agent's lease adds to that of its server",
    file: 'request/cache/answer-tracker.ts',
    text: 'Math.min(leaseMs, STALE_LEASE_MS)',
    replacement: 'leaseMs + STALE_LEASE_MS',
    test,
  },
  {
    name: 'callers with different tokens share an answer of another datacenter',
    file: 'request/far/read-keys.ts',
    text: 'const { datacenter, consistency, token } = options;',
    replacement: "const { datacenter, consistency } = options; const token = '';",
    test,
  },
  {
    name: 'an expired token goes on reading a followed answer',
    file: 'request/far/far-validator.ts',
    text: ' && nowMs < content.expiresAtMs',
    replacement: '',
    test,
  },
  {
    name: 'a default read takes a replacement that was read before it arrived',
    file: 'request/far/far-reads.ts',
    text: 'this.#answers.replacementOf(key, sinceMs)',
    replacement: 'this.#answers.replacementOf(key, 0)',
    test: 'src/request/far/far-reads.test.ts',
  },
  {
    name: 'a caller that leaves ends the blocking query of the others',
    file: 'request/far/shared-queries.ts',
    text: 'query.callers.size === 0 && ',
    replacement: '',
    test: 'src/request/far/far-reads.test.ts',
  },
];
