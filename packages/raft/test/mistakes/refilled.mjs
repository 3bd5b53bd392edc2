const SAFETY = 'test/safety/refilled.test.ts';
const UNIT = 'src/core/filling.test.ts';

export const mistakes = [
  {
    name: 'a restart forgets the mark',
    file: 'node/recover-node.ts',
    text: 'decodeFillMark(log)',
    replacement: 'undefined',
    test: SAFETY,
  },
  {
    name: 'a write does not wait for the mark',
    file: 'node/log-effects.ts',
    text: 'saveFillMark(fillMark).then(',
    replacement: 'saveFillMark(fillMark).catch(() => undefined).then(',
    test: SAFETY,
  },
  {
    name: 'a short log takes over from its leader',
    file: 'core/campaign.ts',
    text: ' && !state.filling.lacksCommittedEntries',
    replacement: '',
    test: SAFETY,
  },
  {
    name: "an only voter trusts a new leader's commit index",
    file: 'core/filling.ts',
    text: 'this.#isFilling && isOnlyVoter && this.#log.lastTerm < term',
    replacement: 'false',
    test: SAFETY,
  },
  {
    name: 'a new leader lowers the mark',
    file: 'core/filling.ts',
    text: 'index >= this.#index || !this.lacksCommittedEntries',
    replacement: 'true',
    test: UNIT,
  },
  {
    name: 'a first snapshot counts as the whole log',
    file: 'core/snapshot-install.ts',
    text: 'state.filling.noteSnapshot(incoming.term, state.isOnlyVoter);',
    replacement: '',
    test: SAFETY,
  },
  {
    name: "an only voter trusts a snapshot that ends at a new leader's commit index",
    file: 'core/filling.ts',
    text: ' || this.#isInOwnPast(term, isOnlyVoter)',
    replacement: '',
    test: SAFETY,
  },
  {
    name: 'a mark outlasts a recovery',
    file: 'core/filling.ts',
    text: ' && this.#log.lastTerm <= term',
    replacement: '',
    test: UNIT,
  },
  {
    name: 'a voter counts as filled once its log is accepted',
    file: 'node/peer-logs.ts',
    text: 'else if (log.id !== knownId) this.fillingPeers.add(peer);',
    replacement: '',
    test: SAFETY,
  },
  {
    name: 'a recovery takes several voters',
    file: 'node/recover-cluster.ts',
    text: 'configuration.voters.length > 1',
    replacement: 'false',
    test: SAFETY,
  },
  {
    name: 'a calm leader trusts its role after a pause',
    file: 'core/doubt.ts',
    text: 'return nowMs >= contactAtMs +',
    replacement: 'return state.backoff.isRaised && nowMs >= contactAtMs +',
    test: SAFETY,
  },
];
