export const mistakes = [
  {
    name: 'a write that was open when Raft stopped is repeated',
    file: 'cluster/consensus.ts',
    text: "error.reason === 'not-running' ? noLeader(error) : unknownOutcome(error)",
    replacement: 'noLeader(error)',
    test: 'src/cluster/consensus.test.ts',
  },
  {
    name: 'a mirror deletes the keys that its source has lost',
    file: 'cli/commands/kv/mirror/mirror-plan.ts',
    text: 'storeIndex <= memory.index || ',
    replacement: '',
    test: 'src/cli/commands/kv/mirror/mirror.test.ts',
  },
  {
    name: 'Envoy is closed before the disk has the closure',
    file: 'surfaces/xds/sidecar-feed.ts',
    text: 'if (this.#waitsForDisk()) return;',
    replacement: '',
    test: 'test/sidecar-restart.test.ts',
  },
  {
    name: 'a heap that keeps crossing its share takes data in between',
    file: 'cluster/heap/heap-rule.ts',
    text: 'heap, false)) return nowMs;',
    replacement: 'heap, false)) return formerMs ?? nowMs;',
    test: 'src/cluster/heap/own-heap.test.ts',
  },
];
