const FOLDER = 'features/access/acl/server/token-changes';
const test = 'test/safety/token-changes.test.ts';

export const mistakes = [
  {
    name: 'a deleted token keeps its cached answers',
    file: `${FOLDER}/change-follower.ts`,
    text: 'if (secrets.length > 0) this.#parts.holder.wake(',
    replacement: 'if (false) this.#parts.holder.wake(',
    test,
  },
  {
    name: 'a failed call lets a deleted token work again',
    file: `${FOLDER}/change-follower.ts`,
    text: "hasReason(error, 'UNSUPPORTED')",
    replacement: 'true',
    test,
  },
  {
    name: 'the deletion of a former primary stays refused',
    file: `${FOLDER}/change-follower.ts`,
    text: 'if (this.#source !== undefined) this.#checkSource();',
    replacement: '',
    test,
  },
  {
    name: 'a deletion that the primary has lost stays refused',
    file: `${FOLDER}/find-changes.ts`,
    text: '!covers(line, request.cursors.asOf)',
    replacement: 'false',
    test,
  },
  {
    name: 'a token that the primary never had counts as deleted',
    file: `${FOLDER}/find-changes.ts`,
    text: ' && covers(roleOf(state).line, token)',
    replacement: '',
    test,
  },
  {
    name: 'a deletion without a tombstone is missed',
    file: `${FOLDER}/token-overlay.ts`,
    text: "if (answer.hasGap) this.#sweep = { after: '', asOf };",
    replacement: 'if (answer.hasGap) this.#sweep = undefined;',
    test,
  },
  {
    name: 'an answer outranks a newer piece of the copy',
    file: `${FOLDER}/token-overlay.ts`,
    text: '!isComparable || compareVersions(line, copied, asOf) <= 0',
    replacement: 'true',
    test,
  },
  {
    name: 'a replaced secret keeps working',
    file: `${FOLDER}/token-overlay.ts`,
    text: 'head.fingerprint !== fingerprintOfToken(token)',
    replacement: "head.fingerprint === ''",
    test,
  },
  {
    name: 'a new token ignores the value that a rollout has staged',
    file: `${FOLDER}/resolved-tokens.ts`,
    text: ' || transaction.find(stagedTable, key) !== undefined',
    replacement: '',
    test,
  },
  {
    name: 'a primary that lacks data tells of tokens',
    file: `${FOLDER}/change-source.ts`,
    text: ' && role.closed === undefined',
    replacement: '',
    test,
  },
  {
    name: 'an outsider gets tokens, or creates them',
    file: `${FOLDER}/seals.ts`,
    text: '!isByMember(state, { from, to, subject: subjectOf(content, answers) }, seals)',
    replacement: 'false',
    test,
  },
  {
    name: 'an answer about tokens can be played again',
    file: `${FOLDER}/seals.ts`,
    text: 'answers ?? null',
    replacement: 'null',
    test,
  },
];
