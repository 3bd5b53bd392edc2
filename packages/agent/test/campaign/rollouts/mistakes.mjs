const edit = (file, text, replacement) => ({ file: `features/${file}`, text, replacement });

const NO_CLAIMS_ON_SUBJECTS = edit(
  'global/federation/requests/decide.ts',
  'rollouts?.conflict(input)',
  'undefined',
);
const NO_CLAIMS_IN_THE_LOG = edit(
  'governance/rollouts/global-rollouts.ts',
  '  writeBlocker,\n',
  '',
);

/** The planted mistakes of rollouts, in the form of `../mistakes.mjs`. */
export const rolloutMistakes = [
  {
    name: 'the primary accepts rival writes',
    ...NO_CLAIMS_ON_SUBJECTS,
    also: [NO_CLAIMS_IN_THE_LOG],
    breaks: 'rollouts, rule 9:',
  },
  {
    name: "the primary acknowledges a write that restores a rollout's old value",
    ...NO_CLAIMS_ON_SUBJECTS,
    breaks: "rollouts: an acknowledged write of a rollout's item takes effect",
  },
  {
    name: 'the primary ignores a datacenter that rolls back',
    ...edit('governance/rollouts/wave-core.ts', "if (reason !== '') return", 'if (false) return'),
    breaks: 'rollouts, rule 5:',
  },
  {
    name: 'critical checks are ignored',
    ...edit('governance/rollouts/damage.ts', 'return { certain: text, suspects };', 'continue;'),
    breaks: 'rollouts, rule 3:',
  },
  {
    name: 'vanished services are ignored',
    ...edit('governance/rollouts/damage.ts', 'certain: subject &&', 'certain: undefined &&'),
    breaks: 'rollouts, rule 3:',
  },
  {
    name: 'a new critical check does not delay the next wave',
    ...edit(
      'governance/rollouts/wave-core.ts',
      "suspect = '' } = statuses[at] ?? {}",
      "suspect = '' } = { watchedForMs: statuses[at]?.watchedForMs }",
    ),
    breaks: 'rollouts, rule 4:',
  },
  {
    name: 'a new leader continues the hold time of its predecessor',
    ...edit('governance/rollouts/wave-core.ts', ' && watchedForMs - suspectForMs >= holdMs', ''),
    // A secondary crashes, and no promotion or restore excuses a short hold time.
    needs: '^(?![^]*(promote|restore))[^]*crash dc[23]',
    breaks: 'rollouts, rule 7:',
  },
  {
    name: 'a datacenter that is cut off keeps the new values',
    ...edit('governance/rollouts/watchdog-core.ts', 'nowMs - lagMs', 'nowMs'),
    script: 'scripts/cut-off-during-a-rollout.txt',
    breaks: 'rollouts, rule 6:',
  },
  {
    name: 'a restored backup keeps its staged values',
    ...edit('governance/rollouts/staging.ts', "action.type === 'restore'", 'false'),
    needs: 'restore',
    breaks: 'rollouts: a restored datacenter',
  },
  {
    // A primary refuses such a write, so the first two edits remove its checks.
    name: 'a rival write of one item leaves the others staged',
    ...NO_CLAIMS_ON_SUBJECTS,
    also: [
      NO_CLAIMS_IN_THE_LOG,
      edit('governance/rollouts/staging.ts', ' || claimOn(active, { key }) !== undefined', ''),
    ],
    breaks: 'rollouts, rule 2:',
  },
  {
    name: 'a datacenter sends writes of its staged keys to the primary',
    ...edit('governance/rollouts/plain-writes.ts', 'if (staged.size === 0) return', 'return'),
    script: 'scripts/cut-off-during-a-rollout.txt',
    breaks: 'rollouts, rule 9:',
  },
].map((mistake) => ({ ...mistake, workloads: ['rollouts'] }));
