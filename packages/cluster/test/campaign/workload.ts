import { randomBetween } from '@konsul/runtime/core';
import { pick, randomBelow } from '@konsul/runtime/internal';

/** A member installs a snapshot only if it lacks entries from before this many. */
const FILLER_COUNT = 16_500;
export const TOPICS = ['news', 'sport'];

/** Clients at every member, and the record of all that they saw. */
export class Workload {
  /** Every process that has started, also those that have ended. */
  processes = [];
  submits = [];
  fillers = [];
  reads = [];
  leaderships = [];
  /** The longest pause of a client between two of its steps. */
  pauseMsMax = 1_000;
  isStopped = false;
  /** Clients neither submit nor read while this is set. */
  isIdle = false;
  /** The commands that any client has got an answer to. */
  acknowledged = new Set();
  #answeredCount = 0;
  #nowMs;
  #onError;

  constructor(nowMs, onError) {
    this.#onError = onError;
    this.#nowMs = nowMs;
  }

  onStart = (process) => {
    const { cluster } = process;
    const number = this.processes.push(process) - 1;
    const startMs = this.#nowMs();
    Object.assign(process, { number, startMs, publishedAtMs: [], heard: [], problems: [] });
    Object.assign(process, { openCalls: new Set(), answeredAtMs: Number.NEGATIVE_INFINITY });
    process.answeredCountAtStart = this.#answeredCount;
    process.run = cluster.members().find(({ name }) => name === cluster.name).run;
    /** By run: the time at which another member was last taken off this one's list. */
    process.givenUpAtMs = new Map();
    for (const event of ['member-failed', 'member-left'])
      cluster.on(event, ({ run }) => process.givenUpAtMs.set(run, this.#nowMs()));
    cluster.on('fault', (error) => this.onFault(process, error));
    for (const topic of TOPICS) {
      const note = (event) => process.heard.push({ ...event, topic, atMs: this.#nowMs() });
      cluster.topic(topic).subscribe(([from, count]) => note({ from, count }), {
        onGap: () => note({ isGap: true }),
      });
    }
  };

  onFault = (process, error) => {
    if (process.isOutsider) this.#onError(process, error);
    else process.node.fail(error);
  };

  onGroup = (process) => {
    const { id, raft: raftAtStart } = process.group.status();
    Object.assign(process, { id, raftAtStart });
    const { clock, rng } = process.node;
    process.group.whileLeader((_, token) =>
      this.leaderships.push({ process, token, atMs: this.#nowMs() }),
    );
    const step = () => {
      if (this.isStopped || process.isClosing) return;
      process.problems.push({ atMs: this.#nowMs(), text: process.group.status().problem });
      this.publish(process);
      if (!this.isIdle) this.#call(process);
      clock.schedule(clock.nowMs() + randomBelow(rng, this.pauseMsMax), step);
    };
    step();
  };

  publish({ cluster, number, publishedAtMs }) {
    const count = publishedAtMs.push(this.#nowMs()) - 1;
    cluster.topic(TOPICS[count % TOPICS.length]).publish([number, count]);
  }

  submit(process, { hasId = false, item = `item ${this.submits.length}` } = {}) {
    const timeoutMs = pick(process.node.rng, [5, 1_000, 15_000, 15_000]);
    const options = { timeoutMs, id: hasId ? item : undefined };
    // A command with an id may be repeated by a program that lacks the field.
    const amount = hasId ? undefined : process.machine.program.sentAmount;
    const command = amount === undefined ? { add: item } : { add: item, amount };
    const call = { process, item, amount, hasId, timeoutMs };
    return this.#record(this.submits, call, process.group.submit(command, options));
  }

  read(process) {
    const { machine } = process;
    const query = () => [[machine.items.length, machine.items.at(-1)], [...machine.values]];
    return this.#record(this.reads, { process, timeoutMs: 15_000 }, process.group.read(query));
  }

  /** Submits just before a fault, so that it cuts some commands off from their answers. */
  submitBefore(durationMs, running) {
    for (const process of running.filter(({ group }) => group !== undefined)) {
      const { clock, rng } = process.node;
      const submit = () => process.isClosing || this.submit(process);
      for (let count = 0; count < 3; count += 1)
        clock.schedule(clock.nowMs() + randomBetween(rng, 0, durationMs), submit);
    }
  }

  /** Submits so many commands that the log is cut. */
  fill(process) {
    for (let count = 0; count < FILLER_COUNT; count += 1) {
      const item = `#${count}`;
      this.#record(this.fillers, { process, item }, process.group.submit({ add: item }));
    }
  }

  /** After a restore of all disks, any earlier command may be gone, and tokens begin further back. */
  turnBack() {
    const open = ({ process, item, calledAtMs, error }) => ({
      process,
      item,
      calledAtMs,
      error,
      timeoutMs: 0,
    });
    this.submits = this.submits.map(open);
    this.reads = [];
    this.leaderships = [];
    this.#answeredCount = 0;
    for (const process of this.processes) process.isTurnedBack = true;
  }

  #call(process) {
    const choice = randomBelow(process.node.rng, 6);
    if (choice < 2) this.read(process);
    else if (choice < 5) this.submit(process, { hasId: choice === 4 });
    else this.#repeat(process);
  }

  /** Submits a recent command with an id again, whichever member has sent it and however it ended. */
  #repeat(process) {
    const recent = this.submits.slice(-30).filter(({ hasId }) => hasId);
    this.submit(process, { hasId: true, item: pick(process.node.rng, recent)?.item });
  }

  #record(list, call, outcome) {
    list.push(Object.assign(call, { calledAtMs: this.#nowMs() }));
    const { process, item } = call;
    if (list !== this.fillers) process.openCalls.add(call);
    const onAnswer = ([answer, value]) => {
      process.openCalls.delete(call);
      if (list === this.submits) {
        process.answeredAtMs = this.#nowMs();
        this.acknowledged.add(item);
        this.#answeredCount = Math.max(this.#answeredCount, answer + 1);
      }
      return Object.assign(call, { answer, value, returnedAtMs: this.#nowMs() });
    };
    return outcome.then(onAnswer, (error) => {
      process.openCalls.delete(call);
      this.#onError(process, error);
      return Object.assign(call, { error, failedAtMs: this.#nowMs() });
    });
  }
}
