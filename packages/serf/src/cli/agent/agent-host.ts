import { spawn } from 'node:child_process';
import { readdir, readFile, stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { decodeText, machineAddresses } from '@konsul/runtime/internal';
import { replacePrivateFile } from './private-file.js';
import type { ScriptProcess, ScriptRequest } from './script-process.js';
import { startScript } from './script-process.js';

/** The parts of the machine that an agent uses; tests pass fakes. */
export interface AgentHost {
  /** Reads a text file. Rejects with code ENOENT when it is missing. */
  readonly readFile: (path: string) => Promise<string>;
  /** Replaces a JSON file that only its owner may read. */
  readonly writeFile: (path: string, text: string) => Promise<void>;
  /**
   * The names in a directory, sorted and without subdirectories; undefined when the path is a file.
   * Rejects when it is missing.
   */
  readonly list: (path: string) => Promise<readonly string[] | undefined>;
  readonly hostname: () => string;
  /** The addresses of a network interface; undefined when there is no interface with this name. */
  readonly interfaceAddresses: (name: string) => readonly string[] | undefined;
  readonly startScript: (request: ScriptRequest) => ScriptProcess;
}

/** This machine. */
export const machineHost: AgentHost = {
  readFile: async (path) => decodeText(await readFile(path)),
  writeFile: replacePrivateFile,
  async list(path) {
    if (!(await stat(path)).isDirectory()) return undefined;
    const entries = await readdir(path, { withFileTypes: true });
    return entries
      .filter((entry) => !entry.isDirectory())
      .map(({ name }) => name)
      .sort();
  },
  hostname,
  interfaceAddresses(name) {
    const all = machineAddresses({ includesIdle: true });
    const found = all.filter(({ interfaceName }) => interfaceName === name && name !== '');
    return found.length === 0 ? undefined : found.map(({ address }) => address);
  },
  startScript: (request) => startScript(spawn, request),
};
