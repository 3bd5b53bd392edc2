import { option } from '@konsul/runtime/internal';
import { checkArgument, SimulationError } from './simulation-error.js';
import { defaultAddress } from './world-network.js';
import type { WorldNode } from './world-node.js';

/** The index of 10.128.0.1. Nodes that move get addresses from there on, apart from new nodes. */
const MOVED_INDEX_MIN = 128 * 256 * 254;

/** The nodes of a world, by name and by address. No two nodes have the same of either. */
export class WorldNodes {
  readonly #nodes = new Map<string, WorldNode>();
  readonly #nameOfAddress = new Map<string, string>();
  #movedCount = 0;

  /** Stays current when nodes are added or move. */
  get nameOfAddress(): ReadonlyMap<string, string> {
    return this.#nameOfAddress;
  }

  names(): string[] {
    return [...this.#nodes.keys()];
  }

  /** @throws SimulationError `NODE_UNKNOWN`. */
  get(name: string): WorldNode {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new SimulationError('NODE_UNKNOWN', `there is no node ${name}`);
    return node;
  }

  /** The address of a node; undefined unless it exists and is running. */
  runningAt(name: string): string | undefined {
    const node = this.#nodes.get(name);
    return node?.isRunning === true ? node.address : undefined;
  }

  /** @throws SimulationError `NODE_EXISTS` when the name or the address is taken. */
  addressForNew(name: string, address: string = defaultAddress(this.#nodes.size)): string {
    if (this.#nodes.has(name) || this.#nameOfAddress.has(address)) {
      throw new SimulationError('NODE_EXISTS', `there is already a node ${name} or ${address}`);
    }
    return address;
  }

  add(name: string, node: WorldNode): void {
    this.#nodes.set(name, node);
    this.#nameOfAddress.set(node.address, name);
  }

  /** @throws SimulationError `NODE_UNKNOWN`, `NODE_EXISTS` or `OPTION_INVALID`. */
  move(name: string, address: string = this.#unusedAddress()): void {
    const node = this.get(name);
    checkArgument('address', address, option.text);
    const holder = this.#nameOfAddress.get(address) ?? name;
    if (holder !== name) {
      throw new SimulationError('NODE_EXISTS', `${holder} has ${address}; move it away first`);
    }
    this.#nameOfAddress.delete(node.address);
    node.move(address);
    this.#nameOfAddress.set(address, name);
  }

  #unusedAddress(): string {
    for (;;) {
      const address = defaultAddress(MOVED_INDEX_MIN + this.#movedCount);
      this.#movedCount += 1;
      if (!this.#nameOfAddress.has(address)) return address;
    }
  }
}
