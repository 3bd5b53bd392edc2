import assert from 'node:assert/strict';
import { killAndRestart, nextOutput, poller, runFaults } from './faults.mjs';

const compilerOptions = {
  module: 'nodenext',
  target: 'es2023',
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
};

/** A service in TypeScript, whose controller gets its counter by the type of a parameter. */
export const nest = {
  packages: [
    '@nestjs/common@12.8.0',
    '@nestjs/core@12.8.0',
    '@nestjs/platform-express@12.8.0',
    'reflect-metadata@0.2.2',
    'rxjs@7.8.2',
    'typescript@6.0.3',
  ],
  files: {
    'package.json': '{}',
    'tsconfig.json': JSON.stringify({ compilerOptions }),
    'client.mjs': poller('http://server/count'),
    'counter.ts': `import { appendFile, mkdir, stat } from 'node:fs/promises';
      import { Injectable } from '@nestjs/common';
      @Injectable() export class Counter {
        async next(): Promise<number> {
          await mkdir(process.argv[2], { recursive: true });
          await appendFile(process.argv[2] + '/count', '.');
          return (await stat(process.argv[2] + '/count')).size;
        }
      }`,
    'main.ts': `import { Controller, Get, Module } from '@nestjs/common';
      import { NestFactory } from '@nestjs/core';
      import { Counter } from './counter';
      @Controller() class CountController {
        constructor(private readonly counter: Counter) {}
        @Get('count') count(): Promise<number> { return this.counter.next(); }
      }
      @Module({ controllers: [CountController], providers: [Counter] }) class AppModule {}
      NestFactory.create(AppModule).then((app) => app.listen(80));`,
  },

  async start(world, { project, data }) {
    world.addProgram('server', `${project}/main.ts`, { args: [data] });
    const client = world.addProgram('client', `${project}/client.mjs`);
    await nextOutput(world, client, /^200 1$/m);
    return client;
  },

  async run(world, place) {
    const client = await nest.start(world, place);
    const faultCount = await runFaults(world);
    const nextCount = async () => Number((await nextOutput(world, client, /^200 (\d+)$/m))[1]);
    await world.runAsync(world.clock.nowMs() + 3000);
    const before = await nextCount();
    killAndRestart(world, 'server');
    assert.ok((await nextCount()) > before, 'the count goes on after a restart');
    assert.doesNotMatch(client.stdout, /^500 /m);
    return `${faultCount} faults, count ${before}`;
  },
};
