#!/usr/bin/env node
import { run } from './run.mjs';

await run('cluster/bin/konsul-cluster.mjs');
