const test = 'test/cache/shared-answers.test.ts';

export const mistakes = [
  {
    name: 'a reader of one service shares the answer of all its spellings',
    file: 'features/data/catalog/may-hide.ts',
    text: "readsAll('node', may) && readsAll('service', may)",
    replacement: "readsAll('node', may)",
    test,
  },
  {
    name: 'a reader of a folder shares the answer for a prefix without the slash',
    file: 'features/data/kv/endpoints.ts',
    text: '({ prefix }, may) => readsAll(prefix, may),\n  sharing: pairsSharing',
    replacement: '(request, may) => !mayHideKeys(request, may),\n  sharing: pairsSharing',
    test,
  },
  {
    name: 'a follower judges a token before it has caught up',
    file: 'surfaces/http/responder.ts',
    text: ' || !cached.isFor(question))',
    replacement: ')',
    test,
  },
  {
    name: 'a woken query is not judged again',
    file: 'surfaces/http/responder.ts',
    text: 'cached?.isFor(request.question) === true',
    replacement: 'cached !== undefined',
    test,
  },
  {
    name: 'a waiting query does not watch its token',
    file: 'surfaces/http/shared-waits.ts',
    text: "() => request.wake?.('regroup')",
    replacement: '() => undefined',
    test,
  },
  {
    name: 'a list is shared although its reader has lost a permission',
    file: 'request/state-reads.ts',
    text: 'isWhole = false',
    replacement: 'isWhole = true',
    test,
  },
  {
    name: 'the anonymous token shares answers for foreign host names',
    file: 'request/cache/audiences.ts',
    text: ' && may.bearer?.isAnonymous === false',
    replacement: '',
    test,
  },
];
