import { isNoSpace, type Logger, writeFileAtomically } from '@konsul/runtime/internal';
import type { AclTokenSettings } from '../config/access-settings.js';
import type { AgentConfig } from '../config/agent-config.js';
import type { DataDirectory } from '../config/data-directory.js';
import type { GivenTokens } from '../config/own-tokens.js';
import type { AgentTokenName, AgentTokens } from '../features/operations/agent/local-agent.js';
import { RequestError } from '../request/request-error.js';
import type { LiveConfig } from './live-config.js';

const FILE = 'acl-tokens.json';

/**
 * The names of each token in the stored file. The first name is used for writing, and all are
 * accepted when reading. Source: Consul.
 */
const fileNames: Readonly<Record<AgentTokenName, readonly [string, ...string[]]>> = {
  agent: ['agent'],
  agentRecovery: ['agent_recovery', 'agent_master'],
  default: ['default'],
  dns: ['dns'],
  replication: ['replication'],
  configFileServiceRegistration: ['config_file_service_registration'],
};
const names = Object.keys(fileNames) as AgentTokenName[];

type SetTokens = Readonly<Partial<Record<AgentTokenName, string>>>;

export interface PersistedTokensOptions {
  readonly config: LiveConfig;
  readonly logger: Logger;
  /**
   * The data directory, if the agent has one. Tokens are stored there if
   * `acl.enable_token_persistence` is on; otherwise they are lost when the process ends.
   */
  readonly dataDirectory: Pick<DataDirectory, 'path' | 'disk' | 'writes'> | undefined;
  /** The tokens of the agent's enrolment, which count where no other is set. */
  readonly given?: () => GivenTokens | undefined;
}

/**
 * The agent's own tokens that were set over the API. Each takes precedence over the configured
 * token until the agent stops or the configured token is changed. If the tokens are stored on disk,
 * they always take precedence.
 */
export class PersistedTokens implements AgentTokens {
  readonly #options: PersistedTokensOptions;
  #set: SetTokens = {};
  #writing: Promise<void> = Promise.resolve();
  #onChanged: (name: AgentTokenName) => void = () => undefined;

  constructor(options: PersistedTokensOptions) {
    this.#options = options;
  }

  /** Loads the tokens that were set before a restart. */
  async load(): Promise<void> {
    const { config, logger, dataDirectory } = this.#options;
    if (this.#options.given?.() !== undefined) config.take(this.#withTokens(config.view));
    if (dataDirectory === undefined || !config.view.acl.enableTokenPersistence) return;
    const { path, disk } = dataDirectory;
    try {
      if (!(await disk.list(path)).includes(FILE)) return;
      this.#set = readTokens(await disk.readFile(`${path}/${FILE}`));
    } catch {
      // Do not log the parser's message: it may contain a part of a token.
      logger.error('tokens that the API has set cannot be read; the configured ones are used', {
        file: `${path}/${FILE}`,
      });
    }
    config.take(this.over(config.view));
  }

  /** Calls `listener` after each change of a token. */
  onChanged(listener: (name: AgentTokenName) => void): void {
    this.#onChanged = listener;
  }

  async set(name: AgentTokenName, secret: string): Promise<void> {
    const { config } = this.#options;
    this.#set = { ...this.#set, [name]: secret };
    config.take(this.#withTokens(config.view));
    this.#onChanged(name);
    try {
      await this.#save();
    } catch (error) {
      if (isNoSpace(error))
        this.#options.dataDirectory?.writes?.repeat(FILE, error, () => this.#save());
      const reason = error instanceof Error ? error.message : String(error);
      const detail = `in force, but will be lost at a restart: ${reason}`;
      throw new RequestError('INTERNAL', detail, { cause: error });
    }
  }

  /**
   * Returns the configuration with the tokens that were set over the API in place of the configured
   * ones. If `next` changes a configured token and tokens are not stored on disk, the API's token
   * of that name is forgotten instead.
   */
  over(next: AgentConfig): AgentConfig {
    const { config, logger } = this.#options;
    const former = config.view.settings.acl.tokens;
    const given = next.settings.acl.tokens;
    const kept = names.filter((name) => {
      if (this.#set[name] === undefined) return false;
      if (next.acl.enableTokenPersistence) return true;
      return given[name] === former[name];
    });
    for (const name of kept) {
      if (!given[name] || given[name] === this.#set[name]) continue;
      logger.warn('a token that was set through the API overrides the configured one', {
        token: name,
      });
    }
    this.#set = Object.fromEntries(kept.map((name) => [name, this.#set[name]]));
    return this.#withTokens(next);
  }

  #withTokens(config: AgentConfig): AgentConfig {
    const given = this.#options.given?.();
    if (given === undefined) return withTokens(config, this.#set);
    const { agent, dns } = { ...config.settings.acl.tokens, ...this.#set };
    return withTokens(config, { ...this.#set, agent: agent || given.agent, dns: dns || given.dns });
  }

  async #save(): Promise<void> {
    const { config, dataDirectory } = this.#options;
    if (dataDirectory === undefined || !config.view.acl.enableTokenPersistence) return;
    const { path, disk } = dataDirectory;
    // Write one change after the other. Each write stores the tokens that are set when it begins.
    this.#writing = this.#writing
      .catch(() => undefined)
      .then(() =>
        writeFileAtomically(disk, path, FILE, writeTokens(this.#set), { isSecret: true }),
      );
    await this.#writing;
  }
}

function withTokens(config: AgentConfig, set: SetTokens): AgentConfig {
  const tokens: AclTokenSettings = { ...config.acl.tokens, ...set };
  return { ...config, acl: { ...config.acl, tokens } };
}

function writeTokens(set: SetTokens): Uint8Array {
  // Leave out emptied tokens, so that after a restart the configured token is used.
  const kept = names.flatMap((name) => (set[name] ? [[fileNames[name][0], set[name]]] : []));
  return new TextEncoder().encode(`${JSON.stringify(Object.fromEntries(kept), undefined, 2)}\n`);
}

function readTokens(bytes: Uint8Array): SetTokens {
  const found = JSON.parse(new TextDecoder().decode(bytes)) as Readonly<Record<string, unknown>>;
  const given = names.flatMap((name) => {
    const secret = fileNames[name].map((key) => found[key]).find((value) => value !== undefined);
    return typeof secret === 'string' && secret !== '' ? [[name, secret]] : [];
  });
  return Object.fromEntries(given);
}
