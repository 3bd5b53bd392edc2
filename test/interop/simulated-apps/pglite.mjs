import assert from 'node:assert/strict';
import { killAndRestart, nextOutput, runFaults } from './faults.mjs';

/** The driver `pg` against the server of pglite-socket. Each acknowledged row must outlast all kills. */
export const pglite = {
  packages: ['pg@8.23.1', '@electric-sql/pglite@0.6.3', '@electric-sql/pglite-socket@0.3.4'],
  files: {
    'client.mjs': `import { randomUUID } from 'node:crypto';
      import { setTimeout } from 'node:timers/promises';
      import pg from 'pg';
      const pool = new pg.Pool({ host: 'server', user: 'postgres', max: 1, connectionTimeoutMillis: 2000, query_timeout: 2000 });
      pool.on('error', (error) => console.log(error.message));
      for (;;) {
        try {
          const id = randomUUID();
          await pool.query('create table if not exists notes (id text primary key, body text)');
          await pool.query('insert into notes values ($1, $2)', [id, id.repeat(200)]);
          console.log('stored', id);
          const { rows } = await pool.query('select id from notes where body = repeat(id, 200)');
          console.log('rows', rows.map((row) => row.id).join());
        } catch (error) {
          console.log(error.message);
        }
        await setTimeout(1000);
      }`,
  },

  async run(world, { project, modules, data }) {
    const file = `${modules}/@electric-sql/pglite-socket/dist/scripts/server.js`;
    const args = [`--db=${data}`, '--host=0.0.0.0', '--max-connections=50'];
    world.addProgram('server', file, { args });
    const client = world.addProgram('client', `${project}/client.mjs`);
    await nextOutput(world, client, /^rows /m);
    // PGlite runs PostgreSQL without fsync.
    const faultCount = await runFaults(world, { keepsPower: true });
    killAndRestart(world, 'server');
    const stored = client.stdout.match(/(?<=^stored ).*/gm);
    const [, rows] = await nextOutput(world, client, /^stored .*\nrows (.*)/m);
    const lost = stored.filter((id) => !rows.includes(id));
    assert.deepEqual(lost, []);
    return `${faultCount} faults, ${stored.length} rows`;
  },
};
