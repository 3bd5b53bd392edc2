import type { Boot } from '../simulated-node.js';
import type { VirtualClock } from '../virtual-clock.js';
import type { WorldNode } from '../world-node.js';
import type { WorldNodes } from '../world-nodes.js';
import { Program, type ProgramOptions } from './program.js';
import { standardGlobals } from './program-global.js';

/** The programs of a world that intercepts Node's functions. Create it after the interception. */
export class Programs {
  readonly #globals = standardGlobals();
  readonly #programs: Program[] = [];
  readonly #nodes: WorldNodes;

  constructor(nodes: WorldNodes) {
    this.#nodes = nodes;
  }

  add(
    name: string,
    file: string | URL,
    options: ProgramOptions,
    addNode: (boot: Boot) => void,
  ): Program {
    const node = (): WorldNode => this.#nodes.get(name);
    const program = new Program(file, options, { globals: this.#globals, node });
    addNode(() => program.boot());
    this.#programs.push(program);
    return program;
  }

  /** Ends the programs that have nothing left to wait for, once the events of this instant are over. */
  endIdle(clock: VirtualClock): void {
    if (this.#programs.length === 0 || clock.nextEventMs() === clock.nowMs()) return;
    for (const program of this.#programs) program.endIfIdle();
  }
}
