/** A program that prints the same and ends with the same code on Node and in a world. */
export interface ProgramCase {
  /** The first one is the main file. */
  readonly files: Readonly<Record<string, string>>;
  readonly stdout: string;
  readonly exitCode?: number;
}

export const ARGS: readonly string[] = ['--port', '80'];
export const ENV: Readonly<Record<string, string>> = { COLOR: 'red' };

export const CASES: Readonly<Record<string, ProgramCase>> = {
  'arguments and environment': {
    files: {
      'main.js': `#!/usr/bin/env node
        const { values } = require('util').parseArgs({ options: { port: { type: 'string' } } });
        process.env.COUNT = 1;
        console.log(process.argv[1] === __filename, values.port, require('process').env.COLOR);
        console.log(typeof process.env.COUNT, process.env.HOME, process.send, String(process));`,
    },
    stdout: 'true 80 red\nstring undefined undefined [object process]\n',
  },
  'a global dispatcher serves the requests that have none': {
    files: {
      'main.js': `const refusing = (name) => ({ dispatch({ method }) { throw new Error(name + method); } });
        for (const version of [1, 2]) globalThis[Symbol.for('undici.globalDispatcher.' + version)] = refusing('global ');
        const url = 'http://127.0.0.1:4', print = ({ cause }) => console.log(cause.message);
        fetch(new Request(url, { dispatcher: refusing('own ') })).catch(print)
          .then(() => fetch(url, new Request(url, { method: 'PUT' }))).catch(print);`,
    },
    stdout: 'own GET\nglobal PUT\n',
  },
  CommonJS: {
    files: {
      'main.js': `const name = 'li' + 'b';
        console.log(require.main === module, require('./' + name), require('./data').a, this === exports);
        console.log(require.resolve('./lib') === require('path').join(__dirname, 'lib/index.js'));
        delete require.cache[require.resolve('./lib')];
        console.log(require('./lib').count);
        try { require('absent'); } catch (error) { console.log(error.code); }
        import('./es.mjs').then((es) => console.log(es.default.name));
        return;`,
      'lib/index.js': `globalThis.count = (globalThis.count ?? 0) + 1;
        module.exports = { isMain: require.main === module, count };`,
      'data.json': '\uFEFF{ "a": 1 }',
      'es.mjs': 'export default class {}',
    },
    stdout: 'true { isMain: false, count: 1 } 1 true\ntrue\n2\nMODULE_NOT_FOUND\ndefault\n',
  },
  'live bindings and every form of export': {
    files: {
      'main.mjs': `import run, { count, add, self, 'a b' as ab, inner } from './all.mjs'
        import * as all from './all.mjs'
        add()
        console.log(count, all.count, self(), ab, run(), inner.default, Object.keys(all).join())
        console.log(typeof require, typeof module, this, { count });`,
      'all.mjs': `export * from './counter.mjs'; export * as inner from './counter.mjs';
        export const { x, y: [z = 1, ...rest] } = { y: [] };
        export { z as 'a b' };
        export default function () { return 'ran' }`,
      'counter.mjs': `export let count = 0; export function add() { count++ }
        export function self() { return this }
        export default (add, 7)`,
    },
    stdout:
      '1 1 undefined 1 ran 7 a b,add,count,default,inner,rest,self,x,z\nundefined undefined undefined { count: 1 }\n',
  },
  'a cycle': {
    files: {
      'main.mjs': `import './b.mjs'; export function early() { return 'hoisted' } export const late = 1;`,
      'b.mjs': `import { early, late } from './main.mjs';
        try { console.log(early()); late; } catch (error) { console.log(error.name) }`,
    },
    stdout: 'hoisted\nReferenceError\n',
  },
  'top-level await': {
    files: {
      'main.mjs': `import { value } from './slow.mjs'; import './quick.mjs';
        console.log(value, (await import('./slow.mjs')).value, (await import('./quick.mjs?2')).a);`,
      'slow.mjs': `console.log('slow');
        export const value = await new Promise((done) => setTimeout(done, 5, 'late'));`,
      'quick.mjs': `console.log('quick'); export const a = import.meta.url.endsWith('?2')`,
    },
    stdout: 'slow\nquick\nquick\nlate late true\n',
  },
  'import.meta and createRequire': {
    files: {
      'main.mjs': `import { createRequire } from 'node:module'; import { readFileSync } from 'fs';
        import lib, { named, other } from './lib.cjs';
        import data from './data.json' with { type: 'json' };
        console.log(createRequire(import.meta.url)('./lib.cjs') === lib, named, other, data);
        console.log(readFileSync(new URL('data.json', import.meta.url), 'utf8'));
        console.log(import.meta.resolve('./x.js').endsWith('/x.js'), import.meta.filename === process.argv[1]);`,
      'lib.cjs': `module.exports = require('./inner.cjs')`,
      'inner.cjs': 'exports.named = 1; exports.other = 2',
      'data.json': '[1]',
    },
    stdout: 'true 1 2 [ 1 ]\n[1]\ntrue true\n',
  },
  'exports, imports and main of packages': {
    files: {
      'main.js': `import a from 'dual'; import b from 'dual/parts/b'; import c from '#c'; import d from 'old';
        import e from 'own/e'; import required from './required.cjs';
        console.log(a, b, c, d, e, required);`,
      'package.json':
        '{"name":"own","type":"module","imports":{"#c":{"node":"./c.js"}},"exports":{"./e":"./c.js"}}',
      'c.js': `export default 'c'`,
      'required.cjs': `module.exports = require('dual')`,
      'node_modules/dual/package.json':
        '{"exports":{".":{"browser":"./no.js","import":"./a.mjs","default":"./a.js"},"./parts/*":["./*.mjs"]}}',
      'node_modules/dual/a.mjs': `export default 'import'`,
      'node_modules/dual/a.js': `module.exports = 'require'`,
      'node_modules/dual/b.mjs': `export default 'b'`,
      'node_modules/old/package.json': '{"main":"lib"}',
      'node_modules/old/lib/index.js': `module.exports = 'old'`,
    },
    stdout: 'import b c old c require\n',
  },
  'imports that fail': {
    files: {
      'main.mjs': `for (const name of ['./typo.mjs', './hidden.mjs', './both.mjs', './throws.mjs', './throws.mjs',
          './absent.mjs', './node_modules', 'absent', 'closed/x', '#absent', 'node:absent'])
        await import(name).catch((error) => console.log(error.code ?? error.name));`,
      'typo.mjs': `import { raedFile } from 'node:fs'; console.log('ran')`,
      'hidden.mjs': `import { a } from './hidden.cjs'`,
      'hidden.cjs': `exports['A'.toLowerCase()] = 1`,
      'both.mjs': `export * from './x.mjs?1'; export * from './x.mjs?2'; import { x } from './both.mjs'`,
      'x.mjs': 'export const x = 1',
      'throws.mjs': `console.log('once'); throw new RangeError()`,
      'node_modules/closed/package.json': '{"exports":"./a.js"}',
    },
    stdout: `SyntaxError\nSyntaxError\nSyntaxError\nonce\nRangeError\nRangeError\nERR_MODULE_NOT_FOUND
ERR_UNSUPPORTED_DIR_IMPORT\nERR_MODULE_NOT_FOUND\nERR_PACKAGE_PATH_NOT_EXPORTED
ERR_PACKAGE_IMPORT_NOT_DEFINED\nERR_UNKNOWN_BUILTIN_MODULE\n`,
  },
  'the lines of a stack trace': {
    files: {
      'main.mjs': `import {\n  join,\n} from 'node:path';\nconsole.log(/main.mjs:\\d+/.exec(new Error().stack)[0]);`,
    },
    stdout: 'main.mjs:4\n',
  },
  'every way to the standard output': {
    files: {
      'main.js': `const fs = require('fs');
        process.stdout.write('a');
        require('console').info('%d', 1);
        const bytes = Buffer.from('-é-');
        fs.writeSync(1, bytes, 1, 1); fs.writeSync(1, bytes, { offset: 2, length: 1 });
        fs.writeFileSync(1, 'b'); fs.writevSync(1, [bytes]);
        fs.write(1, 'cd', 'utf8', (error, count) => console.log(error, count));`,
    },
    stdout: 'a1\néb-é-cdnull 2\n',
  },
  'process.exit in a timer': {
    files: {
      'main.js': `process.on('exit', (code) => { console.log('exit', code); process.exitCode = 4; });
        setInterval(() => console.log('never'), 900);
        setTimeout(() => { process.nextTick(() => console.log('never')); process.exit(3); }, 1);`,
    },
    stdout: 'exit 3\n',
    exitCode: 4,
  },
  'process.exit that the program tries to catch': {
    files: {
      'main.mjs': `try { process.exitCode = 5; process.exit(); } catch { console.log('never'); process.exit(1); }`,
    },
    stdout: '',
    exitCode: 5,
  },
  'a signal to itself': {
    files: {
      'main.js': `process.once('SIGTERM', (name) => { console.log(name); process.exit(2); });
        setInterval(() => {}, 900); process.kill(process.pid);`,
    },
    stdout: 'SIGTERM\n',
    exitCode: 2,
  },
  'a listener for uncaught errors of the main file': {
    files: {
      'main.js': `process.on('uncaughtException', (error, origin) => console.log(error.message, origin));
        throw new Error('early');`,
    },
    stdout: 'early uncaughtException\n',
  },
  'an end with nothing left to wait for': {
    files: {
      'main.js': `process.exitCode = 2;
        setInterval(() => console.log('never'), 9000).unref(); AbortSignal.timeout(9000).onabort = console.log;
        require('net').createServer().listen(0, '127.0.0.1').unref();
        require('dgram').createSocket('udp4').bind(0, '127.0.0.1').unref();
        process.once('beforeExit', (code) => setTimeout(console.log, 5, 'before', code));
        process.on('exit', (code) => console.log('exit', code));`,
    },
    stdout: 'before 2\nexit 2\n',
    exitCode: 2,
  },
  'handles that keep it running': {
    files: {
      'main.mjs': `import net from 'node:net'; import dgram from 'node:dgram'; import { once } from 'node:events';
        const later = (work) => new Promise((done) => setTimeout(() => done(work()), 20).unref());
        const server = net.createServer((socket) => socket.unref().resume()).listen(0, '127.0.0.1');
        await later(() => console.log('server'));
        const socket = net.connect(server.unref().address().port, '127.0.0.1');
        await once(socket, 'connect');
        await later(() => (console.log('socket'), socket.unref()));
        const udp = dgram.createSocket('udp4').bind(0, '127.0.0.1');
        await later(() => (console.log('udp'), udp.close()));
        await crypto.subtle.digest('SHA-256', Buffer.of());
        console.log('digest');
        await new Promise(() => {});`,
    },
    stdout: 'server\nsocket\nudp\ndigest\n',
    exitCode: 13,
  },
  'an end after a fetch, whose connection is idle': {
    files: {
      'main.mjs': `import http from 'node:http'; import { once } from 'node:events';
        const server = http.createServer((_, response) => response.end('hello')).listen(0, '127.0.0.1');
        await once(server.on('connection', (socket) => socket.unref()).unref(), 'listening');
        console.log(await (await fetch('http://127.0.0.1:' + server.address().port)).text());
        setTimeout(console.log, 2000, 'never').unref();`,
    },
    stdout: 'hello\n',
  },
  'listeners for later errors and rejections': {
    files: {
      'main.js': `process.on('uncaughtException', (error, origin) => console.log(error.message, origin));
        process.once('unhandledRejection', (error) => console.log('rejected', error.message));
        process.nextTick(() => { throw new Error('tick'); });
        setTimeout(() => Promise.reject(new Error('one')), 5);
        setTimeout(() => Promise.reject(new Error('two')), 10);
        setTimeout(() => { throw new Error('timer'); }, 15);`,
    },
    stdout:
      'tick uncaughtException\nrejected one\ntwo unhandledRejection\ntimer uncaughtException\n',
  },
  'process.exit in a promise callback': {
    files: { 'main.js': 'Promise.resolve().then(() => process.exit(6))' },
    stdout: '',
    exitCode: 6,
  },
  'process.exit in a tick, and again in a listener': {
    files: {
      'main.js': `process.on('exit', () => process.exit(9)); process.nextTick(() => process.exit(8))`,
    },
    stdout: '',
    exitCode: 9,
  },
  warnings: {
    files: {
      'main.js': `process.on('warning', ({ name, code }) => console.log(name, code));
        process.emitWarning('old', 'DeprecationWarning', 'D1'); process.emitWarning('x', { code: 'W' });`,
    },
    stdout: 'DeprecationWarning D1\nWarning W\n',
  },
  BroadcastChannel: {
    files: {
      'main.js': `const [a, b] = [new BroadcastChannel('x'), new BroadcastChannel('x')];
        a.onmessage = b.onmessage = ({ data }) => { console.log(data); a.close(); b.close(); };
        a.postMessage({ n: 1 });`,
    },
    stdout: '{ n: 1 }\n',
  },
  WebAssembly: {
    files: {
      'main.mjs': `const bytes = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
        console.log(Object.keys(await WebAssembly.instantiate(bytes)).sort());
        console.log(String(await WebAssembly.instantiate(await WebAssembly.compile(bytes))));`,
    },
    stdout: "[ 'instance', 'module' ]\n[object WebAssembly.Instance]\n",
  },
};
