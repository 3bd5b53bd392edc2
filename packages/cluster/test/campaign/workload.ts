import { pick, randomBelow, randomBetween } from '@konsul/runtime';

/** A member installs a snapshot only if it lacks entries from before this many. */
const FILLER_COUNT = 16_500;
export const TOPICS = ['news', 'sport'];

/** Two replicated lists. Filler has its own, which keeps it out of the history. */
export function campaignMachine() {
  const machine = {
    items: [],
    filler: [],
    isRestored: false,
    apply: ({ add }) => (add.startsWith('#') ? machine.filler : machine.items).push(add) - 1,
    snapshot: () => [machine.items, machine.filler],
    restore(saved) {
      [machine.items, machine.filler] = saved;
      machine.isRestored = true;
    },
  };
  return machine;
}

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
  #nowMs;

  constructor(nowMs) {
    this.#nowMs = nowMs;
  }

  onStart = (process) => {
    const { cluster } = process;
    const number = this.processes.push(process) - 1;
    const startMs = this.#nowMs();
    Object.assign(process, { number, startMs, publishedAtMs: [], heard: [], problems: [] });
    process.run = cluster.members().find(({ name }) => name === cluster.name).run;
    /** By run: the time at which another member was last taken off this one's list. */
    process.givenUpAtMs = new Map();
    for (const event of ['member-failed', 'member-left'])
      cluster.on(event, ({ run }) => process.givenUpAtMs.set(run, this.#nowMs()));
    cluster.on('fault', process.node.fail);
    for (const topic of TOPICS) {
      const note = (event) => process.heard.push({ ...event, topic, atMs: this.#nowMs() });
      cluster.topic(topic).subscribe(([from, count]) => note({ from, count }), {
        onGap: () => note({ isGap: true }),
      });
    }
  };

  onGroup = (process) => {
    const { clock, rng } = process.node;
    process.group.whileLeader((_, token) =>
      this.leaderships.push({ process, token, atMs: this.#nowMs() }),
    );
    const step = () => {
      if (this.isStopped || process.isClosing) return;
      process.problems.push({ atMs: this.#nowMs(), text: process.group.status().problem });
      this.publish(process);
      const choice = randomBelow(rng, 6);
      if (choice < 2) this.read(process);
      else if (choice < 5) this.submit(process, { hasId: choice === 4 });
      else this.#repeat(process);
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
    const call = { process, item, hasId, timeoutMs };
    return this.#record(this.submits, call, process.group.submit({ add: item }, options));
  }

  read(process) {
    const query = () => [process.machine.items.length, process.machine.items.at(-1)];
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

  /** Submits a recent command with an id again, whichever member has sent it and however it ended. */
  #repeat(process) {
    const recent = this.submits.slice(-30).filter(({ hasId }) => hasId);
    this.submit(process, { hasId: true, item: pick(process.node.rng, recent)?.item });
  }

  #record(list, call, outcome) {
    list.push(Object.assign(call, { calledAtMs: this.#nowMs() }));
    return outcome.then(
      (answer) => Object.assign(call, { answer, returnedAtMs: this.#nowMs() }),
      (error) => Object.assign(call, { error, failedAtMs: this.#nowMs() }),
    );
  }
}
