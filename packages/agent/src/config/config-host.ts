import { accessSync, constants, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, resolve } from 'node:path';
import { decodeText, isNoSpace, machineAddresses } from '@konsul/runtime/internal';

/** An address of this machine. */
export interface HostAddress {
  readonly interfaceName: string;
  readonly address: string;
  readonly isIpv6: boolean;
  /** The length of the network's prefix, such as 24. Absent if the system does not report it. */
  readonly prefixLength?: number;
}

/** The functions of the machine that are needed to read a configuration. Tests replace them. */
export interface ConfigHost {
  hostname(): string;
  /** An environment variable of this process. */
  variable?(name: string): string | undefined;
  /** Addresses of the interfaces. Loopback and those without a carrier are included only on request. */
  addresses(options?: {
    readonly hasLoopback: boolean;
    readonly includesIdle?: boolean;
  }): readonly HostAddress[];
  /** The interface with the default route; undefined when there is none or it is unknown. */
  defaultInterface?(): string | undefined;
  /** Addresses of a host name, each once. Rejects when the name is unknown. */
  lookup?(name: string): Promise<readonly string[]>;
  /** A whole file as text. @throws when it cannot be read. */
  readText(path: string): string;
  /** A whole file. @throws when it cannot be read. */
  readBytes(path: string): Uint8Array;
  /**
   * Whether users other than the owner and the group may read a file. Absent when that cannot be
   * determined.
   */
  isOpenToAll?(path: string): boolean;
  isDirectory(path: string): boolean;
  /** Names in a directory, sorted. */
  list(path: string): readonly string[];
  /**
   * Makes the directory if it is missing. @returns the reason why files cannot be written there;
   * undefined when they can, or if `mayBeFull` is set and only space is missing.
   */
  writeProblem(directory: string, options?: { readonly mayBeFull: boolean }): string | undefined;
}

/**
 * Makes a directory and its parents, one by one. Node's recursive `mkdir` loops forever in file
 * systems such as /proc, which answer every `mkdir` with "no such file or directory".
 */
function makeDirectory(directory: string): void {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() === true) return;
  const parent = dirname(resolve(directory));
  if (parent !== resolve(directory)) makeDirectory(parent);
  mkdirSync(directory, { mode: 0o750 });
}

/**
 * The interface with the default route in Linux' routing table. The first columns are interface,
 * destination and gateway.
 */
export function defaultInterfaceOf(routes: string): string | undefined {
  const row = routes.split('\n').find((line) => line.split(/\s+/)[1] === '00000000');
  return row?.split(/\s+/)[0];
}

/** The functions of the real machine. */
export const nodeConfigHost: ConfigHost = {
  hostname,
  variable: (name) => process.env[name],
  addresses: (options) =>
    machineAddresses(options).filter(({ isLoopback }) => options?.hasLoopback || !isLoopback),
  defaultInterface() {
    try {
      return defaultInterfaceOf(readFileSync('/proc/net/route', 'utf8'));
    } catch {
      return undefined;
    }
  },
  async lookup(name) {
    const { lookup } = await import('node:dns/promises');
    const found = await lookup(name, { all: true });
    return [...new Set(found.map(({ address }) => address))];
  },
  readText: (path) => decodeText(readFileSync(path)),
  readBytes: (path) => readFileSync(path),
  // Always false on Windows: it has a different permission model, and Node reports every file there
  // as readable by all.
  isOpenToAll: (path) =>
    process.platform !== 'win32' && (statSync(path).mode & constants.S_IROTH) !== 0,
  isDirectory: (path) => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true,
  list: (path) => readdirSync(path).sort(),
  writeProblem(directory, options) {
    try {
      makeDirectory(directory);
      accessSync(directory, constants.W_OK | constants.X_OK);
      return undefined;
    } catch (error) {
      if (options?.mayBeFull && isNoSpace(error)) return undefined;
      return error instanceof Error ? error.message : String(error);
    }
  },
};
