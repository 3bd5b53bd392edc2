import type { ReadEndpoint } from '../../../request/endpoint.js';
import { flag, listCodec, messageCodec, text, texts } from '../../../store/message.js';
import { tablesIndex } from '../../../store/state.js';
import { isSame } from '../../../store/structural-equality.js';
import { isTenant } from '../../links/areas/trust.js';
import { anybody } from './access-rules.js';
import { nobody } from './authorizer.js';
import { rulesIndexOf, ruleTextsOf, watchRulesOf } from './caller-rules.js';
import { unlessDeleted } from './deleted-bootstrap.js';
import { tokensOf } from './lookup.js';
import { tokenTable } from './table.js';

/** Further datacenters in a request are ignored. */
const DATACENTER_COUNT_MAX = 1024;

/** The rules that a token has in each of some datacenters. */
export interface DatacenterRights {
  readonly datacenters: readonly string[];
  readonly rules: readonly string[];
  /** The default policy of the server that was asked. It does not know those of other datacenters. */
  readonly allowsByDefault: boolean;
}

export interface RemoteRightsRequest {
  /** Empty: callers without a token. */
  readonly secretId: string;
  /** The caller's datacenter. In all others, a local token counts as the anonymous one. */
  readonly own: string;
  readonly datacenters: readonly string[];
}

/**
 * The rights of a token in several datacenters, by this one's copy of the global data. Tenants are left
 * out, since they get no token of this datacenter. Any caller who knows the secret may ask.
 */
export const remoteRights: ReadEndpoint<RemoteRightsRequest, readonly DatacenterRights[]> = {
  name: 'ACL.RemoteRights',
  kind: 'read',
  rule: {
    authorise: anybody.authorise,
    show: (all, { defaultPolicy }) => ({
      value: all.map((one) => ({ ...one, allowsByDefault: defaultPolicy === 'allow' })),
      isTrimmed: false,
    }),
  },
  request: messageCodec<RemoteRightsRequest>({
    secretId: text(1),
    own: text(2),
    datacenters: texts(3),
  }),
  response: listCodec(
    messageCodec<DatacenterRights>({
      datacenters: texts(1),
      rules: texts(2),
      allowsByDefault: flag(3),
    }),
  ),
  read(state, { secretId, own, datacenters }, watch) {
    const tokens = tokensOf(state, watch);
    const here = unlessDeleted(tokens.bySecret(secretId || nobody.secretId)) ?? nobody;
    const abroad = here.isLocal ? (tokens.bySecret(nobody.secretId) ?? nobody) : here;
    for (const token of new Set([here, abroad])) watchRulesOf(state, token, watch);
    const value: (DatacenterRights & { datacenters: string[] })[] = [];
    for (const datacenter of datacenters.slice(0, DATACENTER_COUNT_MAX)) {
      if (isTenant(state, datacenter)) continue;
      const rules = ruleTextsOf(state, datacenter === own ? here : abroad, datacenter);
      const equal = value.find((one) => isSame(one.rules, rules));
      if (equal === undefined)
        value.push({ datacenters: [datacenter], rules, allowsByDefault: false });
      else equal.datacenters.push(datacenter);
    }
    // A deleted token leaves only the index of its table.
    const least = here === nobody ? tablesIndex(state, tokenTable) : 1;
    return {
      index: Math.max(least, rulesIndexOf(state, here), rulesIndexOf(state, abroad)),
      value,
    };
  },
};
