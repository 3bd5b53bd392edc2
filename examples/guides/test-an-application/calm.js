import { simulateFederation } from '@konsul/agent/testing';
import { redeem } from './vouchers.js';

const federation = await simulateFederation({ seed: 1, acl: false });
const shop = (datacenter) => ({
  fetch: federation.agent(datacenter).fetch,
  sleep: federation.sleep,
});

await federation.run(async () => {
  console.log('Ann in dc2:', await redeem(shop('dc2'), 'spring', 'ann'));
  console.log('Bob in dc3:', await redeem(shop('dc3'), 'spring', 'bob'));
});
