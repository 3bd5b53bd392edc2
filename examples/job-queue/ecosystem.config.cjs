// Three workers on one machine, under PM2. Set CLUSTER_SECRET and WEBHOOK, and make the folder `cwd`.
//   pm2 start ecosystem.config.cjs
//   pm2 reload jobs --parallel 1 --update-env
module.exports = {
  apps: [
    {
      name: 'jobs',
      script: `${__dirname}/queue.js`,
      exec_mode: 'cluster',
      instances: 3,
      // The workers get the directories 0, 1 and 2 in this folder, and keep them through a reload.
      cwd: '/var/lib/jobs',
      instance_var: 'DATA',
      // A new worker sends 'ready' before it waits for its directory. PM2 then stops the old one.
      wait_ready: true,
      listen_timeout: 30_000,
      // The default of 1.6 s would cut a running job and `close` short.
      kill_timeout: 90_000,
      env: { PORT: 8080 },
    },
  ],
};
