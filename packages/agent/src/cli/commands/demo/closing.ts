import { basename, relative } from 'node:path';
import { formatTable } from '@konsul/runtime/command-line';
import type { AgentChild } from './agent-child.js';

/** Lists the agents with their addresses. */
export function describeAgents(children: readonly AgentChild[]): string {
  const head = ['DC', 'Node', 'Address', 'HTTP', 'DNS', 'Server', 'Gossip', 'Pid'];
  const rows = children.map(({ node, place: { address, ports }, pid, end }) => [
    node.datacenter,
    node.name,
    address,
    String(ports.http),
    String(ports.dns),
    node.isServer ? String(ports.server) : '-',
    String(ports.gossip),
    end === undefined ? String(pid) : `(${end})`,
  ]);
  return formatTable([head, ...rows]);
}

/**
 * Returns the command that starts this program from a directory: the program's name if it is
 * installed, otherwise the path of its file.
 */
export function describeProgram(scriptPath: string, directory: string): string {
  if (scriptPath.endsWith('.mjs')) return `node ${relative(directory, scriptPath)}`;
  const name = basename(scriptPath);
  return scriptPath.includes('/node_modules/.bin/') ? `npx ${name}` : name;
}
