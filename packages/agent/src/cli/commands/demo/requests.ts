import type { DecodedPacket } from 'dns-packet';
import { formatAnswer, formatShortAnswer, lookUp } from './dns-lookup.js';
import type { CommandTarget, DemoStage } from './stage.js';

/**
 * Sends a request to the HTTP API of an agent, and shows it. Rejects if the agent refuses it.
 */
export async function send(
  stage: DemoStage,
  agent: CommandTarget,
  { method = 'PUT', path, body }: { method?: string; path: string; body?: string },
): Promise<void> {
  const node = stage.nodeOf(agent);
  const answer = await stage.http(node, path, { method, ...(body === undefined ? {} : { body }) });
  const data = body === undefined ? '' : `-d '${body}' `;
  const command = `curl -X ${method} ${data}${stage.httpAddressOf(node)}${path}`;
  stage.show(agent, command, answer.text);
  if (answer.status !== 200) throw new Error(`the agent refused it with status ${answer.status}`);
}

type Packet = Pick<DecodedPacket, 'answers'>;

interface Question {
  readonly name: string;
  readonly type: 'A' | 'SRV';
  readonly isWanted: (packet: Packet) => boolean;
  /** Whether to show only the data of the answers, as `dig +short` does. */
  readonly isShort?: boolean;
}

export function hasCount(count: number): (packet: Packet) => boolean {
  return ({ answers = [] }) => answers.length === count;
}

export function namesPort(...ports: number[]): (packet: Packet) => boolean {
  return (packet) => portsOf(packet).join() === ports.join();
}

export function portsOf({ answers }: Packet): readonly number[] {
  return (answers ?? []).map((record) => (record.type === 'SRV' ? record.data.port : 0));
}

/**
 * Sends a DNS query to an agent until the answer is the expected one or the time is up, and shows
 * the last answer. It may take several queries: any server may answer, and followers are some
 * milliseconds behind their leader.
 */
export async function dig(
  stage: DemoStage,
  agent: CommandTarget,
  { name, type, isWanted, isShort = false }: Question,
): Promise<DecodedPacket> {
  const { address, ports } = stage.cluster.places(stage.nodeOf(agent));
  const port = ports.dns;
  let packet = await lookUp({ address, port, name, type }, stage.clock);
  await stage.until(async () => {
    if (isWanted(packet)) return true;
    packet = await lookUp({ address, port, name, type }, stage.clock);
    return undefined;
  });
  const suffix = `${type === 'A' ? '' : ` ${type}`}${isShort ? ' +short' : ''}`;
  const answer = isShort ? formatShortAnswer(packet) : formatAnswer(packet);
  stage.show(agent, `dig @${address} -p ${port} ${name}${suffix}`, answer);
  return packet;
}
