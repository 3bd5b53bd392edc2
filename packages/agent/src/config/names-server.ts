import { statSync } from 'node:fs';
import type { ConfigHost } from './config-host.js';
import { type ConfigText, listConfigFiles, parseConfigText, readConfigText } from './document.js';
import type { ConfigSources } from './load-config.js';
import { foldKey } from './schema/key-list.js';

/**
 * Whether files and flags make the agent a server. It reads only the key `server`, and so needs a
 * fraction of the time of `loadConfig`. False if a source is unreadable, or can be read only once.
 */
export async function namesServer(sources: ConfigSources, host: ConfigHost): Promise<boolean> {
  const { paths = [], hcl = [], format } = sources;
  const options = format === undefined ? { host } : { host, format };
  try {
    const files = paths.flatMap((path) => listConfigFiles(path, options));
    if (files.some((path) => statSync(path, { throwIfNoEntry: false })?.isFIFO())) return false;
    const flag = sources.flags?.get('server')?.at(-1);
    if (flag !== undefined) return flag === 'true';
    const texts = [
      ...files.map((path) => readConfigText(path, options)),
      ...hcl.map((text): ConfigText => ({ source: 'flag -hcl', text, format: 'hcl' })),
    ];
    const values = (await Promise.all(texts.map(parseConfigText)))
      .flatMap((document) => Object.entries(document))
      .filter(([key, value]) => foldKey(key) === 'server' && value !== null && value !== '');
    const last = values.at(-1)?.[1];
    // A block with WAN settings also makes a server.
    return typeof last === 'object' || String(last) === 'true';
  } catch {
    // `loadConfig` reports the reason.
    return false;
  }
}
