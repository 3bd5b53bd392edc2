const HTTP = 'surfaces/http';

export const tokenMistakes = [
  {
    name: "a cached answer does not watch its caller's permissions",
    file: 'request/cache/watched-read.ts',
    text: 'watchRights(options.token, content)',
    replacement: 'watchRights(options.token, role.createWatchSet())',
    breaks: 'a cached answer equals',
  },
  {
    name: "a cached answer outlives its caller's token",
    file: 'request/cache/local-validator.ts',
    text: 'expiresAtWallMs <= clock.wallMs()',
    replacement: 'false',
    breaks: 'a cached answer equals',
  },
  {
    name: 'the cache key lacks the token',
    file: `${HTTP}/question-key.ts`,
    text: "'x-consul-token': header",
    replacement: "'x-no-token': header",
    breaks: 'a cached answer equals',
  },
  {
    name: 'a shared wait ends only at a higher index',
    file: `${HTTP}/shared-waits.ts`,
    text: ' || !isSame)',
    replacement: ')',
    breaks: 'a change ends a wait',
  },
  {
    name: 'a shared answer goes to every token',
    file: `${HTTP}/cached-response.ts`,
    text: ' && this.audience.includes(token)',
    replacement: '',
    breaks: 'a cached answer equals',
  },
  {
    name: "a shared wait does not watch its callers' tokens",
    file: `${HTTP}/shared-waits.ts`,
    text: "() => request.wake?.('regroup'));",
    replacement: '() => undefined);',
    breaks: 'a change ends a wait',
  },
  {
    name: 'a token from which a node is hidden shares the catalog',
    file: 'features/data/catalog/may-hide.ts',
    text: "return readsAll('node', may) && readsAll('service', may);",
    replacement: "return readsAll('service', may);",
    breaks: 'a cached answer equals',
  },
  {
    name: 'a cached answer is not audited',
    file: `${HTTP}/responder.ts`,
    text: 'this.#note(exchange, response.status);',
    replacement: '',
    breaks: 'the audit log names',
  },
].map((mistake) => ({ ...mistake, name: `tokens: ${mistake.name}`, shape: 'tokens' }));
