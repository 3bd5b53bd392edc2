import type { ConfigHost } from '../config/config-host.js';
import { isConsulDirectory } from '../config/consul-directory.js';
import { RecordMaker, type RecordSettings } from '../features/data/catalog/local/record-maker.js';
import { reasonOf } from '../machine/persisted-files.js';
import {
  CONSUL_FILE_NAME,
  persistedCheckOf,
  persistedServiceOf,
  readConsulFile,
} from './consul-registrations.js';

/** Applies the rules of an agent's start to the services and checks in Consul's data directory. */
export function problemsInDirectory(
  directory: string,
  settings: RecordSettings,
  host: ConfigHost,
): readonly string[] {
  const maker = new RecordMaker(settings);
  const problems: string[] = [];
  try {
    const folders = host.list(directory);
    if (!isConsulDirectory(directory, { host, hasNodeId: true })) {
      problems.push(`${directory} is not a Consul data directory`);
    }
    for (const kind of ['service', 'check'] as const) {
      if (!folders.includes(`${kind}s`)) continue;
      const folder = `${directory}/${kind}s`;
      for (const name of host.list(folder).filter((one) => CONSUL_FILE_NAME.test(one))) {
        const path = `${folder}/${name}`;
        const found = refusalOf(kind, host.readBytes(path), maker);
        if (found === undefined) continue;
        const subject =
          found.id === undefined ? `a ${kind}` : `${kind} ${JSON.stringify(found.id)}`;
        const effect = found.isForeign ? 'would be left out' : 'would be critical';
        problems.push(
          `${path}: ${subject} ${effect}, since Konsul cannot use it: ${found.problem}`,
        );
      }
    }
  } catch (error) {
    problems.push(`Consul's data directory ${directory} cannot be read: ${reasonOf(error)}`);
  }
  return problems;
}

function refusalOf(
  kind: 'service' | 'check',
  bytes: Uint8Array,
  maker: RecordMaker,
): { id?: string | undefined; problem: string; isForeign?: boolean } | undefined {
  const read = readConsulFile(bytes, (file) => {
    if (kind === 'service') {
      const stored = persistedServiceOf(file);
      return { id: stored.service.id, made: maker.ofStoredService(stored) };
    }
    const stored = persistedCheckOf(file);
    return { id: stored.registration.id, made: maker.ofStoredCheck(stored) };
  });
  if ('problem' in read) return read;
  const { id, made } = read.content;
  return typeof made === 'string' ? { id, problem: made } : undefined;
}
