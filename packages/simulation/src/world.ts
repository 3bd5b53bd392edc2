import { type ProtocolCore, type Rng, seededRng } from '@konsul/runtime';
import type { DiskImage } from './disk-image.js';
import { type Timeline, timelineOf } from './explain/timeline.js';
import { nodeFiles } from './files/node-files.js';
import { allowInterruptions } from './interruptible-nodes.js';
import type { MemoryNetwork } from './memory-network.js';
import type { LinkScope, Undo } from './network-faults.js';
import type { LinkOptions } from './network-link.js';
import { Interception } from './node-apis/interception.js';
import { nextTurn } from './node-apis/real-turns.js';
import type { ProgramOptions, SimulatedProgram } from './programs/program.js';
import { Programs } from './programs/programs.js';
import { RealWork } from './real-work.js';
import { type CreateCore, createSimulatedCore, type SimulatedCore } from './simulated-core.js';
import { SimulatedDns } from './simulated-dns.js';
import type { Boot, NodeOptions, ResolvingHost } from './simulated-node.js';
import { refuseOption, requireOption } from './simulation-error.js';
import { checksum, Trace } from './trace.js';
import { VirtualClock } from './virtual-clock.js';
import type { VirtualDisk } from './virtual-disk.js';
import { instantAfter, requireCrash, requireJump } from './world-checks.js';
import { WorldGuards } from './world-guards.js';
import { WorldLinks } from './world-links.js';
import { createWorldNetwork } from './world-network.js';
import { type CrashOptions, WorldNode } from './world-node.js';
import { WorldNodes } from './world-nodes.js';
import { checkWorldOptions, type WorldOptions } from './world-options.js';
import { WorldRunner } from './world-runner.js';
import { WorldVerdict } from './world-verdict.js';

/**
 * Checks an invariant after every event. It must throw at once when the invariant is broken; returning
 * `false` fails too, but without a reason.
 */
export type Checker = (world: World) => void;

