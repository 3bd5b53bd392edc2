const TOKENS = 'features/access/acl/server/token-changes';
const LAST_KNOWN = 'surfaces/dns/last-known';

export const remoteMistakes = [
  {
    name: 'the small frames of a burst never wait',
    file: '../../rpc/src/core/transfer/piece-sender.ts',
    text: 'if (this.#mayPass(nowMs, wallMs)) return',
    replacement: 'return',
    breaks: 'a busy link',
  },
  {
    name: 'a secondary that lags accepts deleted tokens',
    file: `${TOKENS}/token-overlay.ts`,
    text: 'head.fingerprint !== fingerprintOfToken(token)',
    replacement: 'false',
    breaks: 'a deleted token stops within 10 s',
  },
  {
    name: 'a secondary that lags does not add new tokens',
    file: `${TOKENS}/token-overlay.ts`,
    text: 'if (isNew) resolved.addTo(transaction);',
    replacement: '',
    breaks: 'no valid token is refused',
  },
  {
    name: 'a secondary that lags keeps refusing a token whose deletion was undone',
    file: `${TOKENS}/token-overlay.ts`,
    text: 'this.#heads.set(key, { fingerprint, asOf });',
    replacement:
      "if (this.#heads.get(key)?.fingerprint !== '') this.#heads.set(key, { fingerprint, asOf });",
    breaks: 'no valid token is refused, after an undone deletion',
  },
  {
    name: 'old answers need no use_cache',
    file: `${LAST_KNOWN}/rules.ts`,
    text: 'useCache && allowStale',
    replacement: 'allowStale',
    breaks: 'no agent without the key serves an old answer',
  },
  {
    name: 'old answers do not outlast a crash',
    file: `${LAST_KNOWN}/result-keeper.ts`,
    text: 'this.#store.saveIfDue();',
    replacement: '',
    breaks: 'a name in use resolves through an outage',
  },
  {
    name: 'old answers keep their place on the disk after a removal',
    file: `${LAST_KNOWN}/result-store.ts`,
    text: 'if (removal(this.#saved)) this.#write();',
    replacement: 'removal(this.#saved);',
    breaks: 'nothing old is served after',
  },
  {
    name: 'old answers have the TTL of ordinary ones',
    file: 'surfaces/dns/response.ts',
    text: '({ ...record, ttlSeconds: STALE_TTL_SECONDS })',
    replacement: 'record',
    breaks: 'an old answer has a short TTL',
  },
  {
    name: 'old answers are not marked',
    file: 'surfaces/dns/resolver.ts',
    text: 'asStale(response, ageMs)',
    replacement: 'response',
    breaks: 'an old answer has the extended error',
  },
].map((mistake) => ({ ...mistake, shape: 'remote' }));
