/** Members have this long to notice that a disk hangs, or that commands make no progress. */
export const NOTICE_MS = 12_000;
/** After a fault of the network or of DNS, members have this long to find each other again. */
const REUNION_MS = 35_000;

/** The facts that the members' signals are compared with. None comes from such a signal. */
export class Truth {
  #sim;
  #faults;
  /** By disk or image: the commands that were ever synced to it. */
  #items = new WeakMap();
  #hungSinceMs = new Map();
  #committed = { index: -1, configuration: undefined };

  constructor(sim, faults) {
    this.#sim = sim;
    this.#faults = faults;
  }

  get nowMs() {
    return this.#sim.world.clock.nowMs();
  }

  /** Whether all running members can be expected to know and reach each other. */
  get isConnected() {
    return this.nowMs > this.#faults.cutUntilMs + REUNION_MS;
  }

  /** The processes that have a group and are not frozen. */
  awake() {
    const isFrozen = (one) => this.#faults.wasPaused(one, this.nowMs - 1_000, this.nowMs);
    return this.#sim.running().filter((one) => one.group !== undefined && !isFrozen(one));
  }

  /** Begins to note the commands on a node's disk, which may have come from an image. */
  watchDisk(name, image?) {
    const disk = this.#sim.world.disk(name);
    if (this.#items.has(disk)) return;
    const items = new Set(this.#items.get(image));
    this.#items.set(disk, items);
    disk.watchDurable(({ buffer, byteOffset, length }) => {
      const bytes = Buffer.from(buffer, byteOffset, length);
      if (!bytes.includes('item ')) return;
      for (const [item] of bytes.toString('latin1').matchAll(/item \d+/g)) items.add(item);
    });
  }

  saveDisk(name) {
    const image = this.#sim.saveDisk(name);
    this.#items.set(image, this.itemsOf(this.#sim.at(name)));
    return image;
  }

  /** The commands in the log or the state of a running process. */
  itemsOf({ name, machine }) {
    return new Set([...this.#items.get(this.#sim.world.disk(name)), ...machine.items]);
  }

  hangDisk(name) {
    const undo = this.#sim.hangDisk(name);
    this.#hungSinceMs.set(name, this.nowMs);
    this.#sim.at(name).mayTurnUnready = true;
    return () => {
      undo();
      this.#hungSinceMs.delete(name);
    };
  }

  /** Names a fault of the member itself. A disk counts once it has hung for `hungMs`. */
  ownFaultOf(process, hungMs = 0) {
    if (process.faults.length > 0) return 'it has stopped';
    if (this.nowMs - this.#hungSinceMs.get(process.name) >= hungMs) return 'its disk hangs';
    return process.ownFault;
  }

  /** Follows the newest configuration that any member knows to be committed. */
  noteRaft(raft) {
    if (raft === undefined || raft.configurationIndex > raft.commitIndex) return;
    if (raft.role !== 'leader' && raft.configurationIndex <= this.#committed.index) return;
    if (raft.term < this.#committed.term) return;
    const { configurationIndex: index, term, configuration } = raft;
    this.#committed = { index, term, configuration };
  }

  forgetVoters() {
    this.#committed = { index: -1, configuration: undefined };
  }

  voterIds() {
    return this.#committed.configuration?.voters.map(({ id }) => id) ?? [];
  }

  isMajority(processes) {
    const { voters = [], votersOutgoing = [] } = this.#committed.configuration ?? {};
    const isHere = ({ id }) => processes.some((process) => process.id === id);
    const isMet = (all) => all.filter(isHere).length * 2 > all.length;
    return isMet(voters) && (votersOutgoing.length === 0 || isMet(votersOutgoing));
  }
}
