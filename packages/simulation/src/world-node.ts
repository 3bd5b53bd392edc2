import type { Rng } from '@konsul/runtime';
import type { ClockView, ClockViewOptions } from './clock-view.js';
import type { DiskImage } from './disk-image.js';
import type { VirtualDiskOptions } from './disk-state.js';
import { onLabelledEvent } from './explain/label-channel.js';
import type { BandKind, Timeline } from './explain/timeline.js';
import type { NodeFiles } from './files/node-files.js';
import type { MemoryNetwork } from './memory-network.js';
import type { Undo } from './network-faults.js';
import type { RealWork } from './real-work.js';
import { type Boot, createSimulatedNode, type ResolvingHost } from './simulated-node.js';
import type { VirtualClock } from './virtual-clock.js';
import { VirtualDisk } from './virtual-disk.js';
import { type WaitingCrash, WaitingCrashes } from './waiting-crashes.js';

/** The extent of a crash: the whole machine, or only the process. */
export type CrashType = 'power' | 'process';

export interface CrashOptions {
  /**
   * `power`: unsynced bytes may be lost, and peers get neither a close nor a reset. `process`: the
   * machine keeps everything that was written and closes the streams. Default `power`.
   */
  readonly type?: CrashType;
}

export interface WorldNodeOptions {
  readonly name: string;
  readonly address: string;
  readonly boot: Boot<ResolvingHost>;
  readonly clockOptions: ClockViewOptions;
  readonly diskOptions: Omit<VirtualDiskOptions, 'rng' | 'clock'>;
  readonly diskImage: DiskImage | undefined;
  readonly files: NodeFiles;
  readonly clock: VirtualClock;
  readonly network: MemoryNetwork;
  readonly realWork: RealWork;
  readonly resolve: (host: string) => readonly string[] | undefined;
  readonly rng: (concern: string) => Rng;
  readonly trace: (text: string) => void;
  readonly timeline: Timeline;
  readonly fail: (error: unknown) => void;
}

/** A node of a world over all its restarts. Each start has a new clock. */
export class WorldNode {
  address: string;
  disk: VirtualDisk;
  readonly waitingCrashes: WaitingCrashes = new WaitingCrashes();
  readonly #options: WorldNodeOptions;
  #view: ClockView | undefined;
  #isPaused = false;
  #incarnation = 0;
  #endBand: Undo | undefined;
  #exitCode: number | undefined;
  #lastEnd: CrashType | undefined;

  constructor(options: WorldNodeOptions) {
    this.#options = options;
    this.address = options.address;
    this.disk = this.#createDisk('disk', options.diskImage);
    for (const [path, data] of Object.entries(options.files.prepared))
      this.disk.writeFile(path, data);
  }

  get isRunning(): boolean {
    return this.#view !== undefined;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  get hasFinished(): boolean {
    return this.#exitCode === 0;
  }

