import { createPrivateKey, createPublicKey, sign } from 'node:crypto';
import { type Call, isDone, jsonOf, outcomeOf } from '../call.js';
import { PRESENT_OR_LISTED } from '../checks/promises.js';
import type { Violation, Workload, WorkloadContext } from '../workload.js';

/** A fixed Ed25519 key, whose signatures are the same in every run. */
const KEY = createPrivateKey({
  key: Buffer.from(`302e020100300506032b657004220420${'07'.repeat(32)}`, 'hex'),
  format: 'der',
  type: 'pkcs8',
});
const METHOD = {
  Name: 'ci',
  Type: 'jwt',
  TokenLocality: 'global',
  Config: {
    JWTValidationPubKeys: [createPublicKey(KEY).export({ type: 'spki', format: 'pem' })],
    JWTSupportedAlgs: ['EdDSA'],
    BoundAudiences: ['konsul'],
  },
};

/** Jobs log in at the first primary, with a method that promises global tokens. */
export const logins: Workload = {
  name: 'logins',
  async run(context) {
    const client = context.client('job', context.datacenters[0]);
    await client.put('/v1/acl/auth-method', METHOD);
    const rule = { AuthMethod: METHOD.Name, BindType: 'service', BindName: 'job' };
    await client.put('/v1/acl/binding-rule', rule);
    const calls: Promise<Call>[] = [];
    const logIn = (): void => {
      const body = { AuthMethod: METHOD.Name, BearerToken: proofOf(context) };
      calls.push(client.call('POST', '/v1/acl/login', { body, token: '' }));
    };
    for (; !context.isOver(); await context.sleep(500, 2000)) logIn();
    await context.recovered;
    logIn();
    const all = await Promise.all(calls);
    for (const call of all) context.count(`logins ${outcomeOf(call)}`);
    return async () => (await Promise.all(all.map((call) => checkLogin(context, call)))).flat();
  },
};

function proofOf({ federation }: WorkloadContext): string {
  const iat = Math.floor(federation.world.clock.wallMs() / 1000);
  const signed = [{ alg: 'EdDSA' }, { iat: iat - 60, exp: iat + 3600, aud: 'konsul' }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${signed}.${sign(null, Buffer.from(signed), KEY).toString('base64url')}`;
}

async function checkLogin(context: WorkloadContext, call: Call): Promise<readonly Violation[]> {
  const token = jsonOf<{ Local: boolean; SecretID: string }>(call);
  if (token === undefined) return [];
  if (token.Local) {
    const promise = 'a login gets the token that its method says, or fails';
    return [{ promise, detail: 'it got a local one', calls: [call] }];
  }
  if (context.timeline.mayBeUndone(call)) return [];
  const read = await context.client('job').get('/v1/acl/token/self', { token: token.SecretID });
  const detail = `the token of a login is unknown in ${read.datacenter}`;
  return isDone(read) ? [] : [{ promise: PRESENT_OR_LISTED, detail, calls: [call, read] }];
}
