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
    name: 'a task that has returned does not run again after a doubt',
    file: 'node/group/leader-tasks.ts',
    text: 'await task(signal, term);',
    replacement: 'await task(signal, term); if (!signal.aborted) this.#entries.clear();',
    test,
  },
  {
    name: 'a pause that is over aborts the tasks',
    file: 'node/group/leader-tasks.ts',
    text: 'clock.nowMs() + DOUBT_MS',
    replacement: 'clock.nowMs()',
    test,
  },
  {
    name: 'tasks run on in a doubt',
    file: 'node/group/leader-tasks.ts',
    text: '() => this.#runIn(undefined)',
    replacement: '() => undefined',
    test,
  },
  {
    name: "a worker's time runs on through a doubt",
    file: 'store/jobs/worker-watch.ts',
    text: ' - (raft?.timeInDoubtMs() ?? 0)',
    replacement: '',
    test,
  },
  {
    name: "a doubt begins a worker's time again",
    file: 'store/jobs/worker-watch.ts',
    text: 'isLeading || view?.log.isInDoubt === true',
    replacement: 'isLeading',
    test,
  },
];
