import { domainOf } from './layouts.js';

/** The machines and links of a run, and the truth about them. Of a member it reads only Raft's status. */
export class Sites {
  script = [];
  /** The last start or end of a fault. */
  changedAtMs = 0;
  healedAtMs = -Infinity;
  #sim;
  #cuts = new Set();
  #blocked = new Set();
  #addedCount = 0;

  constructor(sim) {
    this.#sim = sim;
  }

  placeOf = (name) => this.#sim.options.cluster[name];

  add(place) {
    const name = `n${++this.#addedCount}`;
    this.#sim.options.cluster[name] = place;
    this.#sim.add(name);
    this.note(`add ${name} ${JSON.stringify(place)}`);
    return name;
  }

  /** The nodes in the zone or the region of this one. */
  around(kind, name) {
    if (kind === 'member') return [name];
    const domain = (one) => domainOf(kind, this.placeOf(one));
    return this.#sim.names.filter((other) => domain(other) === domain(name));
  }

  /** This and the next faults return a function that ends them. */
  cut(some, others, isOneWay = false) {
    const { world } = this.#sim;
    const cut = [some, others];
    const undo = isOneWay ? world.block(some, others) : world.partition(cut);
    this.#cuts.add(cut);
    return this.#fault(`cut ${some} ${isOneWay ? '>' : '|'} ${others}`, () => {
      this.#cuts.delete(cut);
      undo();
    });
  }

  isolate(names) {
    const others = this.#sim.names.filter((name) => !names.includes(name));
    return this.cut(names, others);
  }

  crash(names) {
    for (const name of names) this.#sim.world.crash(name);
    return this.#fault(`crash ${names}`, () => {
      for (const name of names) this.#sim.world.restart(name);
    });
  }

  block(name) {
    this.#sim.world.pause(name);
    this.#blocked.add(name);
    return this.#fault(`block the event loop of ${name}`, () => {
      this.#blocked.delete(name);
      this.#sim.world.resume(name);
    });
  }

  async close(names) {
    this.note(`close ${names}`);
    for (const name of names) this.#sim.at(name).isClosing = true;
    await this.#sim.closeTogether(names);
  }

  note(text) {
    this.changedAtMs = Math.round(this.#sim.nowMs());
    this.script.push(`at ${this.changedAtMs}: ${text}`);
  }

  awake() {
    return this.#sim
      .running()
      .filter(({ name, store, isClosing }) => store && !isClosing && !this.#blocked.has(name))
      .map(({ name }) => name);
  }

  isLinked(one, other) {
    const parts = (a, b) => a.includes(one) && b.includes(other);
    return ![...this.#cuts].some(([a, b]) => parts(a, b) || parts(b, a));
  }

  reachOf = (name) => this.awake().filter((other) => this.isLinked(name, other));

  /** The leader of the latest term, if it reaches a majority, with its voters. */
  group() {
    const sim = this.#sim;
    const [{ leader, raft } = {}] = this.awake()
      .map((name) => ({ leader: name, raft: sim.at(name).store.status().raft }))
      .filter((one) => one.raft?.role === 'leader')
      .sort((a, b) => b.raft.term - a.raft.term);
    if (leader === undefined) return undefined;
    const voters = raft.configuration.voters.map(({ id }) =>
      sim.names.find((name) => sim.at(name).id === id),
    );
    const present = this.reachOf(leader).filter((name) => voters.includes(name));
    return present.length * 2 > voters.length ? { leader, voters, present } : undefined;
  }

  /** Tries the loss of each member, zone and region. */
  survives({ leader, voters, present }) {
    const works = (rest) =>
      subsets(rest, Math.floor(voters.length / 2) + 1).some(
        (some) =>
          rest.includes(leader) || some.every((a) => some.every((b) => this.isLinked(a, b))),
      );
    const holds = (kind) =>
      this.#sim.names.every((lost) =>
        works(present.filter((name) => !this.around(kind, lost).includes(name))),
      );
    return ['region', 'zone', 'member'].find(holds) ?? 'nothing';
  }

  /** Whether no other choice among the running members would spread the votes better. */
  isSpread({ voters, present }) {
    const score = (names) => {
      const crowds = (kind) =>
        names.map((name) => this.around(kind, name).filter((one) => names.includes(one)).length);
      const outside = names.filter((name) => this.rankOf(name) === Infinity);
      const digits = [
        outside.length,
        ...['region', 'zone'].flatMap((kind) => crowds(kind).sort().reverse()),
      ];
      return digits.join('');
    };
    if (present.length < voters.length) return false;
    return subsets(this.awake(), voters.length).every((some) => score(some) >= score(voters));
  }

  rankOf(name) {
    const { region, home } = this.placeOf(name);
    const rank = home?.split(',').indexOf(region) ?? 0;
    return rank < 0 ? Infinity : rank;
  }

  #fault(text, undo) {
    this.note(text);
    return () => {
      this.note(`end of ${text}`);
      this.healedAtMs = this.changedAtMs;
      undo();
    };
  }
}

function subsets(items, count) {
  if (count === 0) return [[]];
  return items.flatMap((item, at) =>
    subsets(items.slice(at + 1), count - 1).map((rest) => [item, ...rest]),
  );
}
