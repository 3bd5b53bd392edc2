import { randomBytes } from 'node:crypto';
import { fromPino, fromPromClient, startCluster } from '@konsul/cluster';
import { pino } from 'pino';
import * as promClient from 'prom-client';

const register = new promClient.Registry();
const cluster = await startCluster({
  name: 'monitored',
  secret: randomBytes(32).toString('hex'),
  port: 0,
  logger: fromPino(pino()),
  metrics: fromPromClient(promClient, { register }),
});

const page = await register.metrics(); // serve this at /metrics
if (!page.includes('konsul_cluster_members 1')) throw new Error('the page must count the members');
await cluster.close();