const DEFAULT_COMPLETE_WITHIN_MS = 60_000;
const NODE_NAME = /^[^\s|>/*]+$/;

/**
 * Nodes, a network and disks on virtual time. The same seed and the same calls give
 * the same run, byte for byte.
 *
 * `run`, `runFor` and `runUntil` are synchronous, for cores. Their `Async` forms and `complete` let all promise
 * callbacks finish between two events, for nodes that use promises.
 */
export class World {
  readonly seed: number;
  readonly clock: VirtualClock;
  readonly network: MemoryNetwork;
  readonly dns: SimulatedDns = new SimulatedDns((name) => this.#nodes.runningAt(name));
  readonly trace: Trace;
  readonly #options: WorldOptions;
  readonly #nodes = new WorldNodes();
  readonly #links: WorldLinks;
  readonly #realWork = new RealWork();
  readonly #guards: WorldGuards;
  readonly #interception: Interception | undefined;
  readonly #programs: Programs | undefined;
  readonly #runner: WorldRunner<World>;
  readonly #timeline: Timeline;
  readonly #where = (): string => `seed ${this.seed} at ${this.clock.nowMs().toFixed(3)} ms`;
  readonly #verdict: WorldVerdict<World>;

  /** @throws SimulationError `OPTION_INVALID`. */
  constructor(options: WorldOptions) {
    checkWorldOptions(options);
    this.#options = options;
    this.seed = options.seed;
    this.trace = new Trace(options.trace);
    this.#timeline = timelineOf(this.trace);
    this.#verdict = new WorldVerdict(this.trace, this.#where);
    this.#guards = new WorldGuards(options, (error) =>
      this.#verdict.fail('NODE_FAULT', 'an event used the real machine', error),
    );
    const { shufflesTies = true, wallStartMs } = options;
    this.clock = new VirtualClock({
      ...(shufflesTies ? { tieRng: this.rng('ties') } : {}),
      ...(wallStartMs === undefined ? {} : { wallStartMs }),
    });
    const { nameOfAddress } = this.#nodes;
    this.network = createWorldNetwork(this, options, nameOfAddress);
    this.#links = new WorldLinks({
      network: this.network,
      addressOf: (name) => this.addressOf(name),
      nameOfAddress,
      note: (text) => this.note('world', text),
      timeline: this.#timeline,
    });
    if (options.interceptsNodeApis) {
      this.#interception = new Interception(this.#nodes, this.dns);
      this.#programs = new Programs(this.#nodes);
    }
    this.#runner = new WorldRunner<World>({
      subject: this,
      clock: this.clock,
      guards: this.#guards,
      verdict: this.#verdict,
      realWork: this.#realWork,
      interception: this.#interception,
      programs: this.#programs,
      where: this.#where,
    });
  }

  /** Creates a random generator for `concern` from the seed, independent of all other ones. */
  rng(concern: string): Rng {
    return seededRng(checksum(`${this.seed}/${concern}`));
  }

  /**
   * Adds a node and starts it. `boot` runs before this method returns, so it cannot look up
   * nodes that are added later.
   *
   * @param name - a text without spaces and without the separators of fault plans: `| > / *`.
   * @throws SimulationError `NODE_EXISTS` when the name or the address is taken, `OPTION_INVALID`.
   */
  addNode(name: string, boot: Boot<ResolvingHost>, options: NodeOptions = {}): void {
    requireOption('a string without spaces and | > / *', ['name', name], NODE_NAME.test(name));
    requireOption('a function', ['boot', boot], typeof boot === 'function');
    const address = this.#nodes.addressForNew(name, options.address);
    const node = new WorldNode({
      name,
      address,
      boot: this.#interception?.wrap(boot) ?? boot,
      clockOptions: options,
      diskImage: options.diskImage,
      files: nodeFiles(options, this.#options),
      diskOptions: this.#options.disk ?? {},
      clock: this.clock,
      network: this.network,
      realWork: this.#realWork,
      resolve: (host) => this.dns.resolve(host, name),
      rng: (concern) => this.rng(`node/${name}/${concern}`),
      trace: (text) => this.note(name, text),
      timeline: this.#timeline,
      fail: (error) => this.#verdict.fail('NODE_FAULT', `node ${name} threw`, error),
    });
    this.#nodes.add(name, node);
    this.#guards.run(() => node.start());
  }

  /**
   * Adds a node that runs a JavaScript or TypeScript file as `node file` would, with modules, globals
   * and a `process` of its own at each start. It needs `interceptsNodeApis`.
   *
   * @param file - a `file:` URL, or a path from the working directory.
   * @throws SimulationError as `addNode`.
   */
  addProgram(name: string, file: string | URL, options: ProgramOptions = {}): SimulatedProgram {
    const programs = this.#programs ?? refuseOption('addProgram needs interceptsNodeApis: true');
    const program = programs.add(name, file, options, (boot) => this.addNode(name, boot, options));
    allowInterruptions(this, name, this.#nodes.get(name));
    return program;
  }

  /** Adds a node that runs one core with the production driver. */
  addCore<Input, Effect, Core extends ProtocolCore<Input, Effect> = ProtocolCore<Input, Effect>>(
    name: string,
    create: CreateCore<Input, Effect, Core>,
    options: NodeOptions = {},
  ): SimulatedCore<Input, Core> {
    const { boot, handle } = createSimulatedCore(create);
    this.addNode(name, boot, options);
    return handle;
  }

  /** The names of all nodes, in the order in which they were added. */
  nodeNames(): string[] {
    return this.#nodes.names();
  }

  /** Whether a node is running; a paused node counts as running. */
  isRunning(name: string): boolean {
    return this.#nodes.get(name).isRunning;
  }

  /** Whether a node is down because its program has exited with 0. */
  hasFinished(name: string): boolean {
    return this.#nodes.get(name).hasFinished;
  }

  addressOf(name: string): string {
    return this.#nodes.get(name).address;
  }

  /** A node's disk, to inject faults or to read its content. */
  disk(name: string): VirtualDisk {
    return this.#nodes.get(name).disk;
  }

  /** Suspends a node's process while time goes on. Has no effect when the node is down or paused. */
  pause(name: string): void {
    this.#nodes.get(name).pause();
  }

  /** Resumes a node if it is paused. Its overdue timers run before its waiting messages arrive. */
  resume(name: string): void {
    this.#nodes.get(name).resume();
  }

  /**
   * Ends a node's process without warning. Has no effect when the node is down, except that a
   * power failure still reaches the disk after an exit or a kill.
   */
  crash(name: string, options: CrashOptions = {}): void {
    requireCrash(options);
    const { type = 'power' } = options;
    if (type === 'power') this.#nodes.get(name).cutPower();
    else this.#nodes.get(name).crash(type);
  }

  /** Starts a node that is down, with its former disk. Has no effect when the node is running. */
  restart(name: string): void {
    this.#guards.run(() => this.#nodes.get(name).start());
  }

  /**
   * Cuts a node's power and gives it another address for its next `restart`; by default one that was
   * never used. Nothing answers at the old address until another node moves there.
   *
   * @throws SimulationError `NODE_EXISTS` when another node has the address.
   */
  move(name: string, address?: string): void {
    this.#nodes.move(name, address);
    this.#links.followAddresses();
  }

  /** Cuts a node's power and gives it an empty disk for its next `restart`. */
  loseDisk(name: string): void {
    this.#nodes.get(name).loseDisk();
  }

  /** Cuts a node's power and gives it a saved disk, its own or another's, for its next `restart`. */
  restoreDisk(name: string, image: DiskImage): void {
    requireOption('the result of save() of a disk', ['image', image], image !== undefined);
    this.#nodes.get(name).restoreDisk(image);
  }

  /** Makes a node's monotonic clock run faster or slower; 1 is the normal speed. */
  setClockRate(name: string, rate: number): void {
    this.#nodes.get(name).setClockRate(rate);
  }

  /** Moves a node's wall clock forward or back. */
  jumpWall(name: string, byMs: number): void {
    requireJump(byMs);
    this.#nodes.get(name).jumpWall(byMs);
  }

  /** Cuts nodes in different groups off from each other. Nodes in no group reach all nodes. */
  partition(groups: readonly (readonly string[])[]): Undo {
    return this.#links.partition(groups);
  }

  /** Cuts one direction: nothing gets from the first nodes to the second. */
  block(from: readonly string[], to: readonly string[]): Undo {
    return this.#links.block(from, to);
  }

  /** Like `block`, but open streams still flow the other way: requests arrive, and answers do not. */
  mute(from: readonly string[], to: readonly string[]): Undo {
    return this.#links.mute(from, to);
  }

  /** Changes the links between nodes. A side that is left out means all nodes. */
  degrade(link: LinkOptions, scope: LinkScope = {}): Undo {
    return this.#links.degrade(link, scope);
  }

  /** Runs a checker after every event from now on. @throws SimulationError `OPTION_INVALID`. */
  check(name: string, check: Checker): void {
    requireOption('a function', [`checker ${name}`, check], typeof check === 'function');
    this.#verdict.addChecker(name, check);
  }

  /** Records a line in the trace. */
  note(who: string, text: string): void {
    const line = `${this.clock.nowMs().toFixed(3)} ${who}: ${text}`;
    this.trace.add(line);
    this.#timeline.onLine?.(line);
  }

  /** A hash of the whole trace so far. Compare it to check that two runs were identical. */
  traceHash(): string {
    return this.trace.hash();
  }

  /**
   * Runs all events up to and at an instant, without letting promise callbacks run between them.
   *
   * @param untilMs - an instant of the world's clock, which begins at 0. `runFor` takes a duration.
   * @throws SimulationError `NODE_FAULT`, `INVARIANT_VIOLATED` or `LIVELOCK`, with the seed; `OPTION_INVALID`
   * for an instant that has passed.
   */
  run(untilMs: number): void {
    this.#runner.run(untilMs);
  }

  /** Like `run`, for a duration from now. */
  runFor(durationMs: number): void {
    this.run(instantAfter(durationMs, this.clock.nowMs()));
  }

  /**
   * Runs until the predicate returns true.
   *
   * @param withinMs - the longest time from now; `Infinity` runs as long as there are events.
   * @returns whether the predicate became true.
   * @throws SimulationError as `run`; also `INVARIANT_VIOLATED` when the predicate returns a promise.
   */
  runUntil(predicate: () => boolean, withinMs: number): boolean {
    return this.#runner.runUntil(predicate, withinMs);
  }

  /** Like `run`, but lets all promise callbacks finish between two events. */
  runAsync(untilMs: number): Promise<void> {
    return this.#runner.runAsync(untilMs);
  }

  /** Like `runAsync`, for a duration from now. */
  async runForAsync(durationMs: number): Promise<void> {
    await this.runAsync(instantAfter(durationMs, this.clock.nowMs()));
  }

  /** Like `runUntil`, but lets all promise callbacks finish between two events. */
  runUntilAsync(predicate: () => boolean, withinMs: number): Promise<boolean> {
    return this.#runner.runUntilAsync(predicate, withinMs);
  }

  /**
   * Runs until a promise settles, and returns its value or throws its error.
   *
   * @throws SimulationError `PROMISE_STUCK` when the promise does not settle within the given virtual time,
   * which is a minute by default.
   */
  complete<T>(promise: Promise<T>, withinMs: number = DEFAULT_COMPLETE_WITHIN_MS): Promise<T> {
    return this.#runner.complete(promise, withinMs);
  }

  /** Runs all promise callbacks that are ready, and any further ones that they make ready. */
  settle(): Promise<void> {
    return this.#runner.settle();
  }

  /** Calls `work` as code of a running node, so that `interceptsNodeApis` applies to it. */
  runIn<Value>(name: string, work: () => Value): Value {
    requireOption('a running node', ['name', name], this.isRunning(name));
    return this.#interception === undefined ? work() : this.#interception.runIn(name, work);
  }

  /** Crashes all nodes. Closing the last world with `interceptsNodeApis` restores the globals. */
  async close(): Promise<void> {
    this.#timeline.close();
    // The disk of a program that has ended stays as it is, so that the test can read it.
    for (const name of this.nodeNames()) if (this.isRunning(name)) this.crash(name);
    await nextTurn();
    await this.#interception?.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}