  start(): void {
    if (this.#view !== undefined) return;
    this.#exitCode = undefined;
    const { name, boot, clock, clockOptions, network, resolve, rng } = this.#options;
    const { address } = this;
    const incarnation = this.#incarnation;
    this.#incarnation += 1;
    this.#options.trace(`start ${incarnation}`);
    this.#endBand?.();
    network.bringUp(address);
    const view = clock.view(clockOptions);
    this.#view = view;
    // Ignore an earlier process, whose promises may still be running.
    const isCurrent = (): boolean => this.#view === view;
    const fail = (error: unknown): void => {
      if (isCurrent()) this.#options.fail(error);
    };
    onLabelledEvent(view, (label) => {
      if (isCurrent()) this.#options.timeline.onLabel?.(name, label);
    });
    const node = createSimulatedNode({
      name,
      address,
      incarnation,
      clock: view,
      network,
      resolve,
      realWork: this.#options.realWork,
      rng: rng(`${incarnation}`),
      disk: this.disk.session(view, this.#options.trace),
      trace: (text) => {
        if (isCurrent()) this.#options.trace(text);
      },
      fail,
    });
    try {
      boot(node)?.catch(fail);
    } catch (error) {
      fail(error);
    }
  }

  /** @param call - the synchronous function of `node:fs` that the crash interrupts. */
  crash(type: CrashType, call?: string): void {
    if (this.#view === undefined) return;
    const where = call === undefined ? '' : ` in ${call}`;
    this.#options.trace(`crash ${type}${where}`);
    this.#beginBand('down', `${type === 'power' ? 'power failure' : 'process killed'}${where}`);
    // The bytes of this turn have not left yet, but a real kernel would have them, and send them after a kill.
    if (call !== undefined && type === 'process') this.#options.network.closeStreams(this.address);
    this.#end(type);
  }

  /** A power failure that also reaches a machine whose process has ended, with its unsynced files. */
  cutPower(): void {
    if (this.#view !== undefined) this.crash('power');
    else if (this.#lastEnd === 'process') {
      this.#options.trace('crash power');
      this.#beginBand('down', 'power failure');
      this.#end('power');
    }
  }

  /** Ends the process of a running node. Unlike after a crash, peers get all that it has written. */
  exit(code: number): void {
    this.#options.trace(`exit ${code}`);
    this.#beginBand(code === 0 ? 'finished' : 'down', `exit ${code}`);
    this.#exitCode = code;
    this.#options.network.closeStreams(this.address);
    this.#end('process');
  }

  #end(type: CrashType): void {
    this.#lastEnd = type;
    this.#view?.end();
    this.#view = undefined;
    this.#isPaused = false;
    const { network } = this.#options;
    const { address } = this;
    if (type === 'power') {
      network.takeDown(address);
      this.disk.crash();
    } else {
      network.killProcess(address);
      this.disk.killProcess();
    }
  }

  move(address: string): void {
    this.crash('power');
    this.#options.trace(`moves to ${address}`);
    // After the crash of a process alone, the machine would still answer at the old address.
    this.#options.network.takeDown(this.address);
    this.#options.network.takeDown(address);
    this.address = address;
  }

  loseDisk(): void {
    this.crash('power');
    this.#options.trace('loses its disk');
    this.disk = this.#createDisk(`disk/${this.#incarnation}`);
  }

  restoreDisk(image: DiskImage): void {
    const disk = this.#createDisk(`disk/${this.#incarnation}`, image);
    this.crash('power');
    this.#options.trace('gets a saved disk');
    this.disk = disk;
  }

  pause(): void {
    if (this.#view === undefined || this.#isPaused) return;
    this.#options.trace('pause');
    this.#beginBand('pause', 'paused');
    this.#isPaused = true;
    this.#view.hold();
    this.#options.network.hold(this.address);
  }

  resume(): void {
    if (this.#view === undefined || !this.#isPaused) return;
    this.#options.trace('resume');
    this.#endBand?.();
    this.#isPaused = false;
    // Release the network first, so that waiting messages are handled before the node's deferred
    // callbacks. The timers that became due run before both, as in Node.js after SIGCONT.
    this.#options.network.release(this.address);
    this.#view.release();
  }

  setClockRate(rate: number): void {
    if (this.#view === undefined) return;
    this.#options.trace(`clock rate ${rate}`);
    this.#view.setRate(rate);
  }

  jumpWall(byMs: number): void {
    if (this.#view === undefined) return;
    this.#options.trace(`wall clock jumps by ${byMs} ms`);
    this.#view.jumpWall(byMs);
  }

  #beginBand(kind: BandKind, label: string): void {
    this.#endBand?.();
    this.#endBand = this.#options.timeline.beginBand(kind, label, [this.#options.name]);
  }

  #createDisk(concern: string, image?: DiskImage): VirtualDisk {
    const {
      diskOptions,
      clock,
      rng,
      files: { cwd },
      trace,
    } = this.#options;
    const wallMs = (): number => (this.#view ?? clock).wallMs();
    const takeCrash = (): WaitingCrash | undefined => this.waitingCrashes.take(clock.nowMs());
    const owner = cwd === undefined ? undefined : { cwd, wallMs, trace, takeCrash };
    return new VirtualDisk({ ...diskOptions, rng: rng(concern), clock }, image, owner);
  }
}
