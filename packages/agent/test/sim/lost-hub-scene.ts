// A hub with declared spokes, the commands of `docs/guides/lost-hub.md`, and the promises of that page.
import { readFileSync } from 'node:fs';
import type * as api from '@konsul/client/api';
import { expect } from 'vitest';
import type { ApiAnswer } from '../../src/testing/http-caller.js';
import type { SecuredSites, Server } from './secured-sites.js';

const page = readFileSync(new URL('../../../../docs/guides/lost-hub.md', import.meta.url), 'utf8');

const PATIENCE_MS = 180_000;
const REQUEST_TIMEOUT_MS = 15_000;
/** Shorter than a message between datacenters takes, so that one look shows one moment. */
const LOOK_TIMEOUT_MS = 9;

/** Commands of the page, and the line above them. */
export interface Block {
  readonly where: string;
  readonly lines: readonly string[];
}

export function blocksOf(heading: string): readonly Block[] {
  const section = page.split(/^##+ /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  return [...section.matchAll(/(At .*):\n\n *```sh\n([^`]+)```/g)].map(
    ([, where = '', text = '']) => ({
      where,
      lines: text
        .trim()
        .split('\n')
        .map((line) => line.trim().replace(/^konsul /, '')),
    }),
  );
}

export class LostHubScene {
  readonly sites: SecuredSites;
  readonly spokes: readonly string[];
  /** The spokes that are down while the hub is lost and rebuilt: a tenth, and at least one. */
  readonly absent: readonly string[];
  /** The datacenters at which the operator has typed a command of the page. */
  readonly typedAt: Set<string> = new Set();
  /** Global keys that must survive: their writes were acknowledged, and a spoke has shown them. */
  readonly #keys: string[] = [];
  readonly #bootstrapToken: string;
  #lastAnswer = '';
  #writeCount = 0;

  constructor(sites: SecuredSites, spokes: readonly string[]) {
    this.sites = sites;
    this.spokes = spokes;
    this.absent = spokes.slice(-Math.ceil(spokes.length / 10));
    this.#bootstrapToken = sites.token;
  }

  get living(): readonly string[] {
    return this.spokes.filter((name) => !this.absent.includes(name));
  }

  /** Resolves to undefined unless the status is 200. */
  async ask(datacenter: string, line: string, body?: unknown): Promise<ApiAnswer | undefined> {
    const [method = '', path = ''] = line.split(' ');
    const answer = await this.sites
      .serverOf(datacenter)
      .request(method, `/v1/${path}`, { body, timeoutMs: REQUEST_TIMEOUT_MS })
      .catch(String);
    const isFailed = typeof answer === 'string';
    this.#lastAnswer = `${line} at ${datacenter}: ${isFailed ? answer : answer.text}`;
    return !isFailed && answer.status === 200 ? answer : undefined;
  }

  async until<Value>(goal: string, look: () => Promise<Value | false | undefined>): Promise<Value> {
    const { clock } = this.sites.world;
    for (const endMs = clock.nowMs() + PATIENCE_MS; clock.nowMs() < endMs;) {
      const value = await look();
      if (value) return value;
      await this.sites.sleep(1000);
    }
    return expect.fail(`waited in vain until ${goal}: ${this.#lastAnswer.slice(0, 2000)}`);
  }

  async statusAt(datacenter: string): Promise<api.FederationStatus | undefined> {
    return (await this.ask(datacenter, 'GET operator/federation'))?.json();
  }

  async causesAt(datacenter: string): Promise<readonly string[] | undefined> {
    const answer = await this.ask(datacenter, `GET internal/explain/${datacenter}`);
    return answer?.json<api.Explanation>().Causes.map(({ Cause }) => Cause);
  }

  async untilInSync(datacenters: readonly string[]): Promise<void> {
    for (const name of datacenters)
      await this.until(`${name} is in sync`, async () => {
        const { State = '', Members = [] } = (await this.statusAt(name)) ?? {};
        return (
          ['open', 'level'].includes(State) && datacenters.every((one) => Members.includes(one))
        );
      });
  }

