import { createHash } from 'node:crypto';
import type { AgentConfig } from '../../../config/agent-config.js';
import { OUTAGE_CACHE_MS } from '../../../config/network-settings.js';
import { dnsTokenOf, foreignDnsTokenOf } from '../../../config/own-tokens.js';
import { rightsTtlMs } from '../../../features/access/acl/known-tokens.js';
import type { DnsInstance } from '../backend.js';
import { isUsable } from '../resolver.js';

/** The settings for last known answers. They follow reloads, and tokens that the API sets. */
export class KeepingRules {
  readonly #config: AgentConfig;
  readonly #salt: string;
  readonly #isRefused: () => boolean;
  #hashed: { readonly tokens: object; readonly binding: string } | undefined;

  /**
   * @param salt - makes the hash of one token differ between machines.
   * @param isRefused - whether the servers refuse this machine. Its calls then fail as in an outage.
   */
  constructor(config: AgentConfig, salt: string, isRefused: () => boolean = () => false) {
    this.#isRefused = isRefused;
    this.#config = config;
    this.#salt = salt;
  }

  get isOn(): boolean {
    const { useCache, allowStale } = this.#config.dns;
    return useCache && allowStale && !this.#isRefused();
  }

  get hasAccessControl(): boolean {
    return this.#config.acl.isEnabled === true;
  }

  get token(): string {
    return dnsTokenOf(this.#config);
  }

  /** The token that replaces the DNS token in another datacenter, if one was given for it. */
  tokenFor(datacenter: string): string | undefined {
    return foreignDnsTokenOf(this.#config, datacenter);
  }

  /** The hash of the tokens and settings that a result depends on. */
  get binding(): string {
    const { acl, dns, translateWanAddresses, segment } = this.#config;
    if (this.#hashed?.tokens === acl.tokens) return this.#hashed.binding;
    const foreign = Object.entries(acl.tokens.dnsByDatacenter ?? {}).sort();
    const settings = [this.hasAccessControl, dns.onlyPassing, translateWanAddresses, segment];
    const text = JSON.stringify([this.#salt, this.token, foreign, settings]);
    const binding = createHash('sha256').update(text).digest('base64url');
    this.#hashed = { tokens: acl.tokens, binding };
    return binding;
  }

  get ageMsMax(): number {
    return this.#config.dns.cacheMaxAgeMs || OUTAGE_CACHE_MS;
  }

  /** With the down policy `deny`, rights count only while the agent trusts a server's word on them. */
  get servedAgeMsMax(): number {
    if (!this.isOn) return -1;
    const { acl } = this.#config;
    const isDenying = this.hasAccessControl && acl.downPolicy === 'deny';
    return Math.min(this.ageMsMax, isDenying ? rightsTtlMs(acl) : Infinity);
  }

  /** A name that nobody asks for during this time is forgotten. */
  get idleMsMax(): number {
    return Math.max(OUTAGE_CACHE_MS, this.ageMsMax);
  }

  isUsable(instance: DnsInstance): boolean {
    return isUsable(instance, this.#config.dns);
  }
}
