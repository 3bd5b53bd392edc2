// Generates src/wire/gen/*.js and .d.ts from every proto/*.proto of the package in which it is run.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';

const { name, konsul = {} } = JSON.parse(readFileSync('package.json', 'utf8'));
const output = 'src/wire/gen';
mkdirSync(output, { recursive: true });
for (const file of readdirSync('proto').filter((entry) => entry.endsWith('.proto'))) {
  const target = basename(file, '.proto');
  const result = spawnSync(
    'npx',
    [
      '--no-install',
      'pbjs',
      '-t',
      'static-module',
      '-w',
      'esm',
      '--dts',
      // Leave out everything that the wire layer does not call.
      ...['service', 'verify', 'convert', 'delimited', 'typeurl'].map((part) => `--no-${part}`),
      // Declare 64-bit fields as numbers. The module named by --dependency returns numbers, never a
      // Long.
      '--force-number',
      // All generated modules of a process share one registry of roots: give each file its own
      // root.
      '-r',
      `${name.replace(/\W+/g, '_')}_${target}`,
      // This module reads and writes 64-bit fields as numbers, and refuses unsafe ones.
      '--dependency',
      konsul.protobufDependency ?? '@konsul/rpc/protobuf',
      '-p',
      'proto',
      '-o',
      `${output}/${target}.js`,
      `proto/${file}`,
    ],
    { stdio: 'inherit' },
  );
  if (result.status !== 0) process.exit(result.status ?? 1);
  // Fix two imports in the generated code: a default export, which our modules do not have, and the
  // types of Long.
  rewrite(`${output}/${target}.js`, /^import \$protobuf from/m, 'import * as $protobuf from');
  rewrite(`${output}/${target}.d.ts`, /^import Long = require\("long"\);\n/m, '');
}

function rewrite(path, pattern, replacement) {
  const text = readFileSync(path, 'utf8');
  if (!pattern.test(text)) throw new Error(`${path}: nothing matches ${pattern}`);
  writeFileSync(path, text.replace(pattern, replacement));
}