  /** Runs a block where the page says. Each command must succeed at once, unless the page repeats it. */
  async type(block: Block | undefined, spoke = ''): Promise<void> {
    const { where, lines } = block ?? expect.fail('the page lacks a block');
    const datacenter =
      where === 'At each spoke' ? spoke : (/^At (?:the )?(\w+)/.exec(where)?.[1] ?? '');
    this.typedAt.add(datacenter);
    for (const line of lines) {
      const run = () => this.sites.terminal.run(this.sites.serverOf(datacenter), line);
      const goal = /, repeated until (.*)/.exec(where)?.[1];
      if (goal === undefined) {
        const { code, output } = await run();
        expect(code, output).toBe(0);
        continue;
      }
      await this.until(goal, async () => {
        const { code, output } = await run();
        this.#lastAnswer = output;
        if (code === 0 && this.#shows(output, goal)) return true;
        await this.sites.sleep(2000);
        return false;
      });
    }
  }

  async typeAll(blocks: readonly (Block | undefined)[]): Promise<void> {
    for (const block of blocks) await this.type(block);
  }

  /** Judges the output of a command by the page's words. */
  #shows(output: string, goal: string): boolean {
    const rowOf = (name: string): string =>
      new RegExp(`^${name}( .*)?$`, 'm').exec(output)?.[0] ?? '';
    const stateOf = (name: string): string => rowOf(name).split(/ +/)[2] ?? 'unreachable';
    switch (goal) {
      case 'the exit code is 0':
        return true;
      case 'it lists the standby':
        return rowOf('standby') !== '';
      case 'the hub is `level`':
        return stateOf('hub') === 'level';
      case 'the standby is `level`':
        return stateOf('standby') === 'level';
      case 'no running spoke is `unreachable`':
        return this.living.every((name) => stateOf(name) !== 'unreachable');
      case 'it waits for no running spoke': {
        const awaited = /waits for (.*), which/.exec(rowOf('hub'))?.[1]?.split(', ');
        return awaited?.every((name) => this.absent.includes(name)) === true;
      }
      default:
        return expect.fail(`no check for "${goal}"`);
    }
  }

  /** @returns whether a new global key was acknowledged, and the datacenter shows it. */
  async writeAt(datacenter: string): Promise<boolean> {
    this.#writeCount += 1;
    const key = `global/key-${this.#writeCount}`;
    if (!(await this.ask(datacenter, `PUT kv/${key}`))) return false;
    if (!(await this.ask(datacenter, `GET kv/${key}`))) return false;
    this.#keys.push(key);
    return true;
  }

  /** Gives the operator another management token, and deletes that of the security files. */
  async replaceBootstrapToken(): Promise<void> {
    const body = { Policies: [{ Name: 'global-management' }] };
    const created = await this.until('the hub takes a token', () =>
      this.ask('hub', 'PUT acl/token', body),
    );
    this.sites.token = created.json<api.AclToken>().SecretID ?? '';
    const old = await this.#readSelf(this.sites.serverOf('hub'));
    const id = old.json<api.AclToken>().AccessorID;
    expect(await this.ask('hub', `DELETE acl/token/${id}`), this.#lastAnswer).toBeDefined();
    await this.sites.sleep(1000);
  }

  /**
   * Runs `work` while users write at the living spokes, and at the hub whenever it runs.
   * No two datacenters may be open primaries at any look.
   */
  async underWrites(work: () => Promise<void>): Promise<void> {
    let isDone = false;
    const repeat = async (step: (count: number) => Promise<unknown>): Promise<void> => {
      for (let count = 0; !isDone; count += 1) {
        await step(count);
        await this.sites.sleep(1000);
      }
    };
    const { living, sites } = this;
    await Promise.all([
      work().finally(() => {
        isDone = true;
      }),
      repeat((count) => this.writeAt(living[count % living.length] ?? '')),
      repeat(async () => sites.running.includes('hub') && (await this.writeAt('hub'))),
      repeat(async () => expect((await this.#openPrimaries()).length).toBeLessThan(2)),
    ]);
  }

  /** Checks every running datacenter, after the last step of a way. */
  async expectRecovered(primary: string): Promise<void> {
    const { running, servers } = this.sites;
    await this.untilInSync(running);
    expect(await this.#openPrimaries()).toEqual([primary]);
    for (const name of running) expect(await this.writeAt(name), this.#lastAnswer).toBe(true);
    await this.sites.sleep(5000);
    for (const name of running) {
      const held = (await this.ask(name, 'GET kv/global/?keys'))?.json<string[]>() ?? [];
      expect(
        this.#keys.filter((key) => !held.includes(key)),
        `lost at ${name}`,
      ).toEqual([]);
    }
    for (const server of servers) expect((await this.#readSelf(server)).status).toBe(403);
  }

  #readSelf(server: Server): Promise<ApiAnswer> {
    return server.request('GET', '/v1/acl/token/self', { token: this.#bootstrapToken });
  }

  async #openPrimaries(): Promise<readonly string[]> {
    const looks = this.sites.running.map(async (name) => {
      const answer = await this.sites
        .serverOf(name)
        .request('GET', '/v1/operator/federation', { timeoutMs: LOOK_TIMEOUT_MS })
        .catch(() => undefined);
      const status = answer?.status === 200 ? answer.json<api.FederationStatus>() : undefined;
      return status?.Role === 'primary' && status.State === 'open' ? [name] : [];
    });
    return (await Promise.all(looks)).flat();
  }
}
