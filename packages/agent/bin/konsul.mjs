#!/usr/bin/env node
// The same program as konsul.cjs, for scripts and units that name this path.
import { createRequire } from 'node:module';

createRequire(import.meta.url)('./konsul.cjs');
