import { label } from './checks.js';
import { NOTICE_MS } from './truth.js';

const SAMPLE_MS = 250;
/** `canStop` goes by the last second, and a follower learns of that from its leader. */
const CAN_STOP_MS = 3_000;
/** A member serves while none of its calls takes longer. */
const PROMPT_MS = 1_000;

/** Each rule: the breach in words, how long it may last, and whether it is there. */
const RULES = [
  [
    'cluster.group.works differs from problem',
    1_000,
    ({ says, isClosing }) => !isClosing && says.works !== Number(says.problem === undefined),
  ],
  [
    'no problem is shown while commands wait in vain',
    NOTICE_MS,
    ({ says, isStuck }) => isStuck && says.problem === undefined,
  ],
  [
    'a problem is shown while commands and reads are answered',
    NOTICE_MS,
    ({ says, serves }) => serves && says.problem !== undefined,
  ],
  [
    'isReady is false at a voter that answers commands and reads',
    NOTICE_MS,
    ({ says, serves, isVoter }) => serves && isVoter && !says.isReady,
  ],
  [
    'isReady is false although it serves and all voters are present',
    NOTICE_MS,
    ({ says, serves, hasAllVoters }) => serves && hasAllVoters && !says.isReady,
  ],
  ['isReady is true before it has caught up', 0, ({ says, isBehind }) => isBehind && says.isReady],
  ['isReady is true while it closes', 0, ({ says, isClosing }) => isClosing && says.isReady],
  [
    'isReady is true despite a fault of its own',
    NOTICE_MS,
    ({ says, ownFault }) => ownFault !== undefined && says.isReady,
  ],
  [
    'isReady has turned false without a fault of its own',
    0,
    ({ says, mustStayReady }) => mustStayReady && !says.isReady,
  ],
  ['it is not ready, and gives no reason', 0, ({ says }) => !says.isReady && !says.memberProblem],
  [
    'canStop is true although the others are no majority',
    CAN_STOP_MS,
    ({ says, isNeeded }) => isNeeded && says.canStop === true,
  ],
  [
    'canStop is true while no member gets a command through',
    NOTICE_MS,
    ({ says, isGroupStuck }) => isGroupStuck && says.canStop === true,
  ],
  [
    'canStop is not true although the others are a working majority',
    NOTICE_MS,
    ({ says, serves, isDispensable }) => serves && isDispensable && says.canStop !== true,
  ],
];

/** Compares the signals of every member with the truth, four times a second. */
export function watchSignals({ sim, truth, workload, advice, report }) {
  /** By process: its last signals, and since when it has broken each rule. */
  let records = new Map();
  let lastMs = 0;

  const factsOf = (process, awake) => {
    const { isClosing = false, openCalls, answeredAtMs } = process;
    const ownFault = truth.ownFaultOf(process);
    const sound = awake.filter(
      (one) => !one.isClosing && !one.isUnreachable && truth.ownFaultOf(one) === undefined,
    );
    // A member that nobody can dial may still vote, over the connections that it has opened.
    const plausible = awake.filter(
      (one) => one.isUnreachable || truth.ownFaultOf(one, NOTICE_MS) === undefined,
    );
    const isOther = (one) => one !== process;
    const isPrompt = [...openCalls].every((call) => truth.nowMs - call.calledAtMs < PROMPT_MS);
    const isStuck = [...openCalls].some(({ item }) => item) && answeredAtMs < lastMs;
    const isPresent = (id) => sound.some((one) => one.id === id);
    return {
      isClosing,
      ownFault,
      isStuck,
      isGroupStuck: isStuck && awake.every((one) => one.answeredAtMs < lastMs),
      serves: sound.includes(process) && isPrompt && truth.nowMs - answeredAtMs < 4_000,
      isVoter: truth.voterIds().includes(process.id),
      hasAllVoters: truth.isConnected && truth.voterIds().every(isPresent),
      isBehind: process.machine.items.length < process.answeredCountAtStart,
      mustStayReady: process.wasReady && !isClosing && !process.mayTurnUnready,
      isNeeded: !truth.isMajority(plausible.filter(isOther)),
      isDispensable: truth.isConnected && truth.isMajority(sound.filter(isOther)),
    };
  };

  const judge = (process, says, awake) => {
    const { nowMs } = truth;
    const before = records.get(process);
    const text = JSON.stringify(says);
    if (text !== before?.text) {
      const line = { atMs: Math.round(nowMs), node: process.name, level: 'signals' };
      sim.log.push({ ...line, message: process.id, ...says });
    }
    const facts = { says, ...factsOf(process, awake) };
    const sinceMs = RULES.map(([breach, allowedMs, isBroken], at) => {
      if (!isBroken(facts)) return undefined;
      const fromMs = before?.sinceMs[at] ?? nowMs;
      const who = [label(process), facts.ownFault].filter(Boolean).join(', ');
      if (nowMs - fromMs >= allowedMs)
        report(breach, `${who}, since ${Math.round(fromMs)}, says ${text}`);
      return fromMs;
    });
    process.wasReady ||= says.isReady;
    return [process, { text, sinceMs }];
  };

  sim.world.check('signals', () => {
    if (truth.nowMs < lastMs + SAMPLE_MS) return;
    const awake = truth.awake();
    const signals = awake.map((process) => signalsOf(process, truth));
    records = new Map(awake.map((process, at) => judge(process, signals[at], awake)));
    for (const [at, { problem, memberProblem }] of signals.entries())
      for (const text of [problem, memberProblem]) advice.hear(awake[at], text);
    advice.judge(workload.acknowledged);
    lastMs = truth.nowMs;
  });
}

function signalsOf({ cluster, group, gauges }, truth) {
  const { isReady, canStop, problem: memberProblem } = cluster.status();
  const { problem, leader, voters, missingVoters, raft } = group.status();
  truth.noteRaft(raft);
  const works = gauges['cluster.group.works'];
  return { isReady, canStop, works, leader, voters, missingVoters, problem, memberProblem };
}
