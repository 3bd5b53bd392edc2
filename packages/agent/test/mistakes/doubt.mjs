const file = 'cluster/consensus.ts';
const TEST = 'test/safety/doubt.test.ts';

export const mistakes = [
  {
    name: 'a leader in doubt answers as before',
    file,
    text: 'this.#isInDoubt = () => options.raft.isInDoubt();',
    replacement: 'this.#isInDoubt = () => false;',
    also: [{ file, text: "this.raft.on('doubt-changed',", replacement: 'void (0,' }],
    test: TEST,
  },
  {
    name: "after a pause, a leader answers until Raft's event",
    file,
    text: 'return this.#isReady && !this.#isInDoubt();',
    replacement: 'return this.#isReady;',
    test: 'src/cluster/consensus.test.ts',
  },
  {
    name: 'the timers of sessions and instances run on in doubt',
    file,
    text: "until it does', { term });\n    this.#endDuties();",
    replacement: "until it does', { term });",
    test: TEST,
  },
  {
    name: 'a leader in doubt reports a known leader',
    file,
    text: 'this.#isLeader ? !this.#isInDoubt() :',
    replacement: 'this.#isLeader ||',
    test: 'src/cluster/consensus.test.ts',
  },
  {
    name: 'a task from before a doubt writes behind the barrier',
    file,
    text: 'if (!this.isReadyLeader) throw',
    replacement: 'if (this.#isInDoubt()) throw',
    test: TEST,
  },
  {
    name: 'a barrier from an earlier doubt begins the duties',
    file,
    text: 'if (endCount !== this.#endCount) continue;',
    replacement: '',
    test: TEST,
  },
  {
    name: 'a follower trusts the heartbeats of a leader in doubt',
    file: 'cluster/data-age.ts',
    text: 'Math.max(unheardMs, unansweredMs)',
    replacement: 'unheardMs',
    test: 'src/cluster/data-age.test.ts',
  },
  {
    name: 'a leader in doubt names itself in /v1/status/leader',
    file: 'features/operations/operator/server/operator-server.ts',
    text: "raft.isInDoubt() ? ''",
    replacement: "false ? ''",
    test: TEST,
  },
  {
    name: 'a leader in doubt calls itself the leader in its statistics',
    file: 'control/stats.ts',
    text: "role === 'leader' && !isInDoubt",
    replacement: "role === 'leader'",
    test: TEST,
  },
];
