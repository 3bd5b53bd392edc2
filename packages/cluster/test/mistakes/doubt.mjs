const test = 'test/safety/doubt.test.ts';

export const mistakes = [
  {
    name: 'the rules take a leader in doubt for a leader',
    file: 'node/group/observer.ts',
    text: 'if (status?.isInDoubt !== true) return status;',
    replacement: 'return status;',
    test,
  },
  {
    name: 'a doubt is noticed only at the next review',
    file: 'node/group/group-server.ts',
    text: "'doubt-changed',",
    replacement: '',
    test,
  },
  {
    name: 'isLeader is true in the first turn after a pause',
    file: 'node/group/replica.ts',
    text: ' && raft?.isInDoubt !== true',
    replacement: '',
    test,
  },
  {
    name: 'a task overlaps its aborted run after a doubt',
    file: 'node/group/leader-tasks.ts',
    text: 'resumes ? entry.lastRun.then(run) : run()',
    replacement: 'run()',
    test,
  },
  {
    name: 'a task that has returned runs again after a doubt',
    file: 'node/group/leader-tasks.ts',
    text: 'if (!signal.aborted) this.#noteReturn(entry, signal, term);',
    replacement: '',
    test,
  },
  {
    name: 'work that a doubt has ended stays ended',
    file: 'node/group/leader-tasks.ts',
    text: 'if (entry.hasLostWork === true) this.#spentTerm = term;',
    replacement: '',
    test,
  },
  {
    name: "a worker's time runs on through a short doubt",
    file: 'store/jobs/worker-watch.ts',
    text: '(isLeading ? start() : this.#end())',
    replacement: 'isLeading && start()',
    test,
  },
];
