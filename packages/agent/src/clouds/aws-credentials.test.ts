import { expect, test } from 'vitest';
import { awsEndpoint } from './aws-credentials.js';

test.each([
  ['eu-central-1', 'amazonaws.com'],
  ['us-gov-west-1', 'amazonaws.com'],
  ['cn-north-1', 'amazonaws.com.cn'],
  ['eusc-de-east-1', 'amazonaws.eu'],
  ['us-isob-east-1', 'sc2s.sgov.gov'],
])('the region %s is in %s', (region, domain) => {
  expect(awsEndpoint({ env: {} } as never, 'ec2', region)).toBe(`https://ec2.${region}.${domain}`);
});
